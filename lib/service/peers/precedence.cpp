#include "service/peers/precedence.hpp"

#include "base/byte_strings.hpp"
#include "base/crc32c.hpp"
#include "base/strings.hpp"
#include "service/core/timing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace durability::service {
namespace {

constexpr std::string_view role_key = discovery::own_role_property;
constexpr std::string_view priority_key = "durabilityd.priority";
constexpr std::string_view host_key = "durabilityd.host";
constexpr std::string_view run_key = "durabilityd.run";
constexpr std::string_view protocol_key = "durabilityd.protocol";
constexpr std::string_view yields_key = "durabilityd.yields_to";
constexpr std::string_view knows_key = "durabilityd.knows";
constexpr std::string_view takes_key = "durabilityd.takes";
constexpr std::string_view name_key = "durabilityd.name";
constexpr std::string_view member_key = "durabilityd.member";
constexpr std::string_view keeps_key = "durabilityd.keeps";
constexpr std::string_view defers_key = "durabilityd.defers";
constexpr std::uint64_t greatest_priority = 1'000'000;
constexpr std::size_t longest_host = 255;

// Prefixes with blanks between them.
std::vector<GuidPrefix> parse_prefixes(std::string_view text) {
    std::vector<GuidPrefix> result;
    while (!text.empty() && result.size() < max_peer_services) {
        const std::string_view word = text.substr(0, text.find(' '));
        text.remove_prefix(std::min(text.size(), word.size() + 1));
        if (const auto guid = parse_guid(std::string(word) + ":000001c1"))
            result.push_back(guid->prefix);
    }
    return result;
}

// Heard late enough to have served the reader, and to have said whether it knows it.
bool had_its_time(const PeerClaim& peer) {
    return peer.confirmed && peer.heard >= peer.decided_by;
}

// Whether `peer`, by what it has announced, serves the reader: there is nobody to whom it yields
// and who matches and knows the reader as well, or may know it.
bool claims(const PeerClaim& peer, const PrecedenceQuestion& question) {
    return std::ranges::none_of(peer.yields_to, [&](const auto& yield) {
        // A reader that came shortly before may have come to the peer shortly after.
        if (after(question.appeared, question.window) < yield.second) return false;
        if (yield.first == question.own.prefix) return true;
        return std::ranges::any_of(question.peers, [&](const PeerClaim& other) {
            return other.rank.prefix == yield.first && other.alive && other.matches &&
                   (other.knows || !had_its_time(other));
        });
    });
}

bool owns(const PeerClaim& peer, const PrecedenceQuestion& question) {
    const bool is_better = outranks(peer.rank, question.own);
    if (question.is_taken || peer.takes) return peer.takes && (is_better || !question.is_taken);
    if (is_better && (!peer.yielded_since || *peer.yielded_since > question.appeared)) return false;
    return claims(peer, question);
}

Precedence theirs(const PeerClaim& peer) {
    return {Precedence::Standing::theirs, peer.rank.prefix, MonoTime::max(), false};
}

constexpr std::size_t digits_of_mark = 8;
constexpr std::size_t marks_in_text = 120;  // 1,024 octets are read

void append(discovery::Properties& properties, std::string_view key, const Marks& marks) {
    for (std::string& text : marks.to_texts())
        properties.emplace_back(key, std::move(text));
}

// The properties that concern other participants, daemons or topics.
void read_relation(std::string_view name, const std::string& value, ServiceAnnouncement& result) {
    if (name == yields_key) {
        result.yields_to = parse_prefixes(value);
    } else if (name == knows_key) {
        if (!result.knows) result.knows.emplace();
        result.knows->add_text(value);
    } else if (name == takes_key) {
        result.takes.add_text(value);
    } else if (name == keeps_key) {
        result.keeps.add_text(value);
    } else if (name == defers_key) {
        result.defers.add_text(value);
    } else if (name == name_key) {
        result.membership.name = value.substr(0, longest_host);
    } else if (name == member_key && result.membership.others.size() < most_set_members) {
        result.membership.others.insert(value.substr(0, longest_host));
    }
}

}  // namespace

std::uint32_t Marks::of(const GuidPrefix& participant) {
    return crc32c(participant.octets);
}

std::uint32_t Marks::of(std::string_view topic) {
    return crc32c(bytes_of(topic));
}

std::vector<std::string> Marks::to_texts() const {
    std::vector<std::string> result(1);
    for (const std::uint32_t mark : marks_) {
        if (result.back().size() >= marks_in_text * digits_of_mark) result.emplace_back();
        result.back() += fmt::format("{:08x}", mark);
    }
    return result;
}

void Marks::add_text(std::string_view text) {
    for (; text.size() >= digits_of_mark && marks_.size() < most;
         text.remove_prefix(digits_of_mark)) {
        const auto mark = parse_integer<std::uint32_t>(text.substr(0, digits_of_mark), 16);
        if (!mark) return;
        marks_.insert(*mark);
    }
}

discovery::Properties to_properties(const ServiceAnnouncement& announcement) {
    discovery::Properties result;
    const bool is_replay = announcement.role == ServiceRole::replay;
    result.emplace_back(role_key, is_replay ? "replay" : "ingest");
    result.emplace_back(priority_key, std::to_string(announcement.priority));
    if (!announcement.host.empty()) result.emplace_back(host_key, announcement.host);
    result.emplace_back(run_key, std::to_string(announcement.run));
    result.emplace_back(protocol_key, "1");  // for clients: durabilityd-client(7)
    std::string yields;
    for (const GuidPrefix& prefix : announcement.yields_to)
        yields += (yields.empty() ? "" : " ") + to_string(prefix);
    if (!yields.empty()) result.emplace_back(yields_key, std::move(yields));
    if (announcement.knows) append(result, knows_key, *announcement.knows);
    if (announcement.takes != Marks{}) append(result, takes_key, announcement.takes);
    if (!announcement.membership.name.empty())
        result.emplace_back(name_key, announcement.membership.name);
    for (const std::string& member : announcement.membership.others)
        result.emplace_back(member_key, member);
    if (announcement.keeps != Marks{}) append(result, keeps_key, announcement.keeps);
    if (announcement.defers != Marks{}) append(result, defers_key, announcement.defers);
    return result;
}

std::optional<ServiceAnnouncement> service_announcement(
    const discovery::ParticipantData& participant) {
    ServiceAnnouncement result;
    bool has_role = false;
    for (const auto& [name, value] : participant.properties) {
        if (name == role_key) {
            if (value != "replay" && value != "ingest") return std::nullopt;
            result.role = value == "replay" ? ServiceRole::replay : ServiceRole::ingest;
            has_role = true;
        } else if (name == priority_key) {
            result.priority =
                std::min(parse_integer<std::uint64_t>(value).value_or(0), greatest_priority);
        } else if (name == run_key) {
            result.run = parse_integer<std::uint64_t>(value).value_or(0);
        } else if (name == host_key) {
            result.host = value.substr(0, longest_host);
        } else {
            read_relation(name, value, result);
        }
    }
    if (!has_role) return std::nullopt;
    return result;
}

bool outranks(const ServiceRank& one, const ServiceRank& other) {
    return std::tie(other.priority, other.has_members, one.prefix) <
           std::tie(one.priority, one.has_members, other.prefix);
}

Precedence judge_precedence(const PrecedenceQuestion& question, MonoTime now) {
    Precedence result;
    const auto wait = [&](MonoTime until, const GuidPrefix& owner) {
        result.standing = Precedence::Standing::waiting;
        result.until = std::min(result.until, until);
        if (owner != unknown_prefix) result.owner = owner;
    };
    const auto probe = [&](const PeerClaim& peer) {
        result.probes.push_back(peer.rank.prefix);
        wait(after(now, Timing::probe_answer), unknown_prefix);
    };
    if (now < question.acquainted_at) wait(question.acquainted_at, unknown_prefix);
    for (const PeerClaim& peer : question.peers) {
        if (!peer.alive) {
            if (peer.rank.prefix != question.left_to || !had_its_time(peer) || !peer.knows)
                continue;
            return theirs(peer);
        }
        const bool is_owner = owns(peer, question);
        // A daemon takes the readers of its host while the link to their owner is down. It says so
        // when the link is back, which may be just now.
        if (peer.is_silent && (peer.is_nearer || (peer.is_farther && is_owner))) {
            if (!peer.is_unreachable) {
                probe(peer);
            } else if (peer.is_farther) {
                result.is_unknown_to_owner = true;
                continue;
            }
        }
        if (!is_owner) continue;
        if (!peer.matches) {
            if (now < peer.settled_at) wait(peer.settled_at, unknown_prefix);
            continue;
        }
        if (!had_its_time(peer)) {
            wait(MonoTime::max(), peer.rank.prefix);
            continue;
        }
        if (peer.knows) return theirs(peer);
        result.is_unknown_to_owner |= outranks(peer.rank, question.own);
    }
    return result;
}

}  // namespace durability::service
