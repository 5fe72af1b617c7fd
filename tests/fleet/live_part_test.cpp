#include "fleet/protocol/live_part.hpp"

#include "base/byte_strings.hpp"
#include "model/put_writer.hpp"

#include <catch2/catch.hpp>

namespace live_part_test {

using namespace durability;
using namespace durability::fleet;

// Indexes into the description's writers.
enum Author : std::uint32_t {
    live,
    live_unnamed,
    ended,
    delivered
};
const Guid unnamed_guid{GuidPrefix{{7}}, EntityId{0x102}};

struct Written {
    Author author;
    std::string value;
    std::uint8_t key{0};
    Lifecycle lifecycle{Lifecycle::data};
};

class Samples final : public ContentSource {
  public:
    explicit Samples(std::vector<Written> all) : all_(std::move(all)) {
        description_.groups.emplace_back();
        description_.writers = {{0, {}, "/live"},
                                {0, unnamed_guid},
                                {0, {}, "/ended"},
                                {0, put_writer_guid(1, 0, true), "/live"}};
    }
    [[nodiscard]] const TopicDescription& description() const override { return description_; }
    Result<const ContentSample*> next() override {
        if (next_ == all_.size()) return nullptr;
        const Written& written = all_[next_++];
        sample_ = {.writer = written.author, .payload = bytes_of(written.value)};
        sample_.meta.key = InstanceKey{KeyHash{written.key}};
        sample_.meta.lifecycle = written.lifecycle;
        return &sample_;
    }

  private:
    std::vector<Written> all_;
    TopicDescription description_;
    ContentSample sample_;
    std::size_t next_{0};
};

bool is_current(std::vector<Written> at_robot, std::vector<Written> at_site) {
    Samples stored(std::move(at_robot));
    Samples delivery(std::move(at_site));
    LivePart part(stored, {"/live", to_string(unnamed_guid)});
    return has_newest_values_of(part, delivery).value();
}

TEST_CASE("the live part is current whatever older samples the robot or the site has") {
    CHECK(is_current({{live, "b"}}, {{ended, "a"}, {live, "b"}}));
    CHECK(is_current({{live_unnamed, "b"}}, {{ended, "a"}, {live_unnamed, "b"}}));
    CHECK(is_current({{delivered, "x"}, {ended, "y"}, {live, "b"}}, {{ended, "a"}, {live, "b"}}));
    CHECK(is_current({{live, "b"}}, {{live, "a"}, {live, "b"}}));
    CHECK(is_current({{live, "a"}, {live, "b"}}, {{live, "b"}}));
    CHECK(is_current({{live, "b"}}, {{live, "b"}, {ended, "", 0, Lifecycle::unregister}}));
}

TEST_CASE("the live part is not current if any instance has another newest sample") {
    CHECK_FALSE(is_current({}, {}));
    CHECK_FALSE(is_current({{ended, "b"}}, {{ended, "b"}}));
    CHECK_FALSE(is_current({{live, "b"}}, {{live, "b"}, {ended, "c"}}));
    CHECK_FALSE(is_current({{live, "b"}, {live, "c"}}, {{live, "b"}}));
    CHECK_FALSE(is_current({{live, "b"}}, {{ended, "a", 1}, {live, "b"}}));
    CHECK_FALSE(is_current({{live, "a", 1}, {live, "b"}}, {{live, "b"}}));
    CHECK_FALSE(is_current({{live, "b"}}, {{live, "b", 0, Lifecycle::dispose}}));
}

TEST_CASE("the live part is not current if the site has not recorded one of its publishers") {
    CHECK_FALSE(is_current({{live_unnamed, "x"}, {live, "b"}}, {{ended, "a"}, {live, "b"}}));
}

}  // namespace live_part_test
