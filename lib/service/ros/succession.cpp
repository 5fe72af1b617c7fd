#include "service/ros/succession.hpp"

#include "model/map_topics.hpp"
#include "service/ros/map_succession.hpp"
#include "service/ros/succession_rules.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

bool has_successor(const SourceTable& sources,
                   const ServedGroup& group,
                   const Guid& source,
                   MonoTime last_heard) {
    if (!restart_replaces(group)) return false;
    const bool is_part =
        has_parts(group) || (has_frames(group) && sources.of(source).frames.empty());
    if (!is_part && !has_one_series(group)) return false;
    PublisherLife life = sources.life_of(source);
    life.ended = last_heard;
    return std::ranges::any_of(sources.lives_on(group.meta.key), [&](const PublisherLife* other) {
        if (is_part)
            return other != &sources.life_of(source) && other->appeared >= last_heard &&
                   replaces_part(life, *other);
        return other->appeared > last_heard && is_successor(life, *other, true);
    });
}

void Succession::look_for_successor(const std::string& topic, const Guid& source) {
    sources_.changes().sources.insert(source);
    sources_.changes().topics.insert(topic);
}

void Succession::on_answered(const ServedGroup& group, const Guid& source) {
    if (!is_kept_map(group)) return;
    const PublisherLife& life = sources_.life_of(source);
    if ((life.publisher.is_live() && life.probe_order != 0) ||
        must_prove_life(life, sources_.lives_on(group.meta.key)))
        sources_.on_answered(group, source);
}

void Succession::settle(ServedGroup& group) {
    if (group.policy.is_cover() && keeps_one_value(group) && is_map(group.meta.key))
        settle_covered_map(group);
    if (!restart_replaces(group)) return;
    if (is_kept_map(group)) {
        settle_strangers(group);
        settle_kept_map(group);
    }
    settle_nodes(group);
}

// Purges the maps whose cover has ended and that have a newer one. Otherwise a node with a new name
// in each run would fill the memory, and the map's versions would be deleted for space.
void Succession::settle_covered_map(ServedGroup& group) {
    std::vector<Guid> outdated;
    for (const Guid& source : group.authors) {
        const auto is_newer = [&](const Guid& other) {
            return follows(sources_.life_of(source), sources_.life_of(other)) &&
                   reaches_readers_of(sources_.of(other), sources_.of(source));
        };
        if (sources_.of(source).cover_end != Publisher::CoverEnd::none &&
            std::ranges::any_of(group.authors, is_newer))
            outdated.push_back(source);
    }
    if (outdated.empty()) return;
    std::set<Guid> others;
    for (const ServedGroup* const other : context_.groups.of_topic(group.meta.key.topic))
        others.insert(other->authors.begin(), other->authors.end());
    replace_maps(group, std::move(outdated), std::move(others));
}

void Succession::settle_strangers(ServedGroup& group) {
    const std::set<Guid> rivals = map_sources(group);
    strangers_.review(group, rivals);
    std::vector<Guid> ended;
    std::ranges::copy_if(group.authors, std::back_inserter(ended), [&](const Guid& source) {
        const Publisher& publisher = sources_.of(source);
        return publisher.is_stranger && !publisher.is_live() && !group.returning.contains(source);
    });
    // Each version has one map, so all the others count as its successors.
    for (const Guid& source : ended) {
        std::set<Guid> others = rivals;
        others.erase(source);
        context_.commands.emplace_back(store::SaveVersion{group.handle, source, others, true});
        sources_.purge_replaced(group, source);
    }
}

void Succession::settle_kept_map(ServedGroup& group) {
    const std::set<Guid> others = map_sources(group);
    std::vector<const PublisherLife*> rivals;
    for (const Guid& source : others) {
        if (takes_part(source)) rivals.push_back(&sources_.life_of(source));
    }
    std::vector<Guid> replaced;
    for (const Guid& source : group.authors) {
        if (!takes_part(source) || group.is_relayed(source)) continue;
        const PublisherLife& life = sources_.life_of(source);
        if (must_prove_life(life, rivals)) sources_.probe(source);
        if (is_map_replaced(life, rivals) || is_succeeded(life, rivals, true))
            replaced.push_back(source);
    }
    replace_maps(group, std::move(replaced), others);
}

void Succession::settle_nodes(ServedGroup& group) {
    const GroupKey& key = group.meta.key;
    const std::vector<const PublisherLife*> lives = sources_.lives_on(key);
    const bool has_one_value = has_one_series(group);
    // Two publishers that have not changed were compared before.
    std::set<const PublisherLife*> changed;
    for (const Guid& source : sources_.changes().sources)
        changed.insert(&sources_.life_of(source));
    std::vector<const PublisherLife*> news = lives;
    std::erase_if(news, [&](const PublisherLife* life) { return !changed.contains(life); });
    const bool has_confined_news = std::ranges::any_of(
        news, [](const PublisherLife* life) { return life->publisher.location.is_confined; });
    std::vector<Guid> succeeded;
    std::vector<Guid> outdated;  // also by another node, whose samples are kept beside theirs
    for (const Guid& source : group.authors) {
        if (!takes_part(source)) continue;
        const PublisherLife& life = sources_.life_of(source);
        // Against a confined successor, is_succeeded() also needs the older values.
        const bool needs_all = changed.contains(&life) || !life.publisher.frames.empty() ||
                               (has_confined_news && !life.publisher.location.is_confined);
        const auto& others = needs_all ? lives : news;
        const auto may_succeed = [&](const PublisherLife* other) {
            return other->appeared > life.appeared &&
                   (is_kept_map(group) || has_same_identity(life.publisher, other->publisher));
        };
        if (life.publisher.is_live() && std::ranges::any_of(news, may_succeed))
            sources_.changes().probes.push_back(source);
        if (group.is_relayed(source)) continue;
        const bool is_replaced = has_parts(group) ? is_part_replaced(life, lives)
                                                  : is_succeeded(life, others, has_one_value);
        if (is_replaced) succeeded.push_back(source);
        const auto is_newer = [&](const PublisherLife* other) { return follows(life, *other); };
        if (is_replaced || (has_one_value && std::ranges::any_of(others, is_newer)))
            outdated.push_back(source);
    }
    std::erase_if(outdated,
                  [this](const Guid& source) { return sources_.of(source).is_displaced; });
    save_versions(group, outdated);
    for (const Guid& source : succeeded)
        purge_succeeded(group, source);
    if (!succeeded.empty()) frames_.record(group);
}

void Succession::replace_maps(ServedGroup& group,
                              std::vector<Guid> replaced,
                              std::set<Guid> others) {
    std::ranges::stable_sort(
        replaced, {}, [this](const Guid& one) { return sources_.life_of(one).first_write; });
    // One after the other, so that each version has one map.
    for (const Guid& source : replaced) {
        others.erase(source);
        if (!sources_.of(source).is_displaced)
            context_.commands.emplace_back(store::SaveVersion{group.handle, source, others, true});
        purge_succeeded(group, source);
    }
}

std::set<Guid> Succession::map_sources(const ServedGroup& group) const {
    std::set<Guid> sources;
    const GroupKey& key = group.meta.key;
    for (const ServedGroup* other : context_.groups.of_topic(key.topic)) {
        if (other->meta.key.type == key.type && other->meta.key.partitions == key.partitions &&
            other->meta.storage == group.meta.storage && is_kept_map(*other) &&
            !is_observed(*other))
            sources.insert(other->authors.begin(), other->authors.end());
    }
    return sources;
}

void Succession::save_versions(const ServedGroup& group, const std::vector<Guid>& outdated) {
    if (outdated.empty() || (group.meta.storage != StorageKind::disk && !is_map(group.meta.key)))
        return;
    const bool has_one_value = has_one_series(group);
    std::set<Guid> successors;
    for (const ServedGroup* const other : context_.groups.of_topic(group.meta.key.topic)) {
        for (const Guid& author : other->authors) {
            const auto is_outdated = [&](const Guid& source) {
                return has_parts(group)
                           ? replaces_part(sources_.life_of(source), sources_.life_of(author))
                           : outdates(
                                 sources_.life_of(source), sources_.life_of(author), has_one_value);
            };
            if (std::ranges::any_of(outdated, is_outdated)) successors.insert(author);
        }
    }
    // Oldest first, because a publisher may have succeeded one and been succeeded by another.
    std::vector<Guid> sources = outdated;
    std::ranges::stable_sort(
        sources, {}, [this](const Guid& one) { return sources_.life_of(one).first_write; });
    for (const Guid& source : sources) {
        successors.erase(source);
        context_.commands.emplace_back(
            store::SaveVersion{group.handle, source, successors, has_one_value});
    }
}

void Succession::purge_succeeded(ServedGroup& group, const Guid& source) {
    const bool stays = stays_for_confined(group, sources_.life_of(source));
    if (stays && sources_.of(source).is_displaced) return;
    frames_.pass_on(group, source);
    if (stays) {
        sources_.amend(source, [](Publisher& publisher) { publisher.is_displaced = true; });
    } else {
        sources_.purge_replaced(group, source);
    }
}

bool Succession::stays_for_confined(const ServedGroup& group, const PublisherLife& life) const {
    const bool is_put =
        life.publisher.origin == Publisher::Origin::put || life.publisher.is_imported;
    if (!is_put || !imports_.is_delivered(group.meta.key.topic)) return false;
    std::vector<const PublisherLife*> local = sources_.lives_on(group.meta.key);
    std::erase_if(local,
                  [](const PublisherLife* other) { return !other->publisher.location.is_local; });
    if (is_kept_map(group) && is_map_replaced(life, local)) return false;
    return !(has_parts(group) ? is_part_replaced(life, local)
                              : is_succeeded(life, local, has_one_series(group)));
}

}  // namespace durability::service
