#include "service/ingest/daemon_copies.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/invariant.hpp"
#include "model/fleet_names.hpp"
#include "model/put_writer.hpp"
#include "service/core/source_table.hpp"
#include "service/ros/imports.hpp"

#include <algorithm>

namespace durability::service {
namespace {

Buffer encode_fleet_topics(const FleetTopics& topics) {
    Buffer value;
    ByteWriter out(value);
    for (const auto* patterns : {&topics.send, &topics.receive}) {
        out.u32(static_cast<std::uint32_t>(patterns->size()));
        for (const std::string& pattern : *patterns)
            write_sized_text(out, pattern);
    }
    return value;
}

}  // namespace

DaemonCopies::DaemonCopies(Context& context, SourceTable& sources, Imports& imports)
    : context_(context), sources_(sources) {
    imports.set_delivered(
        [this](const std::string& topic) { return matches_any_pattern(fleet_.receive, topic); });
}

void DaemonCopies::restore(const store::Record& record) {
    if (!has_type(record, store::RecordType::fleet_topics)) return;
    ByteReader in(record.value);
    for (auto* patterns : {&fleet_.send, &fleet_.receive}) {
        for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left)
            patterns->push_back(read_sized_text(in));
    }
}

void DaemonCopies::set_fleet_topics(const FleetTopics& topics) {
    if (topics != fleet_) {
        fleet_ = topics;
        context_.save(store::RecordKind::identity,
                      {letter_of(store::RecordType::fleet_topics)},
                      encode_fleet_topics(topics));
    }
    for (const auto& entry : context_.groups.all()) {
        const std::string& topic = entry.first.topic;
        drop_copied_puts(*entry.second, [&](const Guid& copy) {
            return !admits(topic, copy) && has_own_state(topic);
        });
    }
}

bool DaemonCopies::is_sent_to_fleet(const std::string& topic) const {
    return matches_any_pattern(fleet_.send, topic);
}

bool DaemonCopies::is_fleet_topic(const std::string& topic) const {
    return is_sent_to_fleet(topic) || matches_any_pattern(fleet_.receive, topic);
}

// The samples of a publisher that this daemon has missed still fill the gap in a topic it sends.
bool DaemonCopies::admits(const std::string& topic, const Guid& source) const {
    return !matches_any_pattern(fleet_.receive, topic) &&
           !(is_put_writer(source) && is_sent_to_fleet(topic));
}

void DaemonCopies::drop_replaced(const std::string& topic,
                                 const Guid& source,
                                 const discovery::Location& sender) {
    invariant(is_put_writer(source), "only a put replaces a whole topic");
    // A copy without a program is from before 0.9.0, when daemons also passed copies on.
    const auto is_replaced = [&](const Guid& copy) {
        const Publisher& earlier = sources_.of(copy);
        return copy.prefix != source.prefix &&
               (earlier.program.empty() || (earlier.location.is_local == sender.is_local &&
                                            discovery::have_same_host(earlier.location, sender)));
    };
    for (ServedGroup* const group : context_.groups.of_topic(topic))
        drop_copied_puts(*group, is_replaced);
}

void DaemonCopies::hold_new(const ServedGroup& group, const std::set<Guid>& earlier_authors) {
    for (const Guid& source : group.authors) {
        const Publisher& publisher = sources_.of(source);
        if (!earlier_authors.contains(source) && !publisher.is_of_earlier_boot &&
            is_daemon_copy(source, publisher))
            sources_.amend(source, [](Publisher& copy) { copy.is_of_earlier_boot = true; });
    }
}

bool DaemonCopies::has_own_state(const std::string& topic) const {
    const auto is_own = [this](const Guid& source) {
        return !is_daemon_copy(source, sources_.of(source));
    };
    return std::ranges::any_of(context_.groups.of_topic(topic), [&](const ServedGroup* group) {
        return std::ranges::any_of(group->authors, is_own);
    });
}

void DaemonCopies::drop_copied_puts(const ServedGroup& group,
                                    const std::function<bool(const Guid&)>& is_chosen) {
    if (group.state != ServedGroup::State::open) return;
    for (const Guid& source : group.authors) {
        if (is_put_writer(source) && is_daemon_copy(source, sources_.of(source)) &&
            is_chosen(source))
            sources_.purge(group, source);
    }
}

}  // namespace durability::service
