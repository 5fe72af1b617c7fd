// The functions of the program's own Cyclone DDS, and the client header on top of them. The library
// is not linked: a program may have none, or load it later and privately, as ROS 2 does.
#pragma once

#include "durability/client_common.h"

#include <string_view>

#include <dds/dds.h>
#include <dds/ddsrt/time.h>
#include <dlfcn.h>
#include <link.h>

// clang-format off
#define DURABILITY_CYCLONE_FUNCTIONS(X) \
    X(dds_builtintopic_free_endpoint) X(dds_create_listener) X(dds_create_qos) X(dds_create_reader) \
    X(dds_create_writer) X(dds_delete) X(dds_delete_listener) X(dds_delete_qos) X(dds_free) \
    X(dds_get_children) X(dds_get_guid) X(dds_get_listener) X(dds_get_matched_subscription_data) \
    X(dds_get_matched_subscriptions) X(dds_get_name) X(dds_get_parent) X(dds_get_participant) \
    X(dds_get_qos) X(dds_get_topic) X(dds_lget_data_on_readers) X(dds_lset_data_available) \
    X(dds_lset_data_on_readers) X(dds_lset_liveliness_changed) X(dds_lset_subscription_matched) \
    X(dds_qget_durability) X(dds_qget_ownership) X(dds_qget_partition) X(dds_qget_reliability) \
    X(dds_qget_userdata) X(dds_qset_durability) X(dds_qset_history) X(dds_qset_resource_limits) \
    X(dds_qset_userdata) X(dds_realloc) X(dds_reset_listener) X(dds_reset_qos) X(dds_return_loan) \
    X(dds_set_listener) X(dds_set_qos) X(dds_sleepfor) X(dds_take) X(dds_time) \
    X(dds_wait_for_acks) X(dds_write_flush) X(ddsrt_time_monotonic)
// clang-format on

namespace durability::cyclone {

// Within this namespace the pointers hide the functions of the same names.
// NOLINTNEXTLINE(bugprone-macro-parentheses)
#define DURABILITY_POINTER(name) inline decltype(&::name) name = nullptr;
DURABILITY_CYCLONE_FUNCTIONS(DURABILITY_POINTER)

#include "durability/cyclonedds.h"

// The handle of the loaded libddsc. If that has another name, it can only be in the global scope.
inline void* find_library() {
    const char* path = nullptr;
    const auto is_it = [](dl_phdr_info* object, std::size_t /*size*/, void* found) {
        if (std::string_view(object->dlpi_name).find("/libddsc") == std::string_view::npos)
            return 0;
        *static_cast<const char**>(found) = object->dlpi_name;
        return 1;
    };
    ::dl_iterate_phdr(is_it, static_cast<void*>(&path));
    return path == nullptr ? RTLD_NEXT : ::dlopen(path, RTLD_LAZY | RTLD_NOLOAD);
}

// Sets the pointers. Returns the name of a missing function, or null.
inline const char* resolve() {
    void* const library = find_library();
    const char* missing = nullptr;
    const auto find = [&]<class Pointer>(Pointer& pointer, const char* name) {
        pointer = reinterpret_cast<Pointer>(::dlsym(library, name));
        if (pointer == nullptr) missing = name;
    };
#define DURABILITY_FIND(name) find(name, #name);
    DURABILITY_CYCLONE_FUNCTIONS(DURABILITY_FIND)
    return missing;
}

}  // namespace durability::cyclone
