// A daemon for simulated members. A topic's file is its value.
#pragma once

#include "fleet/protocol/ports.hpp"

#include "base/byte_strings.hpp"

#include <algorithm>
#include <map>
#include <string>

namespace durability::fleet {

class MemoryDaemon final : public Daemon {
  public:
    struct Topic {
        std::string value;
        FeedTopic facts;
        bool is_confined{false};
        bool has_live_publisher{false};
        std::string writer{};
        std::uint64_t published{0};
    };

    std::string store{"first"};
    std::map<std::string, Topic> topics;
    std::optional<Error> refusal;      // of every put
    std::optional<Error> pin_refusal;  // of a put in mode pin
    unsigned puts{0};
    std::uint32_t domain{0};
    std::function<std::uint64_t()> clock;  // seconds since 1970; empty: states have no time
    BackupReport report;                   // the last one
    FeedPins pins;
    std::vector<std::string> versions{""};  // the values, by number

    void pin(const std::string& name, const std::string& value) {
        pins.pinned.push_back({name, versions.size(), pin_id(name, sha256_hex(bytes_of(value)))});
        versions.push_back(value);
        std::erase(pins.unpinned, pins.pinned.back().id);
    }
    void unpin(const std::string& name, const std::string& value) {
        pins.unpinned.push_back(pin_id(name, sha256_hex(bytes_of(value))));
        std::erase_if(pins.pinned,
                      [this](const FeedPin& one) { return one.id == pins.unpinned.back(); });
    }

    // Without `writer`, each store has one publisher that never restarts.
    Topic& publish(const std::string& name, std::string value, const std::string& writer = {}) {
        Topic& topic = topics[name];
        topic.writer = store + writer;
        topic.value = std::move(value);
        topic.published = clock ? clock() : 0;
        topic.facts.topic = name;
        topic.facts.revision = {++arrival_, 1};
        topic.facts.payload_bytes = topic.value.size();
        topic.facts.has_local_writer = true;
        return topic;
    }
    [[nodiscard]] std::string value(const std::string& name) const {
        const auto found = topics.find(name);
        return found == topics.end() ? "" : found->second.value;
    }

    Result<Feed> feed() override {
        Feed feed{domain, store, {}, {}, pins};
        for (const auto& [name, topic] : topics)
            feed.topics.push_back(topic.facts);
        return feed;
    }

    Result<State> get(const std::string& name) override {
        if (!topics.contains(name)) return State{};
        const Topic& topic = topics[name];
        const std::string digest = sha256_hex(bytes_of(topic.value));
        return State{{topic.value.begin(), topic.value.end()},
                     topic.facts.revision,
                     topic.facts.is_protected,
                     topic.is_confined,
                     {digest, topic.published},
                     {{topic.writer, digest}}};
    }

    Result<State> get_version(const std::string& name, std::uint64_t number) override {
        const std::string& value = versions.at(number);
        return State{.file = {value.begin(), value.end()},
                     .is_protected = topics.contains(name) && topics[name].facts.is_protected,
                     .provenance = {sha256_hex(bytes_of(value))}};
    }

    Result<PutOutcome> put(const std::string& name,
                           ByteView file,
                           const PutOptions& options) override {
        if (refusal) return tl::unexpected(*refusal);
        const std::string value(reinterpret_cast<const char*>(file.data()), file.size());
        if (options.mode == PutMode::pin) {
            if (pin_refusal) return tl::unexpected(*pin_refusal);
            if (std::ranges::count(pins.pinned, pin_id(name, sha256_hex(file)), &FeedPin::id) == 0)
                pin(name, value);
            return PutOutcome{};
        }
        if (const auto found = topics.find(name); found != topics.end()) {
            const Topic& topic = found->second;
            if (topic.value == value)
                return PutOutcome{PutOutcome::Kind::same, topic.facts.revision};
            if (topic.has_live_publisher ||
                (options.mode == PutMode::restore && topic.facts.has_local_writer))
                return PutOutcome{PutOutcome::Kind::kept_local, topic.facts.revision};
        }
        ++puts;
        if (value.empty()) {
            topics.erase(name);
            return PutOutcome{};
        }
        FeedTopic& facts = publish(name, value, "put " + std::to_string(puts)).facts;
        facts.has_local_writer = false;
        return PutOutcome{PutOutcome::Kind::stored, facts.revision};
    }

    // A file "a, b" has the older sample a and the newest sample b.
    Result<PutOutcome> put_live_part(const std::string& name,
                                     ByteView file,
                                     const PutOptions& options,
                                     const PutOutcome& refused) override {
        const std::string heard = value(name);
        if (!std::string(file.begin(), file.end()).ends_with(", " + heard)) return refused;
        return put(name, bytes_of(heard), options);
    }

    void report_backup(const BackupReport& latest) override { report = latest; }

  private:
    Arrival arrival_{0};
};

}  // namespace durability::fleet
