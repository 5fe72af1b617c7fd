// loader_client MODULE ARGUMENT...: calls the module's run_module() with the arguments.
#include <dlfcn.h>

int main(int argc, char** argv) {
    void* const module = argc > 1 ? ::dlopen(argv[1], RTLD_NOW | RTLD_LOCAL) : nullptr;
    if (module == nullptr) return 2;
    return reinterpret_cast<int (*)(char**)>(::dlsym(module, "run_module"))(argv + 2);
}
