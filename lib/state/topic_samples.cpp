#include "state/topic_samples.hpp"

#include "types/topic_keys.hpp"

#include "store/log/layout.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace durability::state {
namespace {

// Reads the topic once for each pass over a group. The first pass uses the content that has given
// the description.
class GroupWalk {
  public:
    explicit GroupWalk(const TopicState& state) : state_(state) {}

    // In the order of the store's folders.
    Result<std::vector<GroupMeta>> groups() {
        if (auto opened = open(); !opened) return tl::unexpected(opened.error());
        samples_ = content_->description().revision.samples;
        std::vector<GroupMeta> groups = content_->description().groups;
        std::ranges::sort(groups, {}, [](const GroupMeta& group) {
            return std::pair(group.storage, store::hash_of(group.key));
        });
        return groups;
    }
    [[nodiscard]] std::uint64_t samples() const { return samples_; }

    // False if `visit` has ended the walk.
    Result<bool> pass(const GroupMeta& group, const VisitSample& visit) {
        if (auto opened = content_ ? Status{} : open(); !opened)
            return tl::unexpected(opened.error());
        const std::unique_ptr<ContentSource> content = std::move(content_);
        const TopicDescription& topic = content->description();
        const auto place = std::ranges::find(topic.groups, group.key, &GroupMeta::key);
        const auto find_key = group.key.keyed ? types::key_finder(group, {}) : nullptr;
        for (bool is_first = true;;) {
            const auto next = content->next();
            if (!next) return tl::unexpected(next.error());
            if (*next == nullptr) return true;
            ContentSample sample = **next;
            const ContentWriter& writer = topic.writers[sample.writer];
            if (topic.groups.begin() + writer.group != place) continue;
            if (!sample.meta.key && find_key)
                sample.meta.key = find_key(sample.meta, sample.payload);
            if (!visit({group, writer, sample, std::exchange(is_first, false)})) return false;
        }
    }

  private:
    Status open() {
        auto content = state_.source.content(state_.topic, state_.version);
        if (!content) return tl::unexpected(content.error());
        content_ = *std::move(content);
        // A stopped store gives its error with the first sample, and has no group to walk over.
        if (!content_->description().groups.empty()) return {};
        return content_->next().map([](const ContentSample* /*none*/) {});
    }

    const TopicState& state_;
    std::unique_ptr<ContentSource> content_;  // unread; null: the next pass needs a new one
    std::uint64_t samples_{0};
};

// Which samples of a group are its newest values.
struct MessageChoice {
    std::set<InstanceKey> disposed{};
    Arrival first{0};
    std::size_t left_out{0};

    [[nodiscard]] bool has(const ContentSample& sample) const {
        const auto& key = sample.meta.key;
        return sample.meta.lifecycle == Lifecycle::data && sample.arrival >= first &&
               !(key && disposed.contains({key->hash}));
    }
};

Result<MessageChoice> choose_messages(GroupWalk& walk, const GroupMeta& group, std::size_t newest) {
    MessageChoice choice;
    if (!group.key.keyed && walk.samples() <= newest) return choice;
    std::vector<std::pair<Arrival, std::optional<InstanceKey>>> values;
    const auto walked = walk.pass(group, [&](const VisitedSample& one) {
        const SampleMeta& meta = one.sample.meta;
        const auto key =
            group.key.keyed && meta.key ? std::optional(InstanceKey{meta.key->hash}) : std::nullopt;
        if (meta.lifecycle == Lifecycle::data) {
            values.emplace_back(one.sample.arrival, key);
            if (key) choice.disposed.erase(*key);
        } else if (key && meta.lifecycle != Lifecycle::unregister) {
            choice.disposed.insert(*key);
        }
        return true;
    });
    if (!walked) return tl::unexpected(walked.error());
    std::erase_if(values, [&](const auto& value) {
        return value.second && choice.disposed.contains(*value.second);
    });
    choice.left_out = values.size() - std::min(values.size(), newest);
    if (choice.left_out > 0) choice.first = values[choice.left_out - 1].first + 1;
    return choice;
}

bool has_expired(const GroupMeta& group, const ContentSample& sample, WallTime now) {
    const QosDuration lifespan = group.qos.lifespan;
    const Timestamp written = sample.meta.source_timestamp;
    return !lifespan.infinite() && written.valid() &&
           to_wall_time(written) + to_duration(lifespan) <= now;
}

}  // namespace

Status for_each_sample(const TopicState& state, const VisitSample& visit) {
    GroupWalk walk(state);
    const auto groups = walk.groups();
    if (!groups) return tl::unexpected(groups.error());
    for (const GroupMeta& group : *groups) {
        const auto goes_on = walk.pass(group, visit);
        if (!goes_on) return tl::unexpected(goes_on.error());
        if (!*goes_on) break;
    }
    return {};
}

Result<std::size_t> for_each_message(const TopicState& state,
                                     WallTime now,
                                     std::size_t newest,
                                     const VisitSample& visit) {
    GroupWalk walk(state);
    const auto groups = walk.groups();
    if (!groups) return tl::unexpected(groups.error());
    std::size_t left_out = 0;
    for (const GroupMeta& group : *groups) {
        const auto choice = choose_messages(walk, group, newest);
        if (!choice) return tl::unexpected(choice.error());
        left_out += choice->left_out;
        bool is_first = true;
        const auto goes_on = walk.pass(group, [&](const VisitedSample& one) {
            return !choice->has(one.sample) || has_expired(group, one.sample, now) ||
                   visit({group, one.writer, one.sample, std::exchange(is_first, false)});
        });
        if (!goes_on) return tl::unexpected(goes_on.error());
        if (!*goes_on) break;
    }
    return left_out;
}

}  // namespace durability::state
