#include "state/store_sources.hpp"

#include "base/invariant.hpp"
#include "control/client.hpp"
#include "exchange/ros_channel.hpp"
#include "store/fs/posix_file_system.hpp"

#include <map>
#include <optional>

namespace durability::state {
namespace {

std::vector<TopicSummary> summaries_of(const DomainStatus& domain) {
    std::map<std::string, TopicSummary> by_name;
    for (const TopicStatus& group : domain.topics) {
        if (group.retained_samples == 0 && group.damaged_files == 0) continue;
        TopicSummary& topic =
            by_name.try_emplace(group.topic, TopicSummary{group.topic}).first->second;
        topic.payload_bytes += group.retained_bytes;
        topic.is_ros = topic.is_ros && exchange::is_ros_topic(group.topic, group.type);
        topic.is_keyed = topic.is_keyed || group.keyed;
        topic.is_damaged = topic.is_damaged || group.damaged_files > 0;
    }
    std::vector<TopicSummary> topics;
    topics.reserve(by_name.size());
    for (auto& [name, topic] : by_name)
        topics.push_back(std::move(topic));
    return topics;
}

class StoredState final : public StateSource {
  public:
    Status read(const DomainFolder& folder) {
        auto store = StoreAtRest::open(files_, folder);
        if (!store) return tl::unexpected(store.error());
        store_ = std::make_unique<StoreAtRest>(*std::move(store));
        return {};
    }

    Result<std::vector<TopicSummary>> topics() override { return summaries_of(store_->status()); }
    Result<std::unique_ptr<ContentSource>> content(const std::string& topic,
                                                   std::uint64_t version) override {
        return store_->content(topic, version);
    }
    Result<TopicHistory> history(const std::string& topic) override {
        return store_->history(topic);
    }
    [[nodiscard]] std::vector<std::string> remarks() const override { return store_->remarks(); }

  private:
    store::PosixFileSystem files_;
    std::unique_ptr<StoreAtRest> store_;
};

class DaemonState final : public StateSource {
  public:
    DaemonState(control::DaemonAddress daemon, FindFolder fallback)
        : daemon_(std::move(daemon)), fallback_(std::move(fallback)) {}

    Result<std::vector<TopicSummary>> topics() override {
        const auto reply = control::ask<ServiceStatus>(
            daemon_.socket_path, control::Request{control::Command::topics}, daemon_.timeout);
        if (!reply) return tl::unexpected(reply.error());
        for (const DomainStatus& domain : reply->data.domains) {
            if (domain.domain == daemon_.domain) return summaries_of(domain);
        }
        return fail(Errc::not_found, "the daemon no longer serves the domain");
    }

    Result<std::unique_ptr<ContentSource>> content(const std::string& topic,
                                                   std::uint64_t version) override {
        if (stored_) return stored_->content(topic, version);
        auto content = control::get(daemon_, topic, version);
        if (content || content.error().code != Errc::unavailable || !fallback_) return content;
        const auto folder = fallback_();
        auto stored = folder ? stored_state(*folder) : tl::unexpected(folder.error());
        if (!stored) return content;
        stored_ = *std::move(stored);
        return stored_->content(topic, version);
    }

    Result<TopicHistory> history(const std::string& topic) override {
        if (stored_) return stored_->history(topic);
        auto all = control::history(daemon_, topic);
        if (!all) return tl::unexpected(all.error());
        if (all->domains.empty()) return fail(Errc::internal, "the daemon has named no domain");
        return std::move(all->domains.front());
    }

  private:
    control::DaemonAddress daemon_;
    FindFolder fallback_;
    std::unique_ptr<StateSource> stored_;  // once the fallback was needed
};

}  // namespace

Result<std::unique_ptr<StateSource>> stored_state(const DomainFolder& folder) {
    auto stored = std::make_unique<StoredState>();
    if (auto read = stored->read(folder); !read) return tl::unexpected(read.error());
    return stored;
}

std::unique_ptr<StateSource> daemon_state(control::DaemonAddress daemon, FindFolder fallback) {
    invariant(daemon.domain.has_value(), "a source has one domain");
    return std::make_unique<DaemonState>(std::move(daemon), std::move(fallback));
}

}  // namespace durability::state
