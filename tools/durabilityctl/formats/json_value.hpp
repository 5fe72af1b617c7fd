// A value as JSON, written while it is read: a map of many megabytes needs no memory.
#pragma once

#include "types/value_sink.hpp"

#include <string>
#include <string_view>

namespace durability::ctl {

// With its quotes; `text` is UTF-8.
[[nodiscard]] std::string json_text(std::string_view text);

class JsonValue final : public types::ValueSink {
  public:
    using Write = void (*)(std::string_view text);
    // `before` is written in front of the value, once there is one.
    explicit JsonValue(Write write, std::string_view before = {})
        : write_(write), before_(before) {}

    void begin_members() override { begin("{"); }
    void member(std::string_view name) override;
    void end_members() override { end("}"); }
    void begin_elements() override { begin("["); }
    void end_elements() override { end("]"); }
    // What is no number in JSON is null: infinity, and what is not a number.
    void scalar(const types::Scalar& value) override;

  private:
    void begin(std::string_view bracket);
    void end(std::string_view bracket);
    void separate();

    Write write_;
    std::string_view before_;
    bool is_first_{true};
};

}  // namespace durability::ctl
