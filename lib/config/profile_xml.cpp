#include "config/profile_xml.hpp"

#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "base/xml.hpp"
#include "config/problem.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace durability::config {
namespace {

constexpr std::size_t largest_profile = 1U << 20U;

// Rewrites a profile as well-formed XML with the same line numbers, inside one more element.
class XmlCleaner {
  public:
    XmlCleaner(std::string_view& text, XmlDialect dialect) : rest_(text), dialect_(dialect) {}

    std::string clean() && {
        const bool is_inline = dialect_ == XmlDialect::cyclone_inline;
        while (!rest_.empty()) {
            xml_ += escaped(take(rest_.find('<')));
            if (rest_.empty() || take_other_markup()) continue;
            copy_tag();
            if (is_inline && open_.empty()) break;
        }
        while (is_inline && !open_.empty())
            close_element();
        if (!is_utf8(xml_))
            std::ranges::replace_if(
                xml_, [](char c) { return static_cast<unsigned char>(c) >= 0x80U; }, '?');
        return "<profile>" + xml_ + "</profile>";
    }

  private:
    using Quotes = std::pair<std::string_view, std::string_view>;
    static constexpr std::array<Quotes, 4> quotes{
        {{"\"", "\""}, {"'", "'"}, {"\u201c", "\u201d"}, {"\u2018", "\u2019"}}};

    std::string_view take(std::size_t size) {
        const std::string_view taken = rest_.substr(0, size);
        rest_.remove_prefix(taken.size());
        return taken;
    }
    std::string_view take_through(std::string_view ending) {
        return take(std::min(rest_.find(ending), rest_.size()) + ending.size());
    }

    static std::string escaped(std::string_view text) {
        constexpr std::array<std::string_view, 6> references{
            "&#", "&lt;", "&gt;", "&amp;", "&apos;", "&quot;"};
        std::string result;
        for (; !text.empty(); text.remove_prefix(1)) {
            const char c = text.front();
            const auto is_here = [&](std::string_view one) { return text.starts_with(one); };
            if (c == '<' || c == '"' || (c == '&' && std::ranges::none_of(references, is_here)))
                result += fmt::format("&#{};", int{c});
            else if (static_cast<unsigned char>(c) >= 0x20U || c == '\n' || c == '\r' || c == '\t')
                result += c;
        }
        return result;
    }

    // Copies CDATA. Of a comment or a declaration only the line ends remain.
    bool take_other_markup() {
        if (rest_.starts_with("<![CDATA[")) {
            xml_ += take_through("]]>");
            return true;
        }
        if (!rest_.starts_with("<!") && !rest_.starts_with("<?")) return false;
        const std::string_view markup = take_through(rest_.starts_with("<!--") ? "-->" : ">");
        xml_.append(static_cast<std::size_t>(std::ranges::count(markup, '\n')), '\n');
        return true;
    }

    std::string take_tag() {
        const auto* const known = dialect_ == XmlDialect::fastdds ? &quotes[2] : quotes.end();
        std::string tag;
        while (!rest_.empty() && !tag.ends_with('>')) {
            const auto* const quote = std::find_if(quotes.begin(), known, [&](const Quotes& one) {
                return rest_.starts_with(one.first);
            });
            if (quote == known) {
                tag += take(1);
                continue;
            }
            take(quote->first.size());
            tag += fmt::format("\"{}\" ", escaped(take(rest_.find(quote->second))));
            take(quote->second.size());
        }
        return tag;
    }

    void copy_tag() {
        const std::string tag = take_tag();
        const bool is_inline = dialect_ == XmlDialect::cyclone_inline;
        if (is_inline && tag.starts_with("</") && !open_.empty()) return close_element();
        xml_ += tag;
        if (is_inline && !tag.starts_with("</") && !tag.ends_with("/>"))
            open_.push_back(tag.substr(1, tag.find_first_of(" \t\r\n>") - 1));
    }

    void close_element() {
        xml_ += fmt::format("</{}>", open_.back());
        open_.pop_back();
    }

    std::string_view& rest_;
    XmlDialect dialect_;
    std::string xml_;
    std::vector<std::string> open_;  // the names of the open elements; only for inline XML
};

ProfileElement profile_element(const XmlElement& xml, const std::string& origin, bool is_file) {
    ProfileElement element{
        xml.name, xml.text, is_file ? fmt::format("{}:{}", origin, xml.line) : origin, {}};
    for (const auto& [name, value] : xml.attributes) {
        if (!name.starts_with("xmlns") && !name.starts_with("xsi:"))
            element.children.push_back({name, std::string(trimmed(value)), element.place, {}});
    }
    for (const XmlElement& child : xml.children)
        element.children.push_back(profile_element(child, origin, is_file));
    return element;
}

Result<ProfileElement> take_profile_xml(std::string_view& text,
                                        XmlDialect dialect,
                                        const std::string& origin) {
    const std::string xml = XmlCleaner(text, dialect).clean();
    const auto root = parse_xml(Buffer(xml.begin(), xml.end()));
    if (!root && has_curly_quote(xml))
        return fail(Errc::invalid_argument,
                    fmt::format("{}; replace the curly quotes", root.error().text()));
    if (!root) return tl::unexpected(root.error());
    ProfileElement element = profile_element(*root, origin, dialect != XmlDialect::cyclone_inline);
    element.name.clear();
    return element;
}

}  // namespace

Result<ProfileElement> read_profile_xml(const std::string& path, XmlDialect dialect) {
    const auto content = read_regular(path, largest_profile + 1);
    if (!content) return tl::unexpected(content.error());
    std::string_view text = *content;
    Result<ProfileElement> root = fail(Errc::invalid_argument, "more than 1 MiB of text");
    if (text.substr(0, 4).find('\0') != std::string_view::npos)
        root =
            fail(Errc::invalid_argument, "UTF-16, which the nodes cannot read; save it as UTF-8");
    else if (text.size() <= largest_profile)
        root = take_profile_xml(text, dialect, printable(path, 4'096));
    if (root) return root;
    return fail(Errc::invalid_argument, fmt::format("{} ({})", root.error().text(), path));
}

Result<ProfileElement> take_inline_xml(std::string_view& text, const std::string& variable) {
    return take_profile_xml(text, XmlDialect::cyclone_inline, variable);
}

ProfileElements elements_at(const ProfileElement& root, std::string_view path) {
    if (path.empty()) return {&root};
    const std::string_view name = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(name.size() + 1, path.size()));
    ProfileElements found;
    for (const ProfileElement& child : root.children) {
        if (child.name == name)
            std::ranges::copy(elements_at(child, path), std::back_inserter(found));
    }
    return found;
}

const ProfileElement* element_at(const ProfileElement& root, std::string_view path) {
    const ProfileElement* last = nullptr;
    for (const ProfileElement* element : elements_at(root, path)) {
        if (!element->text.empty() || !element->children.empty()) last = element;
    }
    return last;
}

ProfileElements elements_named(const ProfileElement& root, std::string_view name) {
    if (root.name == name) return {&root};
    ProfileElements found;
    for (const ProfileElement& child : root.children)
        std::ranges::copy(elements_named(child, name), std::back_inserter(found));
    return found;
}

}  // namespace durability::config
