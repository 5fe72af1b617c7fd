// Moves the samples of a writer that had seemed confined to this host, and is not, from its
// confined group to the topic's other one. The store copies them, commits the copies, and then
// drops the originals. A record lasts from the correction until the drop, so that the next run
// finishes the move. Releases up to 0.9.0 left the originals behind and wrote no record; those are
// dropped. A second record keeps the copies' places in a history (Context::history_order). No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/core/source_table.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace durability::service {

class WriterMoves {
  public:
    WriterMoves(Context& context, SourceTable& sources) : context_(context), sources_(sources) {}

    // Ignores records of other kinds.
    void restore(const store::Record& record);
    // The source is to leave the topic's confined group. Call this before its publisher is told.
    void begin(const std::string& topic, const Guid& source);
    // Whether begin() was called for the source, and its samples are not being copied yet.
    [[nodiscard]] bool is_waiting(const Guid& source) const {
        return moving_.contains(source) && !copies_.contains(source);
    }
    // The topic's confined groups may have sources that are to move or to be dropped.
    void review(const std::string& topic) { topics_.insert(topic); }
    [[nodiscard]] std::set<std::string> take_topics() { return std::exchange(topics_, {}); }

    // The source joins `group`, which is open. Returns the confined group from which its samples
    // are copied. Nothing: it brings none. `qos` as in store::CopyWriter.
    std::optional<GroupHandle> bring_along(ServedGroup& group,
                                           const Guid& source,
                                           const std::optional<store::WriterQos>& qos);
    // The group to which a source without a live writer moves. Null: it is still to be opened.
    [[nodiscard]] ServedGroup* destination(const ServedGroup& confined, const Guid& source) const;
    // A source leaves the group without having stored a sample there.
    void leave(ServedGroup& confined, const Guid& source, Now now);
    // Drops the source's samples if an earlier release has left them behind.
    void drop_if_outdated(ServedGroup& confined, const Guid& source, Now now);

    void on_copied(const store::WriterCopied& copied, Now now);
    void on_committed(const store::Committed& committed, Now now);
    // Drops the originals of committed copies, unless a replay may still need them.
    void drop_originals(Now now);
    void on_forgotten(const store::WriterForgotten& forgotten);
    // Forgets the order of the copies of sources that SourceTable no longer knows.
    void forget_unknown();
    // Whether a source has moved out of the group in this run. True only once for each move.
    [[nodiscard]] bool take_vacated(const GroupKey& key) { return vacated_.erase(key) != 0; }

  private:
    struct Copy {
        GroupKey from;
        GroupHandle to{0};
        std::optional<SequenceNumber> last{};  // nothing: the store has not copied them yet
        bool is_committed{false};
        MonoTime drop_by{MonoTime::max()};  // set while committed copies still have their originals
    };
    void keep_order(const store::WriterCopied& copied);
    void finish(const Guid& source, Now now);
    void drop(ServedGroup& confined, const Guid& source, Now now);
    void report(const ServedGroup& confined, const Guid& source, std::string effect, Now now);
    void erase(const Guid& source);

    Context& context_;
    SourceTable& sources_;
    std::set<Guid> moving_;  // the sources that have a record
    std::map<Guid, Copy> copies_;
    std::set<std::string> topics_;
    std::set<GroupKey> vacated_;
};

}  // namespace durability::service
