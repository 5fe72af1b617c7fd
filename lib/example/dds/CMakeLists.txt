# Cyclone DDS programs that use durabilityd-client(7). Each source file says how to run it.
#   sudo apt install cyclonedds-dev cyclonedds-tools
#   cmake -S . -B ~/dds-examples && cmake --build ~/dds-examples
cmake_minimum_required(VERSION 3.22)
project(durability_dds_examples LANGUAGES C CXX)

find_package(CycloneDDS REQUIRED)
if(NOT TARGET durability::client)
    find_package(durability 0.9 REQUIRED COMPONENTS client)
endif()

idlc_generate(TARGET plant_types FILES Plant.idl)
foreach(program hot_standby order_log)
    add_executable(${program} ${program}.c)
    target_link_libraries(${program} PRIVATE plant_types CycloneDDS::ddsc durability::client)
endforeach()
