// A value for a page that people look at: YAML with the numbers of a list or of a small structure
// in one line, and only the beginning of what is long.
#pragma once

#include "durabilityctl/formats/yaml_value.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::ctl {

class BriefValue final : public types::ValueSink {
  public:
    // Appends to `text`, until that has `longest` bytes or some more.
    BriefValue(std::string& text, std::size_t longest)
        : text_(text), longest_(longest), yaml_([this](std::string_view more) {
              if (!is_full()) text_ += more;
          }) {}

    void begin_members() override { begin(false); }
    void member(std::string_view name) override;
    void end_members() override;
    void begin_elements() override { begin(true); }
    void end_elements() override;
    void scalar(const types::Scalar& value) override;
    bool skips_numbers(std::size_t count) override;
    [[nodiscard]] bool is_full() const override { return text_.size() >= longest_; }

  private:
    // A list or structure in which only numbers were seen so far.
    struct Line {
        bool is_list;
        std::vector<std::pair<std::string, std::string>> entries;  // name and value
        std::size_t count;
    };
    void begin(bool is_list);
    void break_line();
    [[nodiscard]] std::string take_line();

    std::string& text_;
    std::size_t longest_;
    YamlValue yaml_;
    std::optional<Line> line_;
    bool has_begun_{false};
};

}  // namespace durability::ctl
