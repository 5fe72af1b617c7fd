// The function of the C library that a preloaded one of the same name hides.
#pragma once

#include <dlfcn.h>

template <class Function>
Function* next_function(Function* /*own*/, const char* name) {
    return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}
