#include "service/rules/group_types.hpp"

#include "types/topic_keys.hpp"
#include "types/type_information.hpp"

#include "service/rules/key_finders.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// Late readers wait no longer than this for a description that does not come. They are then served
// by the name of the type. Of a keyed topic the type also says which instance an operation is
// about: without it a reader may take a disposed instance for alive. A machine that is just
// starting everything can need some seconds for an answer.
constexpr Duration patience_with_name = std::chrono::seconds{1};
constexpr Duration patience_with_keys = std::chrono::seconds{5};

// When another process is asked next. Values that are served without their disposes revive
// instances, so a keyed topic asks after one retry, and again in time for the readers' timeout.
MonoTime next_request(const ServedGroup& group, MonoTime now) {
    const MonoTime timeout = group.types.wait_until;
    for (const Duration lead :
         {patience_with_keys - Timing::endpoint_discovery, patience_with_name}) {
        if (group.meta.key.keyed && now < timeout - lead) return timeout - lead;
    }
    return timeout;
}

// Values cannot be ordered without their keys, so a keyed topic waits only for one retry before
// any other process may answer.
bool is_open_to_all(const ServedGroup& group, MonoTime now) {
    return group.types.overdue ||
           (group.meta.key.keyed &&
            after(now, patience_with_keys - Timing::endpoint_discovery) > group.types.wait_until);
}

std::optional<types::TypeInformation> information_of(const ServedGroup& group) {
    return types::decode_type_information(group.meta.qos.type_information);
}

// Every endpoint of a type can describe it: the hash in its id proves the description.
bool has_type(const discovery::EndpointData& endpoint, const types::TypeId& minimal) {
    const auto theirs = types::decode_type_information(endpoint.qos.type_information);
    return theirs && theirs->minimal == minimal;
}

// Another group of the topic that has the description with these hashes.
const ServedGroup* group_with_type(const ServedGroups& groups,
                                   const ServedGroup& group,
                                   const types::TypeInformation& wanted) {
    for (const ServedGroup* other : groups.of_topic(group.meta.key.topic)) {
        if (other->types.state != GroupType::State::known) continue;
        const auto known = information_of(*other);
        if (known && known->minimal == wanted.minimal && known->complete == wanted.complete)
            return other;
    }
    return nullptr;
}

}  // namespace

void GroupTypes::on_group_opened(ServedGroup& group, Now now) {
    plan(group);
    if (types::described_type(group.meta)) {
        group.types.state = GroupType::State::known;
        offer(group);
    }
    for (const auto& [guid, writer] : group.writers)
        on_writer_found(group, writer.data, now);
    if (group.types.state != GroupType::State::asked) settle(group);
}

void GroupTypes::on_writer_found(ServedGroup& group,
                                 const discovery::EndpointData& writer,
                                 Now now) {
    GroupType& types = group.types;
    if (types.state == GroupType::State::known) return;
    if (types.state == GroupType::State::asked && !types.of_reader)
        return ask_too(group, writer, now);
    const auto theirs = types::decode_type_information(writer.qos.type_information);
    if (!theirs || !theirs->minimal) return;
    // A group that began with a writer that describes no type takes the first one that does.
    if (!information_of(group)) group.meta.qos.type_information = writer.qos.type_information;
    if (information_of(group)->minimal != theirs->minimal) return;
    // The writer's first samples need their keys at once, and it may end before it answers.
    if (const ServedGroup* other = group_with_type(context_.groups, group, *theirs))
        return describe(group, group.meta.qos.type_information, other->meta.type_objects);
    types.of_reader = false;
    begin(group, *theirs, writer.guid.prefix, now);
}

void GroupTypes::on_reader_found(ServedGroup& group,
                                 const discovery::EndpointData& reader,
                                 Now now) {
    GroupType& types = group.types;
    if (types.state == GroupType::State::known) return;
    if (types.state == GroupType::State::asked) return ask_too(group, reader, now);
    const auto theirs = types::decode_type_information(reader.qos.type_information);
    if (!theirs || !theirs->minimal) return;
    const auto own = information_of(group);
    const bool has_own_type = own && own->minimal == theirs->minimal;
    const bool keys_missing = group.meta.key.keyed && !types.key_plan && !types.reader_plan;
    if (!has_own_type && !keys_missing) return;
    types.of_reader = !has_own_type;
    begin(group, *theirs, reader.guid.prefix, now);
}

void GroupTypes::begin(ServedGroup& group,
                       const types::TypeInformation& wanted,
                       const GuidPrefix& peer,
                       Now now) {
    GroupType& types = group.types;
    types.state = GroupType::State::asked;
    types.wanted = wanted;
    types.library = {};
    // Who did not answer once is asked again, and nobody waits for it.
    types.overdue = types.in_vain.contains(peer);
    types.wait_until =
        after(now.mono, group.meta.key.keyed ? patience_with_keys : patience_with_name);
    patience_.set(group.handle, types.overdue ? MonoTime::max() : next_request(group, now.mono));
    ask(group, peer, now);
}

// In the place of what it waited for before.
void GroupTypes::wait_for(ServedGroup& group, std::vector<types::TypeId> types) {
    for (const types::TypeId& id : group.types.waits_for) {
        const auto wanted = wanted_.find(id);
        wanted->second.erase(group.handle);
        if (wanted->second.empty()) wanted_.erase(wanted);
    }
    for (const types::TypeId& id : types)
        wanted_[id].insert(group.handle);
    if (types.empty()) patience_.set(group.handle, MonoTime::max());
    group.types.waits_for = std::move(types);
}

std::vector<ServedGroup*> GroupTypes::waiting_for(const std::set<types::TypeId>& types) const {
    std::set<GroupHandle> handles;
    for (const types::TypeId& id : types) {
        const auto wanted = wanted_.find(id);
        if (wanted != wanted_.end()) handles.insert(wanted->second.begin(), wanted->second.end());
    }
    std::vector<ServedGroup*> groups;
    for (const GroupHandle handle : handles)
        groups.push_back(context_.groups.find(handle));
    return groups;
}

void GroupTypes::ask(ServedGroup& group, const GuidPrefix& peer, Now now) {
    group.types.asked = peer;
    const auto missing = group.types.library.missing(group.types.wanted);
    if (missing.empty()) return complete(group, now);
    wait_for(group, missing);
    // Each participant meets the peer in its own time, and only who has met it can ask.
    participant::Participant& asker = ingest_.spdp().find(peer) != nullptr ? ingest_ : replay_;
    asker.look_up_types(peer, missing, now.mono);
}

// Somebody new may answer where others have been silent for long.
void GroupTypes::ask_too(ServedGroup& group, const discovery::EndpointData& endpoint, Now now) {
    if (is_open_to_all(group, now.mono) && has_type(endpoint, *group.types.wanted.minimal))
        ask(group, endpoint.guid.prefix, now);
}

void GroupTypes::on_received(const discovery::TypesReceived& received, Now now) {
    std::set<types::TypeId> types;
    for (const auto& [id, object] : received.types)
        types.insert(id);
    for (ServedGroup* group : waiting_for(types)) {
        // After a while anybody's answer will do, also a late one.
        if (group->types.asked == received.peer || is_open_to_all(*group, now.mono) ||
            now.mono >= group->types.wait_until)
            take(*group, received, now);
    }
}

void GroupTypes::take(ServedGroup& group, const discovery::TypesReceived& received, Now now) {
    const auto missing = group.types.library.missing(group.types.wanted);
    bool any = false;
    for (const auto& [id, object] : received.types) {
        if (std::ranges::find(missing, id) == missing.end()) continue;
        if (group.types.library.bytes() + object.size() > context_.config.limits.type_bytes) {
            group.types.problem = "its description is larger than limits.type_bytes";
            context_.report(context_.domain_event(EventKind::ResourceLimit,
                                                  {{"limit", "limits.type_bytes"},
                                                   {"topic", group.meta.key.topic},
                                                   {"effect", "its type counts as unknown"}}),
                            group.meta.key.topic,
                            now);
            return give_up(group, now);
        }
        any = group.types.library.add(id, object) || any;
    }
    // What they refer to is asked for in turn; what was asked for together comes on its own.
    if (any) ask(group, received.peer, now);
}

void GroupTypes::on_unavailable(const discovery::TypesUnavailable& unavailable, Now now) {
    const std::set<types::TypeId> types(unavailable.types.begin(), unavailable.types.end());
    for (ServedGroup* group : waiting_for(types)) {
        if (group->types.asked != unavailable.peer) continue;
        const auto missing = group->types.library.missing(group->types.wanted);
        const auto concerns = [&](types::TypeIdKind kind) {
            return std::ranges::any_of(unavailable.types, [&](const types::TypeId& id) {
                return id.kind == kind && std::ranges::find(missing, id) != missing.end();
            });
        };
        const bool lacks_complete = concerns(types::TypeIdKind::complete);
        if (!lacks_complete && !concerns(types::TypeIdKind::minimal)) continue;
        // Fast DDS 3 gives the complete description only, whatever it is asked for. That is enough;
        // parts of it may be under way.
        if (!lacks_complete && group->types.wanted.complete) {
            if (group->types.library.best_of(group->types.wanted)) complete(*group, now);
            continue;
        }
        group->types.in_vain.insert(unavailable.peer);
        if (const auto peer = find_another(*group)) {
            ask(*group, *peer, now);
        } else {
            give_up(*group, now);
        }
    }
}

// Another process that has the type, of those that were not asked yet.
std::optional<GuidPrefix> GroupTypes::find_another(const ServedGroup& group) const {
    const auto can_help = [&](const discovery::EndpointData& endpoint) {
        return endpoint.guid.prefix != group.types.asked &&
               !group.types.in_vain.contains(endpoint.guid.prefix) &&
               has_type(endpoint, *group.types.wanted.minimal);
    };
    for (const auto& [guid, writer] : group.writers) {
        if (can_help(writer.data)) return guid.prefix;
    }
    // Also endpoints of other topics, and readers; one of each participant stands for all.
    const std::set<Guid>& endpoints = ingest_.sedp().of_type(group.meta.key.type);
    for (auto at = endpoints.begin(); at != endpoints.end();
         at = endpoints.upper_bound({at->prefix, EntityId{0xffffffff}})) {
        const discovery::EndpointData* endpoint = ingest_.sedp().find(*at);
        if (endpoint != nullptr && can_help(*endpoint)) return at->prefix;
    }
    return std::nullopt;
}

void GroupTypes::give_up(ServedGroup& group, Now now) {
    wait_for(group, {});
    group.types.state = GroupType::State::unavailable;
    group.types.library = {};
    if (group.types.problem.empty())
        group.types.problem = "no writer answers the request for its type description";
    settle(group);
    if (group.types.keyless_writer) report(group, now);
}

void GroupTypes::complete(ServedGroup& group, Now now) {
    wait_for(group, {});
    if (group.types.of_reader) return complete_of_reader(group);
    group.meta.type_objects.clear();
    for (const auto& [id, object] : group.types.library.all())
        group.meta.type_objects.push_back(object);
    take_description(group);
    if (group.types.keyless_writer) report(group, now);
}

// The type that group.meta describes is known from now on.
void GroupTypes::take_description(ServedGroup& group) {
    group.types.state = GroupType::State::known;
    group.types.library = {};
    group.types.in_vain.clear();
    context_.commands.emplace_back(store::SetGroupType{
        group.handle, group.meta.qos.type_information, group.meta.type_objects});
    plan(group);
    offer(group);
    settle(group);
}

void GroupTypes::describe(ServedGroup& group, Buffer information, std::vector<Buffer> objects) {
    if (group.types.state == GroupType::State::known) return;
    wait_for(group, {});
    group.types.of_reader = false;
    group.meta.qos.type_information = std::move(information);
    group.meta.type_objects = std::move(objects);
    take_description(group);
}

void GroupTypes::complete_of_reader(ServedGroup& group) {
    GroupType& types = group.types;
    types.state = GroupType::State::untold;
    if (const auto type = types.library.best_of(types.wanted)) {
        auto plan = types::KeyPlan::from_type(
            types.library, *type, types::under_protection({}, group.meta.key.protection));
        if (plan) types.reader_plan = std::move(*plan);
    }
    types.library = {};
}

void GroupTypes::plan(ServedGroup& group) {
    if (!group.meta.key.keyed) return;
    auto plan = types::plan_keys(group.meta, key_layout(context_.config, group.meta.key));
    if (plan) {
        group.types.key_plan = std::move(*plan);
    } else {
        group.types.problem = plan.error().detail;
    }
}

void GroupTypes::forget(ServedGroup& group) {
    // Only an open group has a handle of its own.
    if (group.state == ServedGroup::State::open) wait_for(group, {});
}

void GroupTypes::on_layout_changed(ServedGroup& group) {
    group.types.key_plan.reset();
    group.types.problem.clear();
    group.types.unresolved_reported = false;
    plan(group);
}

void GroupTypes::offer(const ServedGroup& group) {
    const auto information = information_of(group);
    for (const Buffer& object : group.meta.type_objects) {
        const types::TypeId id = types::type_id_of(object);
        std::vector<types::TypeId> dependencies;
        if (information && (information->minimal == id || information->complete == id)) {
            for (const types::TypeId& other : information->dependencies) {
                if (other.kind == id.kind) dependencies.push_back(other);
            }
        }
        replay_.offer_type(id, object, std::move(dependencies));
    }
}

void GroupTypes::settle(ServedGroup& group) {
    if (std::exchange(group.types.settled, true)) return;
    settled_.push_back(group.handle);
}

void GroupTypes::on_keyless_sample(ServedGroup& group, const Guid& writer, Now now) {
    if (group.types.key_plan) return;
    group.types.keyless_writer = writer;
    if (group.types.state != GroupType::State::asked) report(group, now);
}

void GroupTypes::report(ServedGroup& group, Now now) {
    if (group.types.key_plan || std::exchange(group.types.unresolved_reported, true)) return;
    context_.events.report_always(
        make_event(EventKind::KeyUnresolved,
                   {{"topic", group.meta.key.topic},
                    {"type", group.meta.key.type},
                    {"writer", to_string(*group.types.keyless_writer)},
                    {"reason", group.types.problem},
                    {"effect", "samples are kept; only limits of the whole topic apply"},
                    {"cure", "name the key in a rule: topics[].key"}}),
        now);
}

std::optional<GroupHandle> GroupTypes::next_settled() {
    if (settled_.empty()) return std::nullopt;
    const GroupHandle handle = settled_.front();
    settled_.pop_front();
    return handle;
}

void GroupTypes::tick(Now now) {
    for (const GroupHandle handle : patience_.take(now.mono)) {
        ServedGroup* const group = context_.groups.find(handle);
        if (now.mono < group->types.wait_until) {
            patience_.set(handle, next_request(*group, now.mono));
        } else {
            group->types.overdue = true;
            settle(*group);
        }
        // The one that was asked may still answer.
        if (const auto peer = find_another(*group)) ask(*group, *peer, now);
    }
}

MonoTime GroupTypes::next_deadline() const {
    return patience_.first();
}

}  // namespace durability::service
