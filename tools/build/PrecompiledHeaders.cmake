# Most of a build's time goes into headers of the standard library, fmt and Catch2. So they are compiled once, and several
# files of a target go into one unit (CMAKE_UNITY_BUILD).
set(durabilityd_common_headers
    <algorithm> <array> <chrono> <cstdint> <cstring> <deque> <functional> <map> <memory> <mutex> <optional> <set> <span>
    <string> <string_view> <unordered_map> <utility> <variant> <vector> <fmt/format.h> <tl/expected.hpp>)

# This hides that a header forgets an include. The target all_verify_interface_header_sets finds it: each header is
# compiled by itself there (tools/test --ci), with CMake 3.24 or later.
#   durabilityd_verify_headers(TARGET FOLDER PATTERN)
set(CMAKE_VERIFY_INTERFACE_HEADER_SETS ${DURABILITYD_DEVELOPER})
function(durabilityd_verify_headers target folder pattern)
    if(NOT DURABILITYD_DEVELOPER OR CMAKE_VERSION VERSION_LESS 3.24)
        return()
    endif()
    file(GLOB_RECURSE headers CONFIGURE_DEPENDS ${pattern})
    string(MAKE_C_IDENTIFIER "headers_${pattern}" name)
    target_sources(${target} PUBLIC FILE_SET ${name} TYPE HEADERS BASE_DIRS ${folder} FILES ${headers})
endfunction()
