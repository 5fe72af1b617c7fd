#include "simulation.hpp"

#include "fleet/protocol/json.hpp"

#include <algorithm>

namespace durability::fleet {

std::uint64_t StreamContent::bytes() const {
    std::uint64_t total = 0;
    for (const auto& [subject, message] : messages)
        total += message.bytes.size();
    return total;
}

Member::Member(Simulation& simulation, Policy settings)
    : policy(std::move(settings)), simulation_(simulation) {}

void Member::start() {
    link_.emplace(policy, *this, daemon, *this, ledger);
    due_ = {};
}

void Member::wipe() {
    daemon.topics.clear();
    daemon.pins = {};
    daemon.store = to_id(random());
    ledger.reset();
    start();
}

std::size_t Member::count(std::string_view event) const {
    return static_cast<std::size_t>(std::ranges::count(events_, event));
}

MonoTime Member::step(MonoTime now) {
    if (!link_) return never;
    if (now < due_) return due_;
    const Due due = link_->step(now);
    due_ = due.value_or(now + std::chrono::seconds{1});
    if (!due) {
        link_->step_offline(due.error().text(), now);
        link_->on_connected();
    }
    if (simulation_.check) simulation_.check();
    return due_;
}

void Member::announce(ByteView head) {
    if (!link_ || !is_online || policy.receive.patterns.empty()) return;
    link_->on_announcement(head);
    due_ = {};
}

Status Member::save(const Ledger& saved) {
    ledger = parse_ledger(encode_ledger(saved));
    return {};
}

std::uint64_t Member::random() {
    return simulation_.random();
}

bool Member::fails() {
    return !is_online || random() % 100 < percent_failing;
}

Result<std::optional<Stream::Message>> Member::read(const std::string& subject) {
    if (fails()) return fail(Errc::io, "no answer");
    const auto& messages = (lagging_replica ? *lagging_replica : simulation_.stream).messages;
    const auto found = messages.find(subject);
    if (found == messages.end()) return std::optional<Message>();
    bytes_down += found->second.bytes.size();
    return std::optional(found->second);
}

Result<std::uint64_t> Member::write(const std::string& subject,
                                    ByteView bytes,
                                    std::optional<std::uint64_t> expected) {
    if (fails()) return fail(Errc::io, "no answer");
    if (!simulation_.has_quorum) return fail(Errc::unavailable, "no leader");
    StreamContent& stream = simulation_.stream;
    bytes_up += bytes.size();
    if (subject == head_subject(site_name)) {
        for (Member& member : simulation_.members)
            member.announce(bytes);
    }
    const auto found = stream.messages.find(subject);
    if (expected && *expected != (found == stream.messages.end() ? 0 : found->second.sequence))
        return fail(Errc::in_use, "wrong last sequence");
    if (!bytes.empty() && stream.bytes() + bytes.size() > simulation_.max_bytes)
        return fail(Errc::resource_limit, "full");
    stream.messages[subject] = {{bytes.begin(), bytes.end()}, ++stream.sequence};
    if (fails()) return fail(Errc::io, "no answer");
    return stream.sequence;
}

Result<std::optional<std::uint64_t>> Member::sequence_of(const std::string& subject) {
    if (fails()) return fail(Errc::io, "no answer");
    const auto& messages = simulation_.stream.messages;
    const auto found = messages.find(subject);
    return std::optional(found == messages.end() ? 0 : found->second.sequence);
}

bool Member::is_server_alive() const {
    return is_online && !simulation_.has_quorum;
}

Member& Simulation::add(std::string name,
                        std::vector<std::string> send,
                        std::vector<std::string> receive) {
    Member& member = members.emplace_back(*this,
                                          Policy{std::move(name),
                                                 {std::move(send)},
                                                 {std::move(receive)},
                                                 std::chrono::seconds{1},
                                                 1024 * 1024});
    member.start();
    return member;
}

Member& Simulation::copy_card(const Member& original) {
    Member& copy = members.emplace_back(*this, original.policy);
    copy.daemon = original.daemon;
    copy.ledger = original.ledger;
    return copy;
}

bool Simulation::run_until(const std::function<bool()>& condition, Duration most) {
    const MonoTime end = now_ + most;
    while (!condition()) {
        if (now_ >= end) return false;
        MonoTime due = end;
        for (Member& member : members)
            due = std::min(due, member.step(now_));
        now_ = std::max(due, now_ + std::chrono::milliseconds{1});
    }
    return true;
}

void Simulation::run_for(Duration duration) {
    run_until([] { return false; }, duration);
}

Head Simulation::head(std::string_view member) const {
    const auto found = stream.messages.find(head_subject(member));
    return found == stream.messages.end() ? Head{} : parse_head(found->second.bytes).value();
}

std::string Simulation::stored(std::string_view member,
                               const std::string& topic,
                               bool is_former) const {
    const Head current = head(member);
    const std::vector<Entry> entries = is_former ? former_states(current) : current.topics;
    const Entry* entry = find_entry(entries, topic);
    return entry == nullptr ? "" : assemble(member, *entry);
}

std::vector<std::string> Simulation::versions(std::string_view member,
                                              const std::string& topic) const {
    std::vector<std::string> files;
    for (const Entry& version : head(member).versions) {
        if (version.topic == topic) files.push_back(assemble(member, version));
    }
    return files;
}

std::string Simulation::assemble(std::string_view member, const Entry& entry) const {
    std::string file;
    for (std::size_t part = 0; part < entry.parts(); ++part) {
        const auto found = stream.messages.find(part_subject(member, entry, part));
        if (found == stream.messages.end()) return "torn";
        const Buffer& bytes = found->second.bytes;
        file.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    }
    return sha256_hex(bytes_of(file)) == entry.sha256 ? file : "torn";
}

}  // namespace durability::fleet
