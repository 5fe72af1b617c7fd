#include "durabilityctl/bag/recording.hpp"

#include "durabilityctl/formats/output.hpp"

#include "base/text.hpp"

#include <fmt/format.h>

#include <climits>

namespace durability::ctl {

tl::unexpected<Error> in_file(const std::string& path, Error error) {
    error.detail = fmt::format("{}: {}", printable(path, PATH_MAX), error.detail);
    return tl::unexpected(std::move(error));
}

Status check_not_before(WallTime at, WallTime first) {
    if (at >= first) return {};
    return fail(Errc::not_found,
                fmt::format("nothing was recorded by {}; the earliest state is that of {}",
                            local_time(at.time_since_epoch().count()),
                            local_time(first.time_since_epoch().count())));
}

}  // namespace durability::ctl
