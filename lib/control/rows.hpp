// Rows of a reply that more than one command has, both ways. Private to this folder.
#pragma once

#include "control/json.hpp"
#include "model/explanation.hpp"
#include "model/reload.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"

#include <cstdint>

namespace durability::control {

// Nothing for no text.
void put_if_any(Json& json, const char* key, const std::string& text);
void put_owner(Json& json, const EndpointOwner& owner);
[[nodiscard]] Json topic_json(std::uint32_t domain, const TopicStatus& topic);
[[nodiscard]] Json writer_json(std::uint32_t domain, const WriterStatus& writer);
[[nodiscard]] Json reader_json(std::uint32_t domain, const ReaderStatus& reader);
[[nodiscard]] Json version_json(const TopicVersion& version);
[[nodiscard]] Json map_version_json(std::uint32_t domain, const MapVersion& map);

// These two throw if a member of the version is missing.
[[nodiscard]] TopicVersion read_version(const Json& json);
[[nodiscard]] MapVersion read_map_version(const Json& json);

// The members of a domain's row about its disk, its damaged versions and its backup. The reader
// throws if one has another type.
void put_health(Json& json, const DomainStatus& domain);
void read_health(const Json& json, DomainStatus& domain);
[[nodiscard]] Json backup_report_json(const BackupReport& report);
// Foreign bytes. Nothing if a member has another type; unknown members are ignored.
[[nodiscard]] std::optional<BackupReport> read_backup_report(const Json& json);

// A member that is missing or of another type leaves the default.
[[nodiscard]] DurabilityKind read_durability(const Json& json);
[[nodiscard]] EndpointOwner read_owner(const Json& json);
[[nodiscard]] TopicStatus read_topic(const Json& json);
[[nodiscard]] WriterStatus read_writer(const Json& json);
[[nodiscard]] ReaderStatus read_reader(const Json& json);
// Of a reply to `explain`.
[[nodiscard]] Explanation read_explanation(const Json& data);
// Of a reply to `reload`; nothing of another one.
[[nodiscard]] bool is_reload(const Json& data);
[[nodiscard]] ReloadVerdict read_reload(const Json& data);
// Of a reply to `show`.
[[nodiscard]] Shown read_shown(const Json& data);
// Of a reply to `rules`.
[[nodiscard]] std::vector<RuleForTopic> read_rules(const Json& data);

}  // namespace durability::control
