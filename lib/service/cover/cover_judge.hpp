// Whose samples crash cover serves, by how their publishers and their launches have ended. Has no
// state of its own.
#pragma once

#include "service/cover/launch_table.hpp"

#include <string_view>

namespace durability::service {

class CoverJudge {
  public:
    CoverJudge(const ServedGroups& groups, const SourceTable& sources, const LaunchTable& launches)
        : groups_(groups), sources_(sources), launches_(launches) {}

    // All of these expect a group under cover. A reason is for people; empty: the samples are
    // served, provided that the source's launch answers.
    [[nodiscard]] std::string_view why_withheld(const ServedGroup& group,
                                                const Guid& source,
                                                const discovery::Location& reader) const;
    // Whether the source has ended, and only an operator can have its samples served.
    [[nodiscard]] bool is_spent(const ServedGroup& group, const Guid& source) const;
    // Whether the source has ended, and its samples are or may yet be served.
    [[nodiscard]] bool may_be_served(const ServedGroup& group, const Guid& source) const {
        return !sources_.of(source).is_live() && !is_spent(group, source);
    }
    // Whether the source's cover depends on a launch that has not been heard after `since`.
    [[nodiscard]] bool awaits_launch(const Guid& source, MonoTime since) const;
    // As why_withheld() for a reader beside the publisher, and with two more reasons: a launch that
    // does not answer, and a live publisher's value.
    [[nodiscard]] std::string_view why_withheld_now(const ServedGroup& group,
                                                    const Guid& source) const;
    [[nodiscard]] bool has_something_to_serve(const ServedGroup& group) const;

  private:
    // The reasons that the source's own record gives.
    [[nodiscard]] std::string_view why_uncovered(const ServedGroup& group,
                                                 const Guid& source,
                                                 const discovery::Location& reader) const;
    [[nodiscard]] bool has_empty_publisher(const ServedGroup& group,
                                           const discovery::Location& reader) const;
    [[nodiscard]] bool is_of_withheld_map(const ServedGroup& group,
                                          const Guid& source,
                                          const discovery::Location& reader) const;

    const ServedGroups& groups_;
    const SourceTable& sources_;
    const LaunchTable& launches_;
};

}  // namespace durability::service
