#include "base/xml.hpp"

#include "base/strings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <memory>

#include <expat.h>

namespace durability {
namespace {

constexpr std::string_view xml_space = " \t\r\n";

class XmlTreeBuilder {
  public:
    Result<XmlElement> build(std::string_view text) {
        if (!parser_ || text.size() > INT_MAX)
            return fail(Errc::invalid_argument, "the document is too large");
        // XML allows nothing before its declaration, but both vendors accept blank lines there.
        const auto blank = text.substr(0, text.find_first_not_of(xml_space));
        skipped_lines_ = static_cast<std::uint64_t>(std::ranges::count(blank, '\n'));
        text.remove_prefix(blank.size());

        XML_SetUserData(parser_.get(), this);
        XML_SetElementHandler(parser_.get(), on_start, on_end);
        XML_SetCharacterDataHandler(parser_.get(), on_text);
        XML_SetStartDoctypeDeclHandler(parser_.get(), on_doctype);
        const auto status =
            XML_Parse(parser_.get(), text.data(), static_cast<int>(text.size()), XML_TRUE);
        if (status == XML_STATUS_OK) return std::move(root_);
        if (refusal_.empty()) refusal_ = XML_ErrorString(XML_GetErrorCode(parser_.get()));
        return fail(Errc::invalid_argument, fmt::format("line {}: {}", line(), refusal_));
    }

  private:
    static constexpr std::size_t max_depth = 16;  // a Fast DDS profile needs 13

    static void on_start(void* data, const XML_Char* name, const XML_Char** attributes) {
        auto& self = *static_cast<XmlTreeBuilder*>(data);
        if (self.open_.size() == max_depth) return self.refuse("elements are nested too deeply");
        self.open_.push_back({name, {}, self.line(), {}});
        for (; *attributes != nullptr; attributes += 2)
            self.open_.back().attributes.emplace_back(attributes[0], attributes[1]);
    }
    static void on_end(void* data, const XML_Char* /*name*/) {
        auto& self = *static_cast<XmlTreeBuilder*>(data);
        if (!self.refusal_.empty()) return;
        XmlElement element = std::move(self.open_.back());
        self.open_.pop_back();
        element.text = std::string(trimmed(element.text));
        if (self.open_.empty())
            self.root_ = std::move(element);
        else
            self.open_.back().children.push_back(std::move(element));
    }
    static void on_text(void* data, const XML_Char* text, int size) {
        auto& self = *static_cast<XmlTreeBuilder*>(data);
        if (!self.open_.empty()) self.open_.back().text.append(text, text + size);
    }
    static void on_doctype(void* data,
                           const XML_Char* /*name*/,
                           const XML_Char* /*system_id*/,
                           const XML_Char* /*public_id*/,
                           int /*has_subset*/) {
        static_cast<XmlTreeBuilder*>(data)->refuse("a DOCTYPE is not allowed");
    }

    void refuse(std::string_view why) {
        refusal_ = why;
        XML_StopParser(parser_.get(), XML_FALSE);
    }
    [[nodiscard]] std::uint64_t line() const {
#if XML_MAJOR_VERSION > 2 || XML_MINOR_VERSION >= 9
        return skipped_lines_ + XML_GetCurrentLineNumber64(parser_.get());
#else
        return skipped_lines_ + XML_GetCurrentLineNumber(parser_.get());
#endif
    }

    std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate(nullptr),
                                                                    XML_ParserFree};
    std::vector<XmlElement> open_;
    XmlElement root_;
    std::string refusal_;
    std::uint64_t skipped_lines_{0};
};

}  // namespace

Result<XmlElement> parse_xml(ByteView xml) {
    std::string text(xml.begin(), xml.end());
    while (text.ends_with('\0'))
        text.pop_back();
    return XmlTreeBuilder().build(text);
}

}  // namespace durability
