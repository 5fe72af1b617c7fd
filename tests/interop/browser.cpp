#include "browser.hpp"

#include "support/wait_until.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <tuple>

#include <unistd.h>

namespace durability::interop {
namespace {

// Chromium ends each message with a zero byte, on descriptors 3 and 4, and exits when 3 is closed.
test::Launch chromium_on_lines(const std::string& profile) {
    return {
        "sh",
        {"-c",
         R"(stdbuf -o0 tr '\n' '\0' | chromium "$@" 3<&0 4>&1 >/dev/null 2>&1 | stdbuf -o0 tr '\0' '\n')",
         "sh",
         "--headless=new",
         ::geteuid() == 0 ? "--no-sandbox" : "--no-first-run",
         "--remote-debugging-pipe",
         "--disable-gpu",
         "--disable-quic",
         "--disable-dev-shm-usage",
         "--disable-background-networking",
         "--disable-component-update",
         "--disable-sync",
         "--no-first-run",
         "--hide-scrollbars",
         "--user-data-dir=" + profile,
         "about:blank"},
        {"HOME=" + profile}};
}

}  // namespace

bool Browser::is_installed() {
    test::Process lookup({"sh", {"-c", "command -v chromium"}, {}});
    return lookup.wait(test::patience).value_or(test::Ended{}).status == 0;
}

Browser::Browser() : process_(chromium_on_lines(profile_.path())) {}

Browser::~Browser() {
    process_.close_stdin();
    process_.wait(test::patience);
}

int Browser::send(nlohmann::json request) {
    request["id"] = ++last_id_;
    process_.write_line(request.dump());
    return last_id_;
}

nlohmann::json Browser::call(nlohmann::json request) {
    const std::size_t from = process_.line_count();
    const std::string start = fmt::format(R"({{"id":{},)", send(std::move(request)));
    const auto line = process_.wait_line(start, test::patience, from);
    if (!line) throw std::runtime_error("chromium does not answer");
    return nlohmann::json::parse(*line).value("result", nlohmann::json::object());
}

Browser::Page::Page(Browser& browser, const std::string& address, int width, int height)
    : browser_(browser) {
    target_ = browser_
                  .call({{"method", "Target.createTarget"},
                         {"params", {{"url", "about:blank"}, {"newWindow", true}}}})
                  .at("targetId");
    session_ = browser_
                   .call({{"method", "Target.attachToTarget"},
                          {"params", {{"targetId", target_}, {"flatten", true}}}})
                   .at("sessionId");
    call("Emulation.setFocusEmulationEnabled", {{"enabled", true}});
    resize(width, height);
    call("Page.navigate", {{"url", address}});
}

Browser::Page::~Page() {
    browser_.send({{"method", "Target.closeTarget"}, {"params", {{"targetId", target_}}}});
}

nlohmann::json Browser::Page::call(const std::string& method, const nlohmann::json& parameters) {
    return browser_.call({{"sessionId", session_}, {"method", method}, {"params", parameters}});
}

std::string Browser::Page::evaluate(const std::string& expression) {
    const nlohmann::json reply =
        call("Runtime.evaluate", {{"expression", fmt::format("String({})", expression)}});
    return reply.value("/result/value"_json_pointer, "");
}

std::string Browser::Page::evaluate_until(const std::string& expression,
                                          const std::string& expected) {
    std::string value;
    std::ignore = test::wait_until(
        [&] { return (value = evaluate(expression)).find(expected) != std::string::npos; },
        test::patience);
    return value;
}

void Browser::Page::type_into(const std::string& selector, const std::string& text) {
    evaluate_until(fmt::format("document.querySelector('{}').select()", selector), "undefined");
    evaluate(fmt::format("document.querySelector('{}').focus()", selector));
    call("Input.insertText", {{"text", text}});
}

void Browser::Page::resize(int width, int height) {
    call("Emulation.setDeviceMetricsOverride",
         {{"width", width}, {"height", height}, {"deviceScaleFactor", 1}, {"mobile", false}});
}

}  // namespace durability::interop
