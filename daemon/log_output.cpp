#include "daemon/log_output.hpp"

#include <cerrno>
#include <string_view>
#include <utility>

#include <poll.h>
#include <sys/uio.h>
#include <unistd.h>

#define SD_JOURNAL_SUPPRESS_LOCATION  // the location would be this file for every event
#include <systemd/sd-journal.h>

namespace durability::daemon {
namespace {

bool write_all_to_stderr(std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
        if (written > 0) {
            text.remove_prefix(static_cast<std::size_t>(written));
        } else if (written < 0 && errno == EAGAIN) {
            // The parent process made the stream non-blocking.
            pollfd stream{STDERR_FILENO, POLLOUT, 0};
            ::poll(&stream, 1, -1);
        } else if (written == 0 || errno != EINTR) {
            return false;
        }
    }
    return true;
}

}  // namespace

OutputThread::Write stderr_write(std::string text) {
    const std::size_t bytes = text.size();
    return {[text = std::move(text)] { return write_all_to_stderr(text); }, bytes};
}

OutputThread::Write journal_write(std::vector<std::string> fields) {
    std::size_t bytes = 0;
    for (const std::string& field : fields)
        bytes += sizeof(std::string) + field.size();
    return {[fields = std::move(fields)]() mutable {
                std::vector<iovec> parts;
                parts.reserve(fields.size());
                for (std::string& field : fields)
                    parts.push_back({field.data(), field.size()});
                return ::sd_journal_sendv(parts.data(), static_cast<int>(parts.size())) >= 0;
            },
            bytes};
}

}  // namespace durability::daemon
