# Paths in objects count from the source folder on, whatever clone they were compiled in: messages and packages name no
# folder of the builder. (gdb finds the sources when it is started in the source folder.)
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=)

# So ccache, where it is installed, takes what was compiled before from its cache, for a clone in another folder too.
# The launcher looks for ccache at each call: if the commands depended on it, installing it would recompile everything.
set(DURABILITYD_CCACHE ccache CACHE STRING "The compiler cache, which is used if it is installed; OFF: none")
if(DURABILITYD_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # ccache rewrites the paths below the folder that holds both the sources and the build.
    set(cache_base ${PROJECT_SOURCE_DIR})
    cmake_path(IS_PREFIX cache_base ${PROJECT_BINARY_DIR} holds_build)
    while(NOT holds_build)
        cmake_path(GET cache_base PARENT_PATH cache_base)
        cmake_path(IS_PREFIX cache_base ${PROJECT_BINARY_DIR} holds_build)
    endwhile()
    foreach(language C CXX)
        set(CMAKE_${language}_COMPILER_LAUNCHER sh ${CMAKE_CURRENT_LIST_DIR}/use-cache ${DURABILITYD_CCACHE} ${cache_base})
    endforeach()
endif()
