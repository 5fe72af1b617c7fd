// Where a participant tells discovery and security of its ReaderAliases.
#include "discovery/matching.hpp"
#include "participant/participant.hpp"

#include <algorithm>
#include <utility>

namespace durability::participant {

void Participant::set_aliases(const ReaderAliases::Key& key, std::vector<EntityId> ids) {
    const std::vector<EntityId> former = aliases_.set(key, std::move(ids));
    if (aliases_.all().contains(key)) {
        announce_aliases(key, former);
    } else {
        refresh_audience(key.reader);
    }
}

void Participant::announce_aliases(const ReaderAliases::Key& key,
                                   const std::vector<EntityId>& announced) {
    const discovery::EndpointData* reader = reader_data(key.reader);
    if (reader == nullptr) return;
    const discovery::Audience is_of_process = aliases_.participants_of(key.process);
    const std::vector<EntityId>& ids = aliases_.all().at(key);
    for (const EntityId id : ids) {
        if (id == key.reader || std::ranges::count(announced, id) != 0) continue;
        discovery::EndpointData alias = *reader;
        alias.guid.entity = id;
        announce(alias, is_of_process);
    }
    if (std::ranges::count(ids, key.reader) == 0) sedp_.retract_from(key.reader, is_of_process);
    for (const Guid& guid : sedp_.of_topic(reader->topic)) {
        const discovery::EndpointData* writer = sedp_.find_writer(guid);
        if (writer != nullptr && is_of_process(guid.prefix) &&
            discovery::match(*writer, *reader) == discovery::MismatchReason::none)
            share_keys(key.reader, guid);
    }
}

// The participant may have missed the dispose before it was lost, or before a restart.
void Participant::retract_hidden_readers(const GuidPrefix& peer) {
    for (const auto& [key, ids] : aliases_.all()) {
        if (aliases_.process_of(peer) == key.process && aliases_.is_hidden(key.reader, peer))
            sedp_.retract_from(key.reader, aliases_.participants_of(key.process));
    }
}

const discovery::EndpointData* Participant::reader_data(EntityId id) const {
    const auto reader = readers_.find(id);
    return reader == readers_.end() ? nullptr : &reader->second.data;
}

bool Participant::is_reader_acknowledged_by(const GuidPrefix& peer, EntityId reader) const {
    const auto is_acknowledged = [&](EntityId id) { return sedp_.acknowledged_by(peer, id); };
    const auto ids = aliases_.ids_for(reader, peer);
    return ids.empty() ? is_acknowledged(reader) : std::ranges::all_of(ids, is_acknowledged);
}

void Participant::note_alias_match(const Guid& writer, const wire::Heartbeat& heartbeat) {
    Source& source = *source_of(writer);
    const auto ids = aliases_.ids_for(source.reader->data.guid.entity, writer.prefix);
    if (!ids.empty() && heartbeat.reader == ids.back() && source.alias_match.alias != ids.back())
        source.alias_match = {ids.back(), heartbeat.last};
}

Participant::AliasMatch Participant::alias_match(const Guid& writer) const {
    const auto source = writers_.find(writer);
    return source == writers_.end() ? AliasMatch{} : source->second.alias_match;
}

void Participant::request_heartbeat(const Guid& writer, MonoTime now) {
    IngestReader* reader = reader_of(writer);
    if (reader == nullptr || !reader->reliable) return;
    if (const auto status = reader->reliable->status(writer);
        status && !status->is_stalled_by_probe)
        reader->reliable->probe(writer, now, outbox_);
}

}  // namespace durability::participant
