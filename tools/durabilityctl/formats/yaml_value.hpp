// A value as YAML, as `ros2 topic echo` prints a message.
#pragma once

#include "types/value_sink.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::ctl {

using Write = std::function<void(std::string_view text)>;

[[nodiscard]] std::string yaml_scalar(const types::Scalar& value, std::size_t indent);

class YamlValue final : public types::ValueSink {
  public:
    explicit YamlValue(Write write) : write_(std::move(write)) {}

    void begin_members() override { begin(false); }
    void member(std::string_view name) override;
    void end_members() override { end("{}"); }
    void begin_elements() override { begin(true); }
    void end_elements() override { end("[]"); }
    void scalar(const types::Scalar& value) override;
    // A value that is YAML already. Its further lines stand at indent().
    void put(std::string_view yaml);
    [[nodiscard]] std::size_t indent() const {
        return levels_.empty() ? 0 : levels_.back().indent + 2;
    }

  private:
    // What was written last, and what may follow.
    enum class Place : std::uint8_t {
        line_start,
        name,  // of a member: in the same line, or in one of its own
        dash   // of an element: in the same line
    };
    struct Level {
        bool is_list{false};
        std::size_t indent{0};
        bool is_empty{true};
    };

    void begin(bool is_list);
    void end(std::string_view if_empty);
    void begin_value();
    void begin_entry();

    Write write_;
    std::vector<Level> levels_;
    Place place_{Place::line_start};
};

}  // namespace durability::ctl
