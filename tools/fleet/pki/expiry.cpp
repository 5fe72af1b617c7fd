#include "fleet/pki/expiry.hpp"

#include "fleet/pki/pem.hpp"

#include "base/calendar.hpp"
#include "base/quoting.hpp"

#include <fmt/format.h>

#include <array>
#include <ctime>

namespace durability::fleet {
namespace {

// Null stands for now.
std::string date_of(const ASN1_TIME* time) {
    std::tm fields{};
    if (ASN1_TIME_to_tm(time, &fields) != 1) return "an unreadable date";
    return format_time(fields, "%F %R UTC");
}

Status check_dates(const Certificate& certificate,
                   const std::string& path,
                   std::string_view renewal) {
    const ASN1_TIME* begin = X509_get0_notBefore(certificate.get());
    const ASN1_TIME* end = X509_get0_notAfter(certificate.get());
    if (X509_cmp_current_time(end) <= 0)
        return fail(Errc::configuration,
                    fmt::format("tls: {} expired on {}, and this computer's clock says {}; {}",
                                path,
                                date_of(end),
                                date_of(nullptr),
                                renewal));
    if (X509_cmp_current_time(begin) >= 0)
        return fail(
            Errc::configuration,
            fmt::format("tls: {} is not valid before {}; set this computer's clock, which says {}",
                        path,
                        date_of(begin),
                        date_of(nullptr)));
    return {};
}

}  // namespace

Status check_chain_dates(const std::string& path, std::string_view renewal) {
    for (const Certificate& certificate : read_certificates(path)) {
        if (auto valid = check_dates(certificate, path, renewal); !valid) return valid;
    }
    return {};
}

Status check_authority_dates(const std::string& path) {
    Status valid;
    for (const Certificate& certificate : read_certificates(path)) {
        valid = check_dates(certificate, path, "renew the authority's certificate");
        if (valid) break;
    }
    return valid;
}

Status check_member_dates(const Settings& settings) {
    if (!settings.tls) return {};
    if (auto valid = check_authority_dates(settings.tls->ca); !valid) return valid;
    return check_chain_dates(
        settings.tls->certificate,
        cited(fleet_command("enroll", settings.policy.name)) + " at the site makes a new bundle");
}

}  // namespace durability::fleet
