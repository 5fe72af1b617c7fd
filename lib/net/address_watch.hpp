// Notice that addresses or interfaces of this machine changed. Loop thread.
#pragma once

#include "durability/error.hpp"
#include "net/asio.hpp"

#include <functional>
#include <memory>

namespace durability::net {

class AddressWatch {
  public:
    // `changing` is called on the loop as soon as something has changed. `changed` follows some
    // time later, once for what comes in quick succession; what is there now is read with
    // system_interfaces(). Both are also called now and then without a change that matters.
    // Errors: io.
    static Result<std::unique_ptr<AddressWatch>> open(boost::asio::io_context& context,
                                                      std::function<void()> changing,
                                                      std::function<void()> changed,
                                                      bool with_ipv6 = false);
    AddressWatch(const AddressWatch&) = delete;
    AddressWatch& operator=(const AddressWatch&) = delete;
    ~AddressWatch();

    // `changed` is called once more in a moment.
    void look_again();
    // Nothing is called any more.
    void close();

  private:
    AddressWatch(boost::asio::io_context& context,
                 int fd,
                 std::function<void()> changing,
                 std::function<void()> changed);
    void arm();
    void drain();

    boost::asio::posix::stream_descriptor descriptor_;
    boost::asio::steady_timer timer_;
    std::function<void()> changing_;
    std::function<void()> changed_;
    // Handlers outlive this object by one turn; they look here first.
    std::shared_ptr<bool> alive_{std::make_shared<bool>(true)};
    bool due_{false};
};

}  // namespace durability::net
