#include "runtime/process_watch.hpp"

#include "base/unique_fd.hpp"

#include <array>
#include <optional>
#include <tuple>

#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace durability::runtime {
namespace {

// The first version of the argument of PIDFD_GET_INFO, which the headers of older systems lack.
struct PidfdInfo {
    static constexpr std::uint64_t has_control_group = 1U << 2U;
    static constexpr std::uint64_t has_wait_status = 1U << 3U;

    std::uint64_t mask{has_control_group | has_wait_status};
    std::uint64_t control_group{0};
    std::array<std::uint32_t, 11> ids{};
    std::int32_t wait_status{0};
};
static_assert(sizeof(PidfdInfo) == 64);

UniqueFd open_pidfd(std::uint32_t id) {
    return UniqueFd(static_cast<int>(::syscall(SYS_pidfd_open, id, 0)));
}

std::optional<PidfdInfo> info_of(int pidfd) {
    PidfdInfo info;
    if (::ioctl(pidfd, _IOWR(0xFF, 11, PidfdInfo), &info) != 0) return std::nullopt;
    return info;
}

ProcessEnd end_of_wait_status(int status) {
    if (WIFEXITED(status))
        return {ProcessEnd::Kind::exited, static_cast<std::uint8_t>(WEXITSTATUS(status))};
    return {ProcessEnd::Kind::signaled, static_cast<std::uint8_t>(WTERMSIG(status))};
}

}  // namespace

std::uint64_t control_group_of_process(std::uint32_t id) {
    const auto info = info_of(open_pidfd(id).get());
    return info && (info->mask & PidfdInfo::has_control_group) != 0 ? info->control_group : 0;
}

bool ProcessWatch::watch(std::uint32_t id, std::size_t limit) {
    if (descriptors_.contains(id)) return true;
    if (descriptors_.size() >= limit) return false;
    UniqueFd pidfd = open_pidfd(id);
    auto descriptor = std::make_shared<Descriptor>(context_);
    boost::system::error_code error;
    if (pidfd) descriptor->assign(pidfd.get(), error);
    if (!pidfd || error) return false;
    std::ignore = pidfd.release();
    descriptors_.emplace(id, std::move(descriptor));
    await(id, Descriptor::wait_read);
    return true;
}

// A pidfd is readable when its process has ended. It hangs up when the parent has reaped the
// process, and only then has the exit status.
void ProcessWatch::await(std::uint32_t id, Descriptor::wait_type event) {
    const std::weak_ptr watched = descriptors_.at(id);
    descriptors_.at(id)->async_wait(event, [=, this](const boost::system::error_code& error) {
        const std::shared_ptr<Descriptor> descriptor = watched.lock();
        if (error || descriptor == nullptr) return;
        const auto info = info_of(descriptor->native_handle());
        const bool has_status = info && (info->mask & PidfdInfo::has_wait_status) != 0;
        const bool is_final = has_status || !info || event == Descriptor::wait_error;
        if (is_final) {
            descriptors_.erase(id);
        } else {
            await(id, Descriptor::wait_error);
        }
        on_end_(id,
                has_status ? end_of_wait_status(info->wait_status)
                           : ProcessEnd{ProcessEnd::Kind::unknown},
                is_final);
    });
}

}  // namespace durability::runtime
