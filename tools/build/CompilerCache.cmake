# Paths in objects count from the source folder on, whatever clone they were compiled in: messages and packages name no
# folder of the builder. (gdb finds the sources when it is started in the source folder.)
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=)

# So ccache, where it is installed, takes what was compiled before from its cache, for a clone in another folder too.
find_program(DURABILITYD_CCACHE ccache)
if(DURABILITYD_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # ccache rewrites the paths below the folder that holds both the sources and the build.
    set(cache_base ${PROJECT_SOURCE_DIR})
    cmake_path(IS_PREFIX cache_base ${PROJECT_BINARY_DIR} holds_build)
    while(NOT holds_build)
        cmake_path(GET cache_base PARENT_PATH cache_base)
        cmake_path(IS_PREFIX cache_base ${PROJECT_BINARY_DIR} holds_build)
    endwhile()
    foreach(language C CXX)
        set(CMAKE_${language}_COMPILER_LAUNCHER env CCACHE_BASEDIR=${cache_base} CCACHE_NOHASHDIR=1
            CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${DURABILITYD_CCACHE})
    endforeach()
endif()
