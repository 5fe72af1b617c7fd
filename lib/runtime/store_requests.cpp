#include "runtime/store_requests.hpp"

#include "types/topic_keys.hpp"
#include "types/type_identity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace durability::runtime {
namespace {

template <class Outcome>
std::function<void(const Status&)> answer_with(std::shared_ptr<Outcome> sum,
                                               std::function<void(Result<Outcome>)> done) {
    return [sum = std::move(sum), done = std::move(done)](const Status& status) {
        if (!status) return done(tl::unexpected(status.error()));
        done(std::move(*sum));
    };
}

// A group may go after the store said that it has it: then it is none of the topic.
template <class Outcome>
Status take_refusal(const Error& error, Outcome& sum) {
    if (error.code != Errc::not_found) return tl::unexpected(error);
    --sum.groups;
    return {};
}

}  // namespace

tl::unexpected<Error> StoreRequests::no_answer() {
    return fail(Errc::unavailable, "the store is not ready for requests");
}

bool StoreRequests::ask(std::uint64_t ticket, store::Command command, Answered answered) {
    if (waiting_.size() >= max_waiting || !submit_(command)) return false;
    waiting_.emplace(ticket, std::move(answered));
    return true;
}

void StoreRequests::ask_groups(const std::shared_ptr<Round>& round) {
    while (round->next < round->groups.size() && round->asked < max_asked_at_once) {
        const std::uint64_t ticket = ++last_ticket_;
        const auto answered = [this, round](store::Completion& completion) {
            --round->asked;
            round->note(round->take(completion));
            ask_groups(round);
        };
        if (ask(ticket, round->question(ticket, round->groups[round->next]), answered)) {
            ++round->asked;
        } else if (round->asked > 0) {
            return;  // the next answer makes room
        } else {
            round->note(no_answer());
        }
        ++round->next;
    }
    if (round->asked == 0) round->done(round->first_error);
}

bool StoreRequests::complete(store::Completion& completion) {
    std::uint64_t ticket = 0;
    if (const auto* status = std::get_if<store::StatusReport>(&completion)) {
        ticket = status->ticket;
    } else if (const auto* purged = std::get_if<store::SamplesPurged>(&completion)) {
        ticket = purged->ticket;
    } else if (const auto* begun = std::get_if<store::CompactionBegun>(&completion)) {
        ticket = begun->ticket;
    } else if (const auto* listed = std::get_if<store::InstancesListed>(&completion)) {
        ticket = listed->ticket;
    } else if (const auto* topics = std::get_if<store::TopicsListed>(&completion)) {
        ticket = topics->ticket;
    } else if (const auto* read = std::get_if<store::ContentRead>(&completion)) {
        ticket = read->ticket;
    } else if (const auto* put = std::get_if<store::PutAnswered>(&completion)) {
        ticket = put->ticket;
    } else if (const auto* versions = std::get_if<store::VersionsAnswered>(&completion)) {
        ticket = versions->ticket;
    } else if (const auto* saved = std::get_if<store::RecordSaved>(&completion)) {
        ticket = saved->ticket;
    } else {
        return false;
    }
    if (ticket <= first_ticket) return false;  // the service has asked
    auto found = waiting_.extract(ticket);
    if (found) found.mapped()(completion);
    return true;
}

void StoreRequests::ask_status(store::QueryStatus query, StatusDone done) {
    const std::uint64_t ticket = query.ticket = ++last_ticket_;
    const bool asked = ask(ticket, std::move(query), [done](store::Completion& completion) {
        done(std::move(std::get<store::StatusReport>(completion).status));
    });
    if (!asked) done(no_answer());
}

void StoreRequests::sync_records(std::function<void(const Status&)> done) {
    const std::uint64_t ticket = ++last_ticket_;
    const bool asked = ask(ticket, store::SyncRecords{ticket}, [done](store::Completion& answer) {
        done(std::get<store::RecordSaved>(answer).status);
    });
    if (!asked) done(no_answer());
}

void StoreRequests::status(std::vector<std::string> topics, StatusDone done) {
    ask_status({.topics = std::move(topics)}, std::move(done));
}

void StoreRequests::totals(StatusDone done) {
    ask_status({.totals_only = true}, std::move(done));
}

void StoreRequests::purge(PurgeRequest request, PurgeDone done) {
    const std::vector topics{request.topic};
    status(topics,
           [this, request = std::move(request), done = std::move(done)](
               const Result<store::StoreStatus>& status) {
               if (!status) return done(tl::unexpected(status.error()));
               const auto sum = std::make_shared<PurgeOutcome>();
               const auto round = std::make_shared<Round>();
               for (const store::GroupStatus& group : status->groups) {
                   if (group.meta.key.topic != request.topic) continue;
                   ++sum->groups;
                   if (request.only_old_types &&
                       !store::has_successor(group, status->groups, types::have_other_type))
                       continue;
                   sum->damaged_files += group.damaged_files;
                   sum->keyed = sum->keyed || group.meta.key.keyed;
                   sum->writer_known =
                       sum->writer_known ||
                       std::ranges::any_of(group.writers, [&](const store::WriterStatus& writer) {
                           return writer.source_writer == request.writer;
                       });
                   round->groups.push_back(group.handle);
               }
               round->question = [request](std::uint64_t ticket, GroupHandle group) {
                   return store::PurgeSamples{ticket,
                                              group,
                                              request.writer,
                                              request.instance,
                                              request.latched,
                                              request.dry_run};
               };
               round->take = [sum,
                              removed = request.removed](store::Completion& completion) -> Status {
                   const auto& purged = std::get<store::SamplesPurged>(completion);
                   if (!purged.samples) return take_refusal(purged.samples.error(), *sum);
                   sum->samples += *purged.samples;
                   sum->latched += purged.latched;
                   for (const auto& [source, last] : purged.removed) {
                       if (removed) store::raise_to((*removed)[source], last);
                   }
                   return {};
               };
               round->done = [this, request, sum, done](const Status& purged) {
                   if (!purged) return done(tl::unexpected(purged.error()));
                   if (request.only_old_types) return done(*sum);
                   purge_versions(request, *sum, done);
               };
               ask_groups(round);
           });
}

void StoreRequests::purge_versions(const PurgeRequest& request,
                                   PurgeOutcome outcome,
                                   PurgeDone done) {
    send<store::VersionsAnswered>(
        store::AskVersions{0,
                           request.topic,
                           store::AskVersions::Action::purge,
                           0,
                           request.writer,
                           request.instance,
                           request.dry_run,
                           request.purges_pins},
        [outcome, done = std::move(done)](const Result<TopicHistory>& history) {
            if (!history) return done(tl::unexpected(history.error()));
            PurgeOutcome sum = outcome;
            sum.add_versions(*history);
            done(sum);
        });
}

void StoreRequests::compact(std::string topic, CompactDone done) {
    status({},
           [this, topic = std::move(topic), done = std::move(done)](
               const Result<store::StoreStatus>& status) {
               if (!status) return done(tl::unexpected(status.error()));
               const auto sum = std::make_shared<CompactionOutcome>();
               const auto round = std::make_shared<Round>();
               for (const store::GroupStatus& group : status->groups) {
                   if (!topic.empty() && group.meta.key.topic != topic) continue;
                   ++sum->groups;
                   sum->disk_bytes += group.disk_bytes;
                   sum->dead_bytes += group.dead_bytes;
                   // Most groups have nothing to give back, and there may be thousands.
                   if (group.dead_bytes != 0 || group.compacting != 0)
                       round->groups.push_back(group.handle);
               }
               round->question = [](std::uint64_t ticket, GroupHandle group) {
                   return store::CompactGroup{ticket, group};
               };
               round->take = [sum](store::Completion& completion) -> Status {
                   const auto& logs = std::get<store::CompactionBegun>(completion).logs;
                   if (!logs) return take_refusal(logs.error(), *sum);
                   sum->files += *logs;
                   return {};
               };
               round->done = answer_with(sum, done);
               ask_groups(round);
           });
}

namespace {

InstanceList list_of(const GroupMeta& meta,
                     const store::InstancesListed& listed,
                     const std::optional<types::KeyPlan>& plan) {
    InstanceList list;
    list.total = listed.total;
    for (const store::ListedInstance& instance : *listed.instances) {
        std::string key;
        if (plan && instance.key) {
            key =
                types::readable_key(*plan, *instance.key, instance.payload_kind, instance.payload);
        }
        list.instances.push_back(store::instance_status(meta, instance, std::move(key)));
    }
    return list;
}

}  // namespace

void StoreRequests::instances(std::string topic, PlanKeys plan_keys, InstancesDone done) {
    // Of large samples a key need not be read.
    constexpr std::size_t largest_payload = 64U << 10U;
    const std::vector topics{topic};
    status(topics,
           [this, topic = std::move(topic), plan_keys, done = std::move(done)](
               const Result<store::StoreStatus>& status) {
               if (!status) return done(tl::unexpected(status.error()));
               struct Asked {
                   GroupMeta meta;
                   std::optional<types::KeyPlan> plan;
               };
               std::map<GroupHandle, Asked> asked;
               const auto sum = std::make_shared<InstanceList>();
               const auto round = std::make_shared<Round>();
               for (const store::GroupStatus& group : status->groups) {
                   if (group.meta.key.topic != topic) continue;
                   ++sum->groups;
                   if (!group.meta.key.keyed) continue;
                   sum->keyed = true;
                   asked.emplace(group.handle, Asked{group.meta, plan_keys(group.meta)});
                   round->groups.push_back(group.handle);
               }
               const auto groups =
                   std::make_shared<const std::map<GroupHandle, Asked>>(std::move(asked));
               round->question = [groups](std::uint64_t ticket, GroupHandle group) {
                   return store::ListInstances{
                       ticket, group, max_instances, groups->at(group).plan ? largest_payload : 0};
               };
               round->take = [sum, groups](store::Completion& completion) -> Status {
                   const auto& listed = std::get<store::InstancesListed>(completion);
                   if (!listed.instances) return tl::unexpected(listed.instances.error());
                   const Asked& group = groups->at(listed.group);
                   *sum += list_of(group.meta, listed, group.plan);
                   return {};
               };
               round->done = answer_with(sum, done);
               ask_groups(round);
           });
}

}  // namespace durability::runtime
