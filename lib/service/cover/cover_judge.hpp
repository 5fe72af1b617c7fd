// Whose samples crash cover serves, by how their publishers and their launches have ended. Has no
// state of its own.
#pragma once

#include "service/cover/launch_table.hpp"

#include <string_view>

namespace durability::service {

class CoverJudge {
  public:
    CoverJudge(const SourceTable& sources, const LaunchTable& launches)
        : sources_(sources), launches_(launches) {}

    // All of these expect a group under cover. A reason is for people; empty: the samples are
    // served, provided that the source's launch answers.
    [[nodiscard]] std::string_view why_withheld(const ServedGroup& group,
                                                const Guid& source,
                                                const discovery::Location& reader) const;
    // The same for a reader beside the publisher.
    [[nodiscard]] std::string_view why_withheld(const ServedGroup& group,
                                                const Guid& source) const {
        return why_withheld(group, source, sources_.of(source).location);
    }
    // Whether the source's cover depends on a launch that has not been heard after `since`.
    [[nodiscard]] bool awaits_launch(const Guid& source, MonoTime since) const;
    // As why_withheld(), and with the reasons that may pass: a launch that does not answer, and a
    // live publisher's value.
    [[nodiscard]] std::string_view why_withheld_now(const ServedGroup& group,
                                                    const Guid& source) const;
    [[nodiscard]] bool has_something_to_serve(const ServedGroup& group) const;

  private:
    const SourceTable& sources_;
    const LaunchTable& launches_;
};

}  // namespace durability::service
