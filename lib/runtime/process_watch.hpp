// Reports the ends of other processes, in the order in which they happen. That needs no privilege,
// and Linux 5.3; the exit status needs Linux 6.15. Loop thread.
#pragma once

#include "model/process_end.hpp"
#include "net/asio.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

namespace durability::runtime {

// The id of the control group (version 2) of a process. 0: not known, as before Linux 6.13.
[[nodiscard]] std::uint64_t control_group_of_process(std::uint32_t id);

class ProcessWatch {
  public:
    // See service::DomainService::on_process_ended().
    using OnEnd = std::function<void(std::uint32_t id, ProcessEnd end, bool is_final)>;

    ProcessWatch(boost::asio::io_context& context, OnEnd on_end)
        : context_(context), on_end_(std::move(on_end)) {}

    // False: there is no such process, the kernel refuses, or `limit` processes are watched.
    bool watch(std::uint32_t id, std::size_t limit);
    // No further end is reported.
    void stop() { descriptors_.clear(); }

  private:
    using Descriptor = boost::asio::posix::stream_descriptor;

    void await(std::uint32_t id, Descriptor::wait_type event);

    boost::asio::io_context& context_;
    OnEnd on_end_;
    // By process id. A handler that is queued already checks that its descriptor still exists.
    std::map<std::uint32_t, std::shared_ptr<Descriptor>> descriptors_;
};

}  // namespace durability::runtime
