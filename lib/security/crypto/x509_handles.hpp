// Owners of the OpenSSL objects that certificates and signed documents need.
#pragma once

#include "base/bytes.hpp"

#include <climits>
#include <memory>
#include <string>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/x509.h>

namespace durability::security::x509 {

template <auto free_function>
struct Free {
    template <class T>
    void operator()(T* object) const {
        free_function(object);
    }
};
template <class T, auto free_function>
using Handle = std::unique_ptr<T, Free<free_function>>;

using Bio = Handle<BIO, BIO_free_all>;

// The list does not own its certificates.
inline void free_list(STACK_OF(X509) * list) {
    sk_X509_free(list);
}
using List = Handle<STACK_OF(X509), free_list>;

// Borrows `bytes`. Null if they are empty or too many.
[[nodiscard]] inline Bio reader_of(ByteView bytes) {
    if (bytes.empty() || bytes.size() > INT_MAX) return nullptr;
    return Bio(BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())));
}

[[nodiscard]] inline std::string text_in(BIO* memory) {
    std::string text(BIO_ctrl_pending(memory), '\0');
    std::size_t size = 0;
    BIO_read_ex(memory, text.data(), text.size(), &size);
    text.resize(size);
    return text;
}

// Without a callback, OpenSSL would ask for the password on the terminal.
inline int no_password(char* /*buffer*/, int /*size*/, int /*writing*/, void* /*data*/) {
    return -1;
}

// Empties the thread's queue of OpenSSL errors at the end of a scope.
struct ErrorScope {
    ErrorScope() = default;
    ErrorScope(const ErrorScope&) = delete;
    ErrorScope& operator=(const ErrorScope&) = delete;
    ~ErrorScope() { ERR_clear_error(); }
};

}  // namespace durability::security::x509
