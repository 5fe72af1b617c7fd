// Holds the SourceTable and the classes that build on it, and routes the events that concern more
// than one of them. The events are those of SourceTable. No state of its own; no I/O.
#pragma once

#include "service/core/source_table.hpp"
#include "service/ros/cover_ends.hpp"
#include "service/ros/frame_table.hpp"
#include "service/ros/holds.hpp"
#include "service/ros/imports.hpp"
#include "service/ros/strangers.hpp"
#include "service/ros/succession.hpp"

namespace durability::service {

class Publishers {
  public:
    Publishers(Context& context, bool is_first_of_boot);
    Publishers(const Publishers&) = delete;
    Publishers& operator=(const Publishers&) = delete;

    void on_group_opened(ServedGroup& group, const store::OpenedGroup& stored);
    void on_alive(const ServedGroup& group, const SourceWriter& writer, const Publisher& seen);
    void on_first_write(ServedGroup& group,
                        const SourceWriter& writer,
                        const Publisher& seen,
                        MonoTime now);
    void on_sample(ServedGroup& group, const SampleMeta& meta, ByteView payload, bool is_copy);
    void on_answered(const ServedGroup& group, const Guid& source);
    void on_end(ServedGroup& group, const Guid& source, Publisher::End end, MonoTime last_heard);

    // Applies succession to the changed topics, and returns the changes since the last call. The
    // successors' samples must have been submitted to the store.
    [[nodiscard]] SourceTable::Changes settle();
    [[nodiscard]] bool is_unsettled() const { return !sources_.changes().topics.empty(); }

    [[nodiscard]] SourceTable& sources() { return sources_; }
    [[nodiscard]] FrameTable& frames() { return frames_; }
    [[nodiscard]] Holds& holds() { return holds_; }
    [[nodiscard]] CoverEnds& cover_ends() { return cover_ends_; }
    [[nodiscard]] Imports& imports() { return imports_; }
    [[nodiscard]] Strangers& strangers() { return strangers_; }
    [[nodiscard]] Succession& succession() { return succession_; }

  private:
    ServedGroups& groups_;
    SourceTable sources_;
    FrameTable frames_;
    Holds holds_;
    CoverEnds cover_ends_;
    Imports imports_;
    Strangers strangers_;
    Succession succession_;
};

}  // namespace durability::service
