#include "sim/stories/table_world.hpp"

#include <catch2/catch.hpp>

namespace durability::test {

TableWorld::TableWorld(std::uint64_t seed, std::size_t members) : World(seed), host(members + 1) {
    set_size = members;
    unrelated = {visitor()};
    use_hosts(members + 2);
    applications_describe_types = true;
    config = {};
    config.default_contract.cleanup = ContractCleanup::disposed;
    config.default_contract.cleanup_delay = 5s;
}

EndpointChoice TableWorld::choice(std::string user_data) const {
    return {.topic = topic,
            .durability = durability,
            .keyed = true,
            .user_data = std::move(user_data),
            .adjust = [](discovery::EndpointData& data) { data.autodispose = false; }};
}

void TableWorld::edit(const std::vector<int>& written, const std::vector<int>& deleted) {
    Application& program = start_application(vendor, Placement{host});
    for (const std::size_t which : deaf)
        cut(program, which);
    ModelWriter& writer = create_writer(program, choice("durabilityd=relies;durabilityd.ask=0;"));
    const auto is_matched = [&] {
        for (std::size_t member = 0; member < set_size; ++member) {
            if (has_daemon(member) && !deaf.contains(member) &&
                !writer.matched_by(daemon(member).addresses().prefixes[service::Side::ingest]))
                return false;
        }
        return true;
    };
    REQUIRE(run_until(is_matched, 30s));
    std::int64_t last = 0;
    for (const bool is_deletion : {false, true}) {
        for (const int key : is_deletion ? deleted : written) {
            const int number = static_cast<int>(changes_.size()) + 1;
            changes_[{writer.guid(), {++last}}] = {number, key, is_deletion};
            change(program,
                   writer,
                   {static_cast<std::uint8_t>(key),
                    is_deletion ? Lifecycle::dispose : Lifecycle::data});
            truth[key] = number;
            if (is_deletion) truth.erase(key);
            run(1ms);
        }
    }
    REQUIRE(run_until([&] { return writer.all_acknowledged(); }, 60s));
    program.retract_endpoints(now());
    end_application(program, Ending::farewell);
}

// As behind the filter of the client headers, the latest change of each row counts.
TableWorld::Rows TableWorld::rows_of(const std::vector<SampleId>& received) const {
    std::map<int, Change> latest;
    for (const SampleId& id : received) {
        const Change& one = changes_.at(id);
        if (latest[one.key].number < one.number) latest[one.key] = one;
    }
    Rows rows;
    for (const auto& [key, one] : latest) {
        if (!one.is_deletion) rows[key] = one.number;
    }
    return rows;
}

TableWorld::Reading TableWorld::read(Duration timeout) {
    Application& program = start_application(vendor, Placement{host});
    const AppReader& reader =
        create_reader(program, choice("durabilityd=orders;durabilityd.ask=1;"));
    const auto is_answered = [&] {
        for (std::size_t which = 0; which <= visitor(); ++which) {
            if (has_daemon(which) &&
                program.message_from(replay_prefix(which)).ends_with("=1,complete;"))
                return true;
        }
        return false;
    };
    Reading reading{run_until(is_answered, timeout), {}};
    std::vector<SampleId> received;
    received.reserve(reader.received.size());
    for (const Delivered& sample : reader.received)
        received.push_back(sample.id);
    reading.rows = rows_of(received);
    program.retract_endpoints(now());
    end_application(program, Ending::farewell);
    return reading;
}

void TableWorld::purge(std::size_t which) {
    // What a running writer latches, stays. So the daemon must first hear of the last one's exit.
    run(100ms);
    daemon(which).purge(topic, now());
    REQUIRE(run_until([&] { return !daemon(which).store_busy(); }, 30s));
    truth.clear();
}

bool TableWorld::sync(std::size_t which) {
    daemon(which).start_sync(now());
    for (int polls = 0; polls < 300; ++polls) {
        run(200ms);
        const auto ready = std::ranges::count(
            daemon(which).status().other_daemons, SyncState::caught_up, &OtherDaemonStatus::state);
        if (std::cmp_greater_equal(ready + 1, set_size)) return true;
    }
    return false;
}

TableWorld::Rows TableWorld::stored(std::size_t which) {
    std::vector<SampleId> ids;
    for (const auto& group : daemon(which).retained()) {
        for (const store::ListedSample& sample : group)
            ids.push_back(sample.id);
    }
    return rows_of(ids);
}

std::size_t TableWorld::samples(std::size_t which) {
    std::size_t count = 0;
    for (const auto& group : daemon(which).retained())
        count += group.size();
    return count;
}

std::string TableWorld::concerns(std::size_t which) {
    std::string text;
    for (const DomainConcern& concern : daemon(which).status().concerns)
        text += concern.text + " To do: " + concern.cure + '\n';
    return text;
}

}  // namespace durability::test
