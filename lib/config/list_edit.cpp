#include "config/list_edit.hpp"

#include "base/quoting.hpp"
#include "config/difference.hpp"
#include "config/document.hpp"
#include "config/encoding.hpp"
#include "config/loader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>

namespace durability::config {
namespace {

std::string list_item(const std::string& value) {
    const bool is_number =
        !value.empty() && value.find_first_not_of("0123456789") == std::string::npos;
    return is_number ? value : yaml_quoted(value);
}

// Where a new top-level option goes.
enum class Placement : std::uint8_t {
    below_example,  // below the comment "#domains: [0]" of the packaged file, if there is one
    at_end
};

struct MapEntry {
    const Node* key{nullptr};
    const Node* value{nullptr};
};

std::optional<MapEntry> entry_named(const Node& map, std::string_view name) {
    for (std::size_t i = 0; i < map.keys.size(); ++i) {
        if (map.keys[i].scalar.text == name) return MapEntry{&map.keys[i], &map.items[i]};
    }
    return std::nullopt;
}

// Makes one edit. The parser gives the start of each node, and the rest is read from the text. A
// layout that this class does not know gives a wrong result, which edit_lists() detects.
class ListEditor {
  public:
    ListEditor(std::string text, Placement placement)
        : original_(std::move(text)), placement_(placement) {
        std::vector<Problem> ignored;
        document_ = read_document({}, original_, ignored);
        text_ = document_.text;
        const std::size_t end = original_.find_first_of("\r\n");
        if (end != npos && original_[end] == '\r')
            newline_ = original_.compare(end, 2, "\r\n") == 0 ? "\r\n" : "\r";
    }
    ListEditor(const ListEditor&) = delete;
    ListEditor& operator=(const ListEditor&) = delete;
    ~ListEditor() = default;

    [[nodiscard]] std::string apply(const ListEdit& edit) && {
        locate(edit);
        std::ranges::stable_sort(splices_, {}, &Splice::begin);
        std::string result;
        std::size_t copied = 0;
        for (const Splice& splice : splices_) {
            if (splice.begin < copied || splice.end > original_.size()) return original_;
            result += original_.substr(copied, splice.begin - copied) + splice.text;
            copied = splice.end;
        }
        return result + original_.substr(copied);
    }

  private:
    static constexpr std::size_t npos = std::string::npos;
    struct Splice {
        std::size_t begin{0};
        std::size_t end{0};
        std::string text;
    };

    void locate(const ListEdit& edit) {
        const Node& root = document_.root;
        // Also finds the spelling "network.peers: ...".
        if (const auto entry = entry_named(root, edit.path)) return set_list(*entry, edit);
        const std::string list = written_value(edit);
        const std::size_t dot = edit.path.find('.');
        if (dot == npos) return add_to_root(edit.path, " " + list);

        const std::string section_name = edit.path.substr(0, dot);
        const std::string name = edit.path.substr(dot + 1);
        const auto section = entry_named(root, section_name);
        if (!section && is_flow_root())
            return add_to_root(section_name, fmt::format(" {{ {}: {} }}", flow_key(name), list));
        if (!section)
            return add_to_root(section_name, fmt::format("{}  {}: {}", newline_, name, list));
        if (const auto entry = entry_named(*section->value, name)) return set_list(*entry, edit);
        add_to_section(*section, name, list);
    }

    void add_to_root(const std::string& name, const std::string& value) {
        const Node& root = document_.root;
        if (is_flow_root()) return add_to_flow_map(root, skip_space(offset(root)), name, value);
        const std::size_t indent = root.kind == Node::Kind::map ? indent_at(offset(root)) : 0;
        std::string lines = name + ":" + value;
        if (const std::size_t inner = lines.find(newline_); inner != npos)
            lines.insert(inner + newline_.size(), indent, ' ');
        lines.insert(0, indent, ' ');
        const std::size_t example = text_.find("\n#" + name + ":");
        if (placement_ == Placement::below_example && example != npos)
            return add_line_below(example + 1, lines);
        const std::size_t end = document_end();
        const bool ends_line = end == 0 || text_[end - 1] == '\n';
        insert(end, (ends_line ? "" : newline_) + lines + newline_);
    }

    void add_to_section(const MapEntry& section, const std::string& name, const std::string& list) {
        const std::size_t colon = after_colon(*section.key);
        const std::size_t start = skip_space(colon);
        if (at(start) == '{') return add_to_flow_map(*section.value, start, name, " " + list);
        const std::string entry = fmt::format("{}: {}", name, list);
        if (const std::string_view word = word_after(colon); !word.empty()) {
            const std::string merge = word.starts_with('*') ? fmt::format("<<: {} , ", word) : "";
            return replace(start, start + word.size(), fmt::format("{{ {}{} }}", merge, entry));
        }
        const bool is_empty = section.value->kind == Node::Kind::null;
        const std::size_t indent = is_empty ? indent_at(colon) + 2 : indent_at(start);
        add_line_below(colon, std::string(indent, ' ') + entry);
    }

    void add_to_flow_map(const Node& map,
                         std::size_t brace,
                         const std::string& name,
                         const std::string& value) {
        insert(brace + 1,
               fmt::format(" {}:{}{}", flow_key(name), value, map.keys.empty() ? " " : ","));
    }

    void set_list(const MapEntry& entry, const ListEdit& edit) {
        const std::size_t colon = after_colon(*entry.key);
        const std::size_t start = skip_space(colon);
        const Node& node = *entry.value;
        if (node.kind == Node::Kind::scalar && at(start) != '*')
            return replace(start, scalar_end(node), written_value(edit));
        if (node.kind == Node::Kind::list && at(start) != '*')
            return set_items(node, start, edit.values);
        const std::string_view word = word_after(colon);
        if (word.empty()) return insert(colon, " " + written_value(edit));
        replace(start, start + word.size(), written_value(edit));
    }

    // Item by item, so that a comment stays with its item.
    void set_items(const Node& list, std::size_t start, const std::vector<std::string>& values) {
        const bool is_flow = at(start) == '[';
        const std::vector<Node>& items = list.items;
        for (std::size_t i = 0; i < items.size(); ++i) {
            if (i >= values.size()) {
                is_flow ? remove_flow_item(items[i]) : remove_block_item(items[i]);
            } else if (items[i].scalar.text != values[i]) {
                replace(skip_space(offset(items[i])), scalar_end(items[i]), list_item(values[i]));
            }
        }
        const std::size_t last = items.empty() ? start + 1 : scalar_end(items.back());
        for (std::size_t i = items.size(); i < values.size(); ++i) {
            if (is_flow) {
                insert(last, (i == 0 ? "" : ", ") + list_item(values[i]));
            } else {
                add_line_below(last,
                               std::string(indent_at(start), ' ') + "- " + list_item(values[i]));
            }
        }
    }

    // With the comma after the item. A comma that remains before the bracket is valid YAML.
    void remove_flow_item(const Node& item) {
        const std::size_t end = scalar_end(item);
        const std::size_t next = skip_space(end);
        replace(offset(item), end, "");
        if (at(next) == ',') replace(next, next + 1, "");
    }

    void remove_block_item(const Node& item) {
        const std::size_t line = document_.line_start(item.line);
        const std::size_t rest =
            std::min(text_.find_first_not_of(" \t", scalar_end(item)), text_.size());
        if (at(rest) == '#') return replace(line + indent_at(line), rest, "");
        replace(line, document_.line_start(item.line + 1), "");
    }

    void add_line_below(std::size_t position, const std::string& line) {
        const std::size_t end = std::min(text_.find_first_of("\r\n", position), text_.size());
        insert(end, newline_ + line);
    }
    void insert(std::size_t position, std::string text) {
        replace(position, position, std::move(text));
    }
    void replace(std::size_t begin, std::size_t end, std::string text) {
        splices_.push_back({begin, end, std::move(text)});
    }

    [[nodiscard]] char at(std::size_t position) const {
        return position < text_.size() ? text_[position] : '\0';
    }
    [[nodiscard]] std::size_t offset(const Node& node) const {
        return std::min(document_.line_start(node.line) + node.column - 1, text_.size());
    }
    [[nodiscard]] std::size_t indent_at(std::size_t position) const {
        const std::size_t line = text_.substr(0, position).rfind('\n') + 1;
        return std::min(text_.find_first_not_of(' ', line), text_.size()) - line;
    }
    // Skips white space, comments, anchors and tags.
    [[nodiscard]] std::size_t skip_space(std::size_t position) const {
        while (true) {
            position = std::min(text_.find_first_not_of(" \t\r\n", position), text_.size());
            const char first = at(position);
            if (first != '#' && first != '&' && first != '!') return position;
            position = text_.find_first_of(first == '#' ? "\n" : " \t\r\n", position);
        }
    }
    [[nodiscard]] std::size_t scalar_end(const Node& node) const {
        const std::size_t start = skip_space(offset(node));
        // No option name, number, host or interface contains a quote.
        if (at(start) == '"' || at(start) == '\'') return text_.find(at(start), start + 1) + 1;
        return start + node.scalar.text.size();
    }
    [[nodiscard]] std::size_t after_colon(const Node& key) const {
        return std::min(text_.find(':', scalar_end(key)), text_.size() - 1) + 1;
    }
    // The alias or the spelled-out null that follows on the same line; else empty.
    [[nodiscard]] std::string_view word_after(std::size_t colon) const {
        const std::size_t start = skip_space(colon);
        if (start > text_.find('\n', colon)) return {};
        if (text_.substr(start).starts_with("{}")) return text_.substr(start, 2);
        return text_.substr(start, text_.find_first_of(" \t\r\n,}", start) - start);
    }
    [[nodiscard]] bool is_flow_root() const {
        return document_.root.kind == Node::Kind::map &&
               at(skip_space(offset(document_.root))) == '{';
    }
    // A file that is JSON stays JSON.
    [[nodiscard]] std::string flow_key(const std::string& name) const {
        const std::vector<Node>& keys = document_.root.keys;
        return !keys.empty() && keys.front().scalar.quoted ? yaml_quoted(name) : name;
    }
    // Before a marker that ends the YAML document.
    [[nodiscard]] std::size_t document_end() const {
        const bool has_content = document_.root.kind == Node::Kind::map;
        const std::size_t start = has_content ? offset(document_.root) : 0;
        const std::size_t marker =
            std::min(text_.find("\n...", start), has_content ? text_.find("\n---", start) : npos);
        return marker == npos ? text_.size() : marker + 1;
    }

    std::string original_;
    Placement placement_;
    Document document_;
    std::string_view text_;  // of the document: the offsets of original_, but no line ends in CR
    std::string newline_{"\n"};
    std::vector<Splice> splices_;
};

tl::unexpected<Error> edit_refused(std::string reason) {
    return fail(Errc::configuration, std::move(reason));
}

Result<Config> config_after(Config config, std::span<const ListEdit> edits) {
    for (const ListEdit& edit : edits) {
        const Option* const option = find_option(edit.path);
        if (option == nullptr || is_list(option->type) == edit.is_single ||
            !list_of(*option).empty())
            return edit_refused(edit.path + " is not a list option");
        const Slot slot = option->slot({&config, nullptr, nullptr});
        if (!edit.is_single) clear(slot);
        for (const std::string& value : edit.values) {
            if (const auto complaint = assign(*option, slot, {value, true}))
                return edit_refused(fmt::format("{}: {}", edit.path, complaint->message));
        }
    }
    return config;
}

std::string first_error_text(const std::vector<Problem>& problems) {
    const Problem& problem = *std::ranges::find(problems, Gravity::error, &Problem::gravity);
    return fmt::format("{}{}{}{}{}",
                       problem.path,
                       problem.path.empty() ? "" : ": ",
                       problem.message,
                       problem.hint.empty() ? "" : "; ",
                       problem.hint);
}

}  // namespace

std::string flow_list(const std::vector<std::string>& values) {
    std::string text;
    for (const std::string& value : values)
        text += (text.empty() ? "" : ", ") + list_item(value);
    return "[" + text + "]";
}

std::string written_value(const ListEdit& edit) {
    if (!edit.is_single) return flow_list(edit.values);
    if (edit.values.empty()) return "none";
    const Option* const option = find_option(edit.path);
    const bool is_flag = option != nullptr && option->type == Type::flag;
    return is_flag ? edit.values.front() : yaml_quoted(edit.values.front());
}

Result<std::string> edit_lists(const std::string& file,
                               const std::string& content,
                               std::span<const ListEdit> edits) {
    const auto before = load_text(file, content);
    if (!before) return edit_refused(first_error_text(before.error()));
    const auto wanted = config_after(before->config, edits);
    if (!wanted) return tl::unexpected(wanted.error());

    std::string reason;
    for (const Placement placement : {Placement::below_example, Placement::at_end}) {
        DecodedText decoded = decode_text(content);
        for (const ListEdit& edit : edits)
            decoded.utf8 = ListEditor(std::move(decoded.utf8), placement).apply(edit);
        std::string edited = encode_text(decoded);
        const auto after = load_text(file, edited);
        if (after && compare(after->config, *wanted).empty()) return edited;
        reason = after ? "the file's YAML layout, such as a shared anchor, prevents a safe edit"
                       : "the result would be invalid: " + first_error_text(after.error());
    }
    return edit_refused(std::move(reason));
}

}  // namespace durability::config
