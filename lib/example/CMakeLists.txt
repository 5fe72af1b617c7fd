# Against the installed library. Without CMake:
#   c++ -std=c++20 main.cpp $(pkg-config --cflags --libs durability) -o durability_example
cmake_minimum_required(VERSION 3.22)
project(durability_example LANGUAGES CXX)

find_package(durability 0.1 REQUIRED)

add_executable(durability_example main.cpp)
target_link_libraries(durability_example PRIVATE durability::durability)
