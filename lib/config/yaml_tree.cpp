#include "config/yaml_tree.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <deque>
#include <map>
#include <sstream>

namespace durability::config {
namespace {

// Limits of one file, with its aliases expanded.
constexpr std::size_t most_nodes = 50'000;
constexpr std::size_t most_scalar_bytes = 8U << 20U;
constexpr unsigned deepest = 16;

Node node_at(const YAML::Mark& mark) {
    Node node;
    node.line = static_cast<unsigned>(std::max(mark.line, 0)) + 1;
    node.column = static_cast<unsigned>(std::max(mark.column, 0)) + 1;
    return node;
}

// Whether the quotation that begins at `offset` ends before the text does. The library takes an
// open one for a string that reaches to the end of the file.
bool quotation_ends(std::string_view text, std::size_t offset) {
    const char quote = text[offset];
    for (std::size_t i = offset + 1; i < text.size(); ++i) {
        if (quote == '"' && text[i] == '\\') {
            ++i;
        } else if (text[i] == quote) {
            const bool doubled = quote == '\'' && i + 1 < text.size() && text[i + 1] == quote;
            if (!doubled) return true;
            ++i;
        }
    }
    return false;
}

// What usually stands behind a message of the YAML library.
std::string syntax_hint(std::string_view message, const Document& document, unsigned number) {
    const std::string line = document.line(number);
    if (line.starts_with("```")) return "remove the Markdown code fence";
    if (message.find("EOF") != std::string_view::npos)
        return "is a quotation or a bracket not closed?";
    const auto first = line.find_first_not_of(' ');
    if (first != std::string_view::npos && line[first] == '\t')
        return "indent with spaces, not with tabs";
    if (line.find(": *") != std::string_view::npos || line.find("- *") != std::string_view::npos) {
        return "a pattern that begins with '*' needs quotes";
    }
    if (has_curly_quote(line)) return std::string(curly_quote_hint);
    // After a colon, a no-break space makes the parser fail only at the next key.
    for (unsigned at = number; at > 0; --at) {
        const std::string earlier = document.line(at);
        if (earlier.find("\u00a0") < earlier.find('#'))
            return fmt::format("replace the no-break space in line {} with a space", at);
    }
    return {};
}

// yaml-cpp may queue every token of a flow collection before it reports the first node, at about
// 200 bytes a token. So the tokens are estimated from the punctuation first.
bool has_too_many_tokens(std::string_view text) {
    std::size_t weight = 0;
    bool at_line_start = true;
    bool in_comment = false;
    for (const char c : text) {
        // A line that looks like a comment may be the end of a quoted scalar.
        in_comment =
            (at_line_start && c == '#') || (in_comment && c != '\n' && c != '"' && c != '\'');
        at_line_start = c == '\n' || (at_line_start && c == ' ');
        if (in_comment) continue;
        if (c == '[' || c == '{' || c == ',') weight += 3;
        if (std::string_view("\"'&*!?:").find(c) != std::string_view::npos) ++weight;
    }
    return weight > 7 * most_nodes;
}

// A node as written. An alias is a second pointer to the same node, so cycles are possible.
struct RawNode {
    YAML::Mark mark;
    Node::Kind kind{};
    std::string tag;
    std::string text;
    std::vector<const RawNode*> children{};  // of a map: key, value, key, value
    bool is_aliased{false};
};

// Collects one document. Unlike YAML::Load(), it stops the parser at a limit, by an exception.
class RawDocument final : public YAML::EventHandler {
  public:
    [[nodiscard]] const RawNode& root() const { return nodes_.front(); }
    [[nodiscard]] bool empty() const { return nodes_.empty() || root().kind == Node::Kind::null; }
    [[nodiscard]] YAML::Mark start() const { return start_; }

    void OnDocumentStart(const YAML::Mark& mark) override { start_ = mark; }
    void OnDocumentEnd() override {}
    void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        add({mark, Node::Kind::null, {}, {}}, anchor);
    }
    void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        const auto found = anchors_.find(anchor);
        if (found == anchors_.end()) throw YAML::ParserException(mark, "unknown anchor");
        found->second->is_aliased = true;
        attach(*found->second, mark);
    }
    void OnScalar(const YAML::Mark& mark,
                  const std::string& tag,
                  YAML::anchor_t anchor,
                  const std::string& text) override {
        add({mark, Node::Kind::scalar, tag, text}, anchor);
    }
    void OnSequenceStart(const YAML::Mark& mark,
                         const std::string& tag,
                         YAML::anchor_t anchor,
                         YAML::EmitterStyle::value) override {
        open_.push_back(add({mark, Node::Kind::list, tag, {}}, anchor));
    }
    void OnSequenceEnd() override { open_.pop_back(); }
    void OnMapStart(const YAML::Mark& mark,
                    const std::string& tag,
                    YAML::anchor_t anchor,
                    YAML::EmitterStyle::value) override {
        open_.push_back(add({mark, Node::Kind::map, tag, {}}, anchor));
    }
    void OnMapEnd() override { open_.pop_back(); }

  private:
    RawNode* add(RawNode raw, YAML::anchor_t anchor) {
        // A %TAG directive can give every node a long tag.
        raw.tag = raw.tag.substr(0, 32);
        RawNode& node = nodes_.emplace_back(std::move(raw));
        if (anchor != YAML::NullAnchor) anchors_[anchor] = &node;
        attach(node, node.mark);
        return &node;
    }
    void attach(const RawNode& node, const YAML::Mark& mark) {
        if (open_.size() > deepest) throw YAML::ParserException(mark, "nested too deeply");
        if (++count_ > most_nodes) throw YAML::ParserException(mark, "too many values");
        if (!open_.empty()) open_.back()->children.push_back(&node);
    }

    YAML::Mark start_;
    std::deque<RawNode> nodes_;
    std::vector<RawNode*> open_;
    std::map<YAML::anchor_t, RawNode*> anchors_;
    std::size_t count_{0};
};

// Expands a RawDocument, and reports what yaml-cpp should not have accepted.
class Converter {
  public:
    Converter(const Document& document, std::vector<Problem>& problems)
        : document_(document), problems_(problems) {}

    Node convert(const RawNode& source, unsigned depth) {
        bytes_ += source.text.size();
        if (depth > deepest) throw YAML::ParserException(source.mark, "nested too deeply");
        if (++nodes_ > most_nodes || bytes_ > most_scalar_bytes)
            throw YAML::ParserException(source.mark, "too many values");
        Node node = node_at(source.mark);
        node.kind = source.kind;
        node.is_aliased = source.is_aliased;
        check_tag(source.tag, node);
        if (node.kind == Node::Kind::scalar) scalar(source, node);
        if (node.kind == Node::Kind::list) {
            node.items.reserve(source.children.size());
            for (const RawNode* item : source.children)
                node.items.push_back(convert(*item, depth + 1));
        }
        if (node.kind == Node::Kind::map) map(source, node, depth);
        return node;
    }

  private:
    using Lines = std::map<std::string, unsigned>;  // by key

    void scalar(const RawNode& source, Node& node) {
        node.scalar = Scalar{source.text, source.tag == "!"};
        const std::size_t offset = document_.line_start(node.line) + node.column - 1;
        if (!node.scalar.quoted || offset >= document_.text.size()) return;
        const char first = document_.text[offset];
        if ((first == '"' || first == '\'') && !quotation_ends(document_.text, offset)) {
            report(node, "the quotation that begins here does not end");
        }
    }

    void map(const RawNode& source, Node& node, unsigned depth) {
        Lines seen;
        std::vector<Node> merged;
        for (std::size_t i = 0; i + 1 < source.children.size(); i += 2) {
            Node key = convert(*source.children[i], depth + 1);
            if (key.kind != Node::Kind::scalar) {
                report(key, "the name of an option must be a word");
                continue;
            }
            key.scalar.text = lower_case(key.scalar.text);
            const auto [first, fresh] = seen.emplace(key.scalar.text, key.line);
            if (!fresh) {
                report(key,
                       fmt::format("the option is given twice; the first is in line {}",
                                   first->second),
                       {},
                       printable(key.scalar.text, 60));
                continue;
            }
            Node value = convert(*source.children[i + 1], depth + 1);
            if (key.scalar.text != "<<") {
                node.keys.push_back(std::move(key));
                node.items.push_back(std::move(value));
            } else if (value.kind == Node::Kind::list) {
                merged = std::move(value.items);
            } else {
                merged.push_back(std::move(value));
            }
        }
        for (Node& other : merged)
            merge(other, node, seen);
    }

    // The map's own keys win, then those of the map that was merged first.
    void merge(Node& from, Node& into, Lines& seen) {
        if (from.kind != Node::Kind::map)
            return report(from, "a merge key (<<) takes a group of options, or a list of groups");
        for (std::size_t i = 0; i < from.keys.size(); ++i) {
            if (!seen.emplace(from.keys[i].scalar.text, from.keys[i].line).second) continue;
            into.keys.push_back(std::move(from.keys[i]));
            into.items.push_back(std::move(from.items[i]));
        }
    }

    // "?" and "!" say plain and quoted; the standard ones change nothing for us.
    void check_tag(const std::string& tag, const Node& node) {
        const bool known =
            tag.empty() || tag == "?" || tag == "!" || tag.starts_with("tag:yaml.org,2002:");
        if (!known) report(node, "YAML tags are not read", "remove the word that begins with '!'");
    }

    void report(const Node& node,
                std::string message,
                std::string hint = {},
                std::string path = {}) {
        add_problem(problems_,
                    document_.problem(node, std::move(path), std::move(message), std::move(hint)));
    }

    const Document& document_;
    std::vector<Problem>& problems_;
    std::size_t nodes_{0};
    std::size_t bytes_{0};
};

// Refuses what follows the first document. yaml-cpp takes a comma outside brackets for an empty
// document and never moves past it.
void check_rest(YAML::Parser& parser,
                YAML::Mark before,
                const Document& document,
                std::vector<Problem>& problems) {
    for (;;) {
        RawDocument next;
        if (!parser.HandleNextDocument(next)) return;
        const bool stuck = next.start().pos == before.pos;
        before = next.start();
        if (next.empty() && !stuck) continue;
        const Node node = node_at(before);
        return add_problem(problems,
                           stuck ? document.problem(node, {}, "invalid YAML syntax")
                                 : document.problem(node,
                                                    {},
                                                    "more than one YAML document in the file",
                                                    "remove the line '---'"));
    }
}

}  // namespace

void parse_yaml(Document& document, std::vector<Problem>& problems) {
    if (has_too_many_tokens(document.text))
        return add_problem(problems, document.problem({}, {}, "too many values"));
    try {
        std::istringstream in(document.text);
        YAML::Parser parser(in);
        RawDocument first;
        if (!parser.HandleNextDocument(first)) return;
        if (!first.empty()) document.root = Converter(document, problems).convert(first.root(), 0);
        check_rest(parser, first.start(), document, problems);
    } catch (const YAML::Exception& error) {
        const Node node = error.mark.is_null() ? Node{} : node_at(error.mark);
        const bool at_limit = error.msg == "too many values" || error.msg == "nested too deeply";
        add_problem(
            problems,
            document.problem(
                node, {}, error.msg, at_limit ? "" : syntax_hint(error.msg, document, node.line)));
    }
}

}  // namespace durability::config
