// A headless Chromium, driven through the DevTools protocol on a pipe. Failures throw.
#pragma once

#include "support/process.hpp"
#include "support/scratch_folder.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace durability::interop {

class Browser {
  public:
    // One window, which stays open and in front.
    class Page {
      public:
        Page(Browser& browser, const std::string& address, int width = 1'200, int height = 900);
        Page(const Page&) = delete;
        Page& operator=(const Page&) = delete;
        ~Page();

        nlohmann::json call(const std::string& method, const nlohmann::json& parameters);
        // The value of a JavaScript expression as text; empty if that throws.
        std::string evaluate(const std::string& expression);
        // The same once it contains `expected`, or when patience ends.
        std::string evaluate_until(const std::string& expression, const std::string& expected);
        std::string text_with(const std::string& expected) {
            return evaluate_until("document.body.innerText", expected);
        }
        void type_into(const std::string& selector, const std::string& text);
        void resize(int width, int height);

      private:
        Browser& browser_;
        std::string target_;
        std::string session_;
    };

    [[nodiscard]] static bool is_installed();
    Browser();
    Browser(const Browser&) = delete;
    Browser& operator=(const Browser&) = delete;
    ~Browser();

  private:
    int send(nlohmann::json request);
    nlohmann::json call(nlohmann::json request);

    test::ScratchFolder profile_;
    test::Process process_;
    int last_id_{0};
};

}  // namespace durability::interop
