#include "durabilityctl/web/brief_value.hpp"

#include "durabilityctl/formats/yaml_text.hpp"

#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::ctl {
namespace {

constexpr std::size_t most_numbers = 8;
constexpr std::size_t longest_text = 4'000;

// Text of several lines as YAML's literal block: as it was written.
std::string block_of(std::string_view text, std::size_t indent) {
    const std::string line_start = "\n" + std::string(indent, ' ');
    const bool is_cut = text.size() > longest_text;
    std::string block = "|" + line_start;
    for (text = text.substr(0, longest_text); !text.empty();) {
        const CodePoint c = decode_utf8(text);
        const std::size_t length = std::max<std::size_t>(c.length, 1);
        if (c.value == '\n') {
            block += line_start;
        } else if (c.length != 0 && (c.value == '\t' || is_harmless(c.value))) {
            block += text.substr(0, length);
        }
        text.remove_prefix(length);
    }
    return is_cut ? block + line_start + "..." : block;
}

}  // namespace

void BriefValue::begin(bool is_list) {
    break_line();
    line_ = Line{is_list, {}, 0};
    // The members of the whole value have a line each.
    if (!std::exchange(has_begun_, true)) break_line();
}

// It has something else than numbers.
void BriefValue::break_line() {
    if (!line_) return;
    const Line line = *std::exchange(line_, std::nullopt);
    line.is_list ? yaml_.begin_elements() : yaml_.begin_members();
    for (const auto& [name, value] : line.entries) {
        if (!line.is_list) yaml_.member(name);
        if (!value.empty()) yaml_.put(value);
    }
}

std::string BriefValue::take_line() {
    std::string text;
    for (const auto& [name, value] : line_->entries)
        text += (text.empty() ? "" : ", ") + (line_->is_list ? "" : yaml_name(name) + ": ") + value;
    line_.reset();
    return text;
}

void BriefValue::member(std::string_view name) {
    if (line_ && line_->entries.size() == most_numbers) break_line();
    if (!line_) return yaml_.member(name);
    line_->entries.emplace_back(name, "");
}

void BriefValue::end_members() {
    if (!line_) return yaml_.end_members();
    yaml_.put("{" + take_line() + "}");
}

void BriefValue::end_elements() {
    if (!line_) return yaml_.end_elements();
    const std::size_t count = line_->count;
    const bool is_cut = count > most_numbers;
    const std::string text = take_line();
    yaml_.put(is_cut ? fmt::format("[{}, ...]  # {} elements", text, count) : "[" + text + "]");
}

bool BriefValue::skips_numbers(std::size_t count) {
    if (!line_ || line_->count < most_numbers) return false;
    line_->count += count;
    return true;
}

void BriefValue::scalar(const types::Scalar& value) {
    const auto* text = std::get_if<std::string_view>(&value);
    if (text != nullptr) break_line();
    if (line_) {
        if (!line_->is_list) {
            line_->entries.back().second = yaml_scalar(value, 0);
        } else if (++line_->count <= most_numbers) {
            line_->entries.emplace_back("", yaml_scalar(value, 0));
        }
    } else if (text != nullptr && (text->size() > longest_text || text->find('\n') != text->npos)) {
        yaml_.put(block_of(*text, yaml_.indent()));
    } else {
        yaml_.scalar(value);
    }
}

}  // namespace durability::ctl
