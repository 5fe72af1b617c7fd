// The <subject_name> of a grant, compared with the subject of a certificate.
#pragma once

#include "security/crypto/certificate.hpp"

#include <string_view>
#include <vector>

namespace durability::security {

// Whether `written` has exactly the attributes of `subject`, in any order. It may be in the form
// of RFC 4514 ("CN=a\, b, O=c"), with quoted values, or in OpenSSL's old form ("/O=c/CN=a").
// Values are compared with their case, as ROS 2 names are.
[[nodiscard]] bool names_subject(std::string_view written, std::vector<NameAttribute> subject);

}  // namespace durability::security
