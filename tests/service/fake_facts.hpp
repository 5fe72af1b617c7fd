// A domain for the tests of replay, in which each writer of the group matches the reader.
#pragma once

#include "service/replay/late_reader.hpp"

namespace fake_facts {

using namespace durability;
using namespace durability::service;

inline constexpr Guid source_id{{}, EntityId{0x103}};
inline constexpr Guid reader_id{{}, EntityId{0x104}};

struct Facts : DeliveryFacts {
    WriterState source;
    Window discovery;
    WriterEvidence known;
    std::vector<WriterEnd> ends;
    bool has_unrecorded_writer{false};
    MonoTime hold{MonoTime::min()};

    rtps::ReplayWriter idle{EntityId{}, 1};

    std::optional<Pair::Traits> traits(const SourceWriter& writer,
                                       const LateReader&) const override {
        return Pair::Traits{.source = writer.source};
    }
    Window window(const SourceWriter&, const LateReader&) const override { return discovery; }
    std::map<std::string, Guid> newer_frames(const ServedGroup&,
                                             const Guid&,
                                             const std::set<std::string>&,
                                             const LateReader&) const override {
        return {};
    }
    std::vector<WriterEnd> writer_ends(const LateReader&) const override { return ends; }
    std::set<std::string> frames_of(const Guid&) const override { return {}; }
    bool has_unseen_writer(const LateReader&, bool) const override { return has_unrecorded_writer; }
    WriterEvidence evidence(const Guid&, const LateReader&, MonoTime) const override {
        return known;
    }
    WriterState writer_state(const ServedGroup&, const Guid&, const LateReader&) const override {
        return source;
    }
    std::vector<const ServedGroup*> competing_groups(const ServedGroup& group,
                                                     const LateReader&) const override {
        return {&group};
    }
    MonoTime hold_until(const ServedGroup&, const LateReader&) const override { return hold; }
    std::vector<Guid> awaited_launches(const ServedGroup&,
                                       const LateReader&,
                                       MonoTime) const override {
        return {};
    }
    MonoTime link_returned() const override { return MonoTime::min(); }
    bool may_have_expired(const LateReader&, MonoTime) const override { return false; }
    MonoTime returning_until(const ServedGroup&, MonoTime) const override {
        return MonoTime::min();
    }
    MonoTime last_newcomer(const LateReader&) const override { return MonoTime::min(); }
    bool expects_writers(const LateReader&, MonoTime) const override { return false; }
    bool may_have_unnamed_writer(const LateReader&) const override { return false; }
    Precedence precedence(const ServedGroup&, const LateReader&, MonoTime) const override {
        return {};
    }
    bool expects_siblings(const LateReader&) const override { return false; }
    MonoTime last_heard(const LateReader&) const override { return MonoTime::max(); }
    std::string describe_daemon(const GuidPrefix&) const override { return {}; }
    const rtps::ReplayWriter& replay_writer(const ServedGroup&) const override { return idle; }
};

}  // namespace fake_facts
