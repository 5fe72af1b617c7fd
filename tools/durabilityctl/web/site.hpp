// What `durabilityctl web` answers to a request: the page, or what the page asks for. Knows no
// socket and no clock.
#pragma once

#include "durabilityctl/web/view.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <variant>

namespace durability::ctl {

struct WebRequest {
    std::string method;
    std::string target;
    std::string host;
};

struct WebAnswer {
    unsigned status{200};
    std::string_view type{"text/plain; charset=utf-8"};
    std::string body;
};

class Site {
  public:
    // An answer that takes long, to be made on another thread.
    using Later = std::function<WebAnswer()>;

    // `is_local`: reached from this machine only. A page of others, whose name was made to mean
    // this machine (DNS rebinding), is then known by the host that it names, and gets nothing.
    // `shows_protected`: see MessagesQuery. `socket` is the daemon's. All is below `secret_path`.
    explicit Site(bool is_local,
                  bool shows_protected = false,
                  std::string socket = {},
                  std::string secret_path = {})
        : is_local_(is_local),
          shows_protected_(shows_protected),
          socket_(std::move(socket)),
          secret_path_(std::move(secret_path)) {}

    [[nodiscard]] const std::string& secret_path() const { return secret_path_; }

    // What the daemon said, the overview of that, and its latest events.
    void learn(const Result<control::StatusReply>& status,
               Overview overview,
               std::vector<control::EventText> events,
               WallTime now);

    [[nodiscard]] std::variant<WebAnswer, Later> answer(const WebRequest& request,
                                                        WallTime now) const;

  private:
    bool is_local_;
    bool shows_protected_;
    std::string socket_;
    std::string secret_path_;
    Seen seen_;
};

}  // namespace durability::ctl
