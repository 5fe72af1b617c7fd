// The samples of a topic that its live publishers wrote.
//
// A put never replaces a live publisher's value, so the daemon refuses a delivery while a robot
// hears the site's publisher directly. If the live part has the delivery's newest values, the link
// puts that part instead. The daemon finds it equal to what it has, and serves it as delivered.
// The delivery's older samples are never put, because readers would get them after newer ones.
#pragma once

#include "model/topic_content.hpp"

#include <string>
#include <vector>

namespace durability::fleet {

class LivePart final : public ContentSource {
  public:
    // `publishers` are node names or GUIDs, as in PutOutcome. `stored` must outlive this object.
    LivePart(ContentSource& stored, const std::vector<std::string>& publishers);

    // That of the whole topic, so its revision counts the skipped samples too.
    [[nodiscard]] const TopicDescription& description() const override {
        return stored_.description();
    }
    [[nodiscard]] Result<const ContentSample*> next() override;

  private:
    ContentSource& stored_;
    std::vector<bool> is_live_;  // by the description's writers
};

// Whether `part` has the same instances as `delivery` with the same newest samples, and `delivery`
// has the last sample of each writer of `part`. False for an empty part. Reads both to their end.
[[nodiscard]] Result<bool> has_newest_values_of(ContentSource& part, ContentSource& delivery);

}  // namespace durability::fleet
