#include "service/peers/deferrals.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_strings.hpp"
#include "base/byte_writer.hpp"
#include "base/quoting.hpp"
#include "model/ros_names.hpp"
#include "service/rules/rule_quota.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

// Two daemons that see a topic appear open their groups within `same_start`. Neither claims it
// before `established`, so neither defers.
constexpr Duration same_start = std::chrono::seconds{2};
constexpr Duration established = 2 * same_start;
constexpr std::size_t most_deferrals = 4 * Marks::most;
constexpr std::size_t most_refused_topics = 200;

Buffer deferral_key(std::uint32_t mark) {
    Buffer key{letter_of(store::RecordType::deferral)};
    ByteWriter(key).u32(mark);
    return key;
}

bool is_open_for(const ServedGroup& group, Duration duration, MonoTime now) {
    return group.origin == ServedGroup::Origin::store ||
           (group.state == ServedGroup::State::open && now >= after(group.opened, duration));
}

}  // namespace

void Deferrals::restore(const store::Record& record) {
    if (!has_type(record, store::RecordType::deferral)) return;
    ByteReader in(record.value);
    keepers_[ByteReader(ByteView(record.key).subspan(1)).u32()] = {read_sized_text(in),
                                                                   in.u8() != 0};
}

void Deferrals::on_claims(const Keeper& daemon,
                          const Marks& kept_before,
                          const Marks& keeps,
                          MonoTime now) {
    if (keeps == kept_before) return;
    std::set<std::uint32_t> known = kept_before.all();
    for (const auto& [key, group] : context_.groups.all()) {
        if (is_open_for(*group, same_start, now)) known.insert(Marks::of(key.topic));
    }
    for (const std::uint32_t mark : keeps.all()) {
        if (known.contains(mark) || keepers_.size() >= most_deferrals ||
            !keepers_.try_emplace(mark, daemon).second)
            continue;
        Buffer value;
        ByteWriter out(value);
        write_sized_text(out, daemon.name);
        out.u8(daemon.is_local ? 1 : 0);
        context_.save(store::RecordKind::identity, deferral_key(mark), std::move(value));
    }
}

void Deferrals::end(std::uint32_t mark) {
    if (keepers_.erase(mark) != 0) context_.erase(store::RecordKind::identity, deferral_key(mark));
}

void Deferrals::end_unkept(const std::string& daemon, const Marks& keeps) {
    std::set<std::uint32_t> unkept;
    for (const auto& [mark, keeper] : keepers_) {
        if (keeper.name == daemon && !keeps.all().contains(mark)) unkept.insert(mark);
    }
    if (unkept.empty()) return;
    // The samples here may be what that daemon has deleted.
    for (const auto& [key, group] : context_.groups.all()) {
        if (!group->authors.empty()) unkept.erase(Marks::of(key.topic));
    }
    for (const std::uint32_t mark : unkept)
        end(mark);
}

void Deferrals::end_all(const std::string& daemon) {
    for (auto at = keepers_.begin(); at != keepers_.end();) {
        const auto& [mark, keeper] = *at++;
        if (keeper.name == daemon) end(std::uint32_t{mark});
    }
}

bool Deferrals::dismiss(const std::string& topic) {
    const bool was_deferred = keeper_of(topic) != nullptr;
    end(Marks::of(topic));
    return was_deferred;
}

bool Deferrals::is_kept_for_this_machine(const ServedGroup& group) const {
    return !lacks_rule(group.rule, group.meta.key.durability) &&
           std::ranges::any_of(group.authors, [this](const Guid& source) {
               return sources_.of(source).location.is_on_this_machine();
           });
}

void Deferrals::review(ServiceAnnouncement& own, MonoTime now) {
    own.keeps = own.defers = {};
    // Such a daemon is meant to serve the network, whoever else has a topic.
    const bool is_server = own.priority > 0 || !own.membership.others.empty();
    for (const auto& [key, group] : context_.groups.all()) {
        if (!group->is_replicated()) continue;
        const bool has_authors = !group->authors.empty();
        const bool is_its_own = is_server || is_kept_for_this_machine(*group);
        if (is_its_own && has_authors) end(Marks::of(key.topic));
        if (keeper_of(key.topic) != nullptr) {
            own.defers.add(key.topic);
        } else if (is_its_own || (has_authors && is_open_for(*group, established, now))) {
            own.keeps.add(key.topic);
        }
    }
}

void Deferrals::on_refused(const std::string& topic) {
    if (refused_.size() < most_refused_topics) refused_.insert(topic);
}

const Deferrals::Keeper* Deferrals::keeper_of(const std::string& topic) const {
    if (keepers_.empty()) return nullptr;
    const auto found = keepers_.find(Marks::of(topic));
    return found == keepers_.end() ? nullptr : &found->second;
}

bool Deferrals::has_samples(const std::string& topic) const {
    return std::ranges::any_of(context_.groups.of_topic(topic),
                               [](const ServedGroup* group) { return !group->authors.empty(); });
}

std::vector<DomainConcern> Deferrals::concerns() const {
    std::vector<DomainConcern> concerns;
    for (const std::string& topic : refused_) {
        const Keeper* const keeper = keeper_of(topic);
        if (keeper == nullptr) continue;
        concerns.push_back(
            {topic,
             fmt::format("wait_for_history does not succeed, because the daemon {} has kept the "
                         "topic before this one, and was away",
                         keeper->name),
             fmt::format("start that daemon; if its samples do not belong here, run {}",
                         cited(ctl_command("dismiss", ros_topic_of_dds(topic).value_or(topic))))});
    }
    return concerns;
}

}  // namespace durability::service
