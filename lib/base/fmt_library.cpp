// The compiled part of fmt 9 to 11, for portable programs (tools/build/Dependencies.cmake).
// Distributions ship it only as a shared library, whose name changes with each release.
#ifdef DURABILITYD_COMPILE_FMT

#include <fmt/format-inl.h>

namespace fmt::detail {

// The templates that format.h declares and leaves to the library.
template dragonbox::decimal_fp<double> dragonbox::to_decimal<double>(double) noexcept;
template dragonbox::decimal_fp<float> dragonbox::to_decimal<float>(float) noexcept;
template thousands_sep_result<char> thousands_sep_impl<char>(locale_ref);
template char decimal_point_impl<char>(locale_ref);
template std::locale locale_ref::get<std::locale>() const;

}  // namespace fmt::detail

#endif
