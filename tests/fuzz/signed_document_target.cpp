// S/MIME, a certificate or a revocation list from anybody. The authority below has signed one
// text, and its key is gone: no input may yield another text.
#include "security/crypto/signed_document.hpp"

#include <cstdlib>
#include <string_view>

namespace {

// corpus/documents/authority.pem
constexpr std::string_view authority_pem = R"(-----BEGIN CERTIFICATE-----
MIIBTzCB9qADAgECAhQ4HYTewYsjQyq6wYc0tHEjdPcIQDAKBggqhkjOPQQDAjAN
MQswCQYDVQQDDAJjYTAgFw0yNjEyMjUyMjAyNTdaGA8yMTA5MDIxMzIyMDI1N1ow
DTELMAkGA1UEAwwCY2EwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARDNs97/1ZZ
D7AwOqTvUhyee2OsFsfW712mrY99tlkkeR0n/d9OpU149SBG1HxNB/tvsAXhEtDo
PpUkyafOSzOoozIwMDAPBgNVHRMBAf8EBTADAQH/MB0GA1UdDgQWBBQTJei4Ic0M
LDM5h/Bm6yjct4iJGDAKBggqhkjOPQQDAgNIADBFAiEAnvaPfuMn93RdVzikwjeQ
7SprLghNl356Ui1l13Xmv9UCIFdonNhHmUoeT09e90RZtJMYiiIq7dLS9RLhYZ8S
kToV
-----END CERTIFICATE-----
)";

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace durability;
    using namespace durability::security;
    static const auto authority =
        Certificate::parse_all(Buffer(authority_pem.begin(), authority_pem.end())).value();
    const ByteView input(data, size);
    if (const auto document = open_signed_document(input, authority)) {
        if (std::string(document->content.begin(), document->content.end()) != "<dds/>")
            std::abort();
    }
    if (const auto presented = Certificate::parse_all(input)) {
        const Certificate& leaf = presented->front();
        std::ignore = leaf.chain_to(authority, *presented);
        std::ignore = leaf.subject() + leaf.issuer();
        std::ignore = leaf.subject_attributes();
        std::ignore = leaf.validity();
        if (leaf.has_signed(input, input)) std::abort();
    }
    if (const auto lists = RevocationLists::parse(input, authority)) {
        if (lists->revokes(authority.front())) std::abort();
    }
    return 0;
}
