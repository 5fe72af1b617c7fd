# Everything but main is a library, so that tests reach the parts without starting the program.
file(GLOB_RECURSE durabilityctl_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
list(REMOVE_ITEM durabilityctl_sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cpp)
# The caller's ROS 2 environment and other programs, which durability-fleet needs too.
set(caller_sources sources/child_program.cpp sources/ros_environment.cpp)
list(TRANSFORM caller_sources PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
list(REMOVE_ITEM durabilityctl_sources ${caller_sources})
add_library(durability_ctl_caller STATIC ${caller_sources})
target_include_directories(durability_ctl_caller PUBLIC ${PROJECT_SOURCE_DIR}/tools)
target_link_libraries(durability_ctl_caller PRIVATE durability_warnings durability::state)
target_precompile_headers(durability_ctl_caller REUSE_FROM durability_base)
# The files of the page become part of the program.
foreach(file page.html page.css page.js icon.svg)
    string(MAKE_C_IDENTIFIER ${file} name)
    file(READ web/${file} ${name})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS web/${file})
endforeach()
configure_file(web/files.cpp.in web_files.cpp @ONLY)
# Beast takes long to compile and is needed in one place.
set_source_files_properties(web/server.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_library(durability_ctl STATIC ${durabilityctl_sources} ${CMAKE_CURRENT_BINARY_DIR}/web_files.cpp)
target_include_directories(durability_ctl PUBLIC ${PROJECT_SOURCE_DIR}/tools)
target_link_libraries(durability_ctl
    PRIVATE durability_warnings nlohmann_json::nlohmann_json ${durabilityd_yaml_target}
    PUBLIC durability_ctl_caller durability::state Boost::program_options)
target_precompile_headers(durability_ctl REUSE_FROM durability_base)
durabilityd_verify_headers(durability_ctl ${PROJECT_SOURCE_DIR}/tools *.hpp)
durabilityd_optimize_less(durability_ctl durability_ctl_caller)
set_target_properties(durability_ctl PROPERTIES UNITY_BUILD_BATCH_SIZE 0)

add_executable(durabilityctl main.cpp)
target_link_libraries(durabilityctl PRIVATE durability_warnings durability_ctl)
