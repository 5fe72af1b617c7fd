#include "security/authentication/own_validity.hpp"

#include "security/crypto/validity.hpp"

#include <fmt/format.h>

#include <utility>

namespace durability::security {
namespace {

constexpr Duration validity_interval = std::chrono::seconds{2};
constexpr Duration warning_interval = std::chrono::days{1};

}  // namespace

OwnValidity::Check OwnValidity::check(const Credentials& credentials, Now now, Notices& notices) {
    if (now.mono < due_) return Check::not_due;
    const bool is_first =
        std::exchange(due_, after(now.mono, validity_interval)) == MonoTime::min();
    const bool was_refused = refusal_.has_value() && !is_first;
    const bool is_established = was_valid_ && now.wall <= credentials.own().not_after();
    refusal_ = is_established ? std::nullopt : credentials.invalid_at(now.wall);
    if (refusal_) {
        if (!was_refused) notices.push_back({Notice::Kind::unavailable, *refusal_});
        return Check::done;
    }
    if (was_refused) notices.push_back({Notice::Kind::available});
    warn_of_expiry(credentials.own(), now, notices);
    warn_of_revocations(credentials, now, notices);
    return std::exchange(was_valid_, true) ? Check::done : Check::valid_for_the_first_time;
}

void OwnValidity::warn_of_expiry(const Identity& own, Now now, Notices& notices) {
    if (now.mono < next_warning_ || now.wall < own.not_after() - warning_period) return;
    next_warning_ = after(now.mono, warning_interval);
    notices.push_back({Notice::Kind::expiring,
                       {fmt::format("the certificate or grant of {} expires on {}",
                                    own.subject(),
                                    utc_text(own.not_after())),
                        std::string(cure_renew_enclave)}});
}

void OwnValidity::warn_of_revocations(const Credentials& credentials, Now now, Notices& notices) {
    outdated_revocations_ = credentials.outdated_revocations(now.wall);
    if (!outdated_revocations_ || now.mono < next_revocation_warning_) return;
    next_revocation_warning_ = after(now.mono, warning_interval);
    notices.push_back({Notice::Kind::expiring, *outdated_revocations_, {}, "crl.pem"});
}

}  // namespace durability::security
