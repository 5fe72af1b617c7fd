// Governance and permissions as they are shipped: S/MIME with a PKCS #7 signature.
#pragma once

#include "security/crypto/certificate.hpp"

namespace durability::security {

struct SignedDocument {
    Buffer content;  // without a MIME header
    Validity signer_validity;
};

// The signer must be one of `signers` itself. A certificate that they have issued does not count:
// SROS 2 has one authority for identities and permissions, so any node could sign its own grant.
// The error's detail continues a sentence that begins with the name of the document.
[[nodiscard]] Result<SignedDocument> open_signed_document(ByteView smime,
                                                          std::span<const Certificate> signers);

}  // namespace durability::security
