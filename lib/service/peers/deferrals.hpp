// The topics that an unrelated daemon has kept before this one (semantics.md, section 7e). This
// daemon may lack their history, so it gives no success for them, and leaves their readers to that
// daemon while it is there. Owns these deferrals and their records. No I/O.
#pragma once

#include "model/status.hpp"
#include "service/core/context.hpp"
#include "service/core/source_table.hpp"
#include "service/peers/precedence.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::service {

class Deferrals {
  public:
    // The daemon that had the topic first.
    struct Keeper {
        std::string name;
        bool is_local{false};
    };

    Deferrals(Context& context, const SourceTable& sources)
        : context_(context), sources_(sources) {}

    // Ignores records of other types.
    void restore(const store::Record& record);
    // An unrelated daemon has announced `keeps` in place of `kept_before`.
    void on_claims(const Keeper& daemon,
                   const Marks& kept_before,
                   const Marks& keeps,
                   MonoTime now);
    // The daemon is settled, and keeps only these topics. A deferral to it ends with its samples.
    void end_unkept(const std::string& daemon, const Marks& keeps);
    // The daemon has become a member, and its samples are fetched.
    void end_all(const std::string& daemon);
    // Returns whether the topic was deferred.
    bool dismiss(const std::string& topic);
    // Ends the deferrals of the topics that have become this daemon's own, and fills `keeps` and
    // `defers` of the announcement.
    void review(ServiceAnnouncement& own, MonoTime now);
    // A reader's question stays unanswered, and the keeper is not there to answer it.
    void on_refused(const std::string& topic);

    [[nodiscard]] bool empty() const { return keepers_.empty(); }
    // Null: the topic is not deferred.
    [[nodiscard]] const Keeper* keeper_of(const std::string& topic) const;
    [[nodiscard]] bool has_samples(const std::string& topic) const;
    [[nodiscard]] std::vector<DomainConcern> concerns() const;

  private:
    // Whether a rule keeps the group, and a writer on this machine has written to it.
    [[nodiscard]] bool is_kept_for_this_machine(const ServedGroup& group) const;
    void end(std::uint32_t mark);

    Context& context_;
    const SourceTable& sources_;
    std::map<std::uint32_t, Keeper> keepers_;  // by the topic's mark
    std::set<std::string> refused_;            // in this run
};

}  // namespace durability::service
