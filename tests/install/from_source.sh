#!/usr/bin/env bash
# Builds a copy of this source tree as users do, installs it, deletes the copy and the build, and uses what is installed.
#   from_source.sh FOLDER_OF_THE_PEERS cmake|colcon|add_subdirectory|FetchContent
# The builds are not optimised, and each pair has the same layout, so that the compiler cache serves the second one.
set -euo pipefail
here=$(realpath "$(dirname "$0")")
peers=$(realpath "$1") method=$2
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
CMAKE_BUILD_PARALLEL_LEVEL=$(nproc)
export CMAKE_BUILD_PARALLEL_LEVEL

mkdir -p src/{durabilityd,consumer}
tar -cC "$here/../.." --exclude=./build --exclude=./var --exclude=./.git . | tar -xC src/durabilityd --no-same-owner
cp "$here/consumer/CMakeLists.txt" src/durabilityd/lib/example/main.cpp src/consumer

# cmake_install PROJECT [ARGUMENT...]
cmake_install() {
    cmake -S "src/$1" -B "build/$1" "${@:2}"
    cmake --build "build/$1"
    cmake --install "build/$1" --prefix install
}

PATH=$scratch/install/bin:$PATH
case $method in
    cmake)
        cmake_install durabilityd -DCMAKE_BUILD_TYPE=None
        cmake_install consumer "-DCMAKE_PREFIX_PATH=$scratch/install"
        ;;
    colcon)
        colcon build --cmake-args -DCMAKE_BUILD_TYPE=None
        PATH=$(sh -c '. install/setup.sh && echo "$PATH"')
        sh -c '. install/setup.sh && echo "$AMENT_PREFIX_PATH"' | grep -F "$scratch/install/durabilityd"
        unshare -rn "$here/ros_package.sh" "$peers" "$scratch/install/durabilityd"
        ;;
    add_subdirectory)
        mkdir -p build/consumer/_deps
        mv src/durabilityd build/consumer/_deps/durabilityd-src
        cmake_install consumer "-DSUBDIRECTORY=$scratch/build/consumer/_deps/durabilityd-src"
        ;;
    FetchContent)
        git -C src/durabilityd init -qb main
        git -C src/durabilityd add -A
        git -C src/durabilityd -c user.name=test -c user.email=test@localhost commit -qm copy
        cmake_install consumer "-DGIT_URL=file://$scratch/src/durabilityd"
        ;;
    *) echo "unknown method: $method" && exit 64 ;;
esac
rm -rf src build

[[ $(command -v durabilityd) == "$scratch"/* ]] || { echo "the installed durabilityd is not on the PATH" && exit 1; }
CTL=durabilityctl unshare -rn "$here/serves_late_reader.sh" "$peers" durabilityd
echo "store: { directory: $scratch/state, runtime_directory: $scratch/run }" >consumer.yaml
unshare -rn "$here/serves_late_reader.sh" "$peers" consumer consumer.yaml rt/map nav_msgs::msg::dds_::OccupancyGrid_
