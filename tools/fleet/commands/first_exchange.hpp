// What `join` waits for after it has started the link, and what it then says.
#pragma once

#include "fleet/commands/command.hpp"
#include "fleet/commands/stream_view.hpp"
#include "fleet/local/state_directory.hpp"

namespace durability::fleet {

class FirstExchange {
  public:
    // Both outlive this.
    FirstExchange(const Arguments& arguments, const Settings& settings);

    // Precedes the start of the link: notes what the server and the ledger have.
    // Errors: those of the connection and of the stream.
    Status begin();
    // Waits for the link, at most as long as its transfers should take, and prints the outcome.
    Status await();

  private:
    Status look();
    [[nodiscard]] bool has_link_started() const;
    [[nodiscard]] bool has_problem(const std::string& topic) const;
    [[nodiscard]] bool is_received(const Entry& entry) const;
    // The topics that the link has yet to restore or receive, and has no problem with.
    [[nodiscard]] std::vector<std::string> pending() const;
    void print_restored() const;
    void print_differences() const;

    const Arguments& arguments_;
    const Settings& settings_;
    JetStream stream_;
    StateDirectory directory_;
    // As of begin(). A head is empty if the server had none.
    Head backup_;
    std::vector<Entry> from_site_;
    Ledger former_;
    // As of look().
    Head head_;
    Ledger ledger_;
};

}  // namespace durability::fleet
