#!/usr/bin/env bash
# tools/run, tools/package, CMake and colcon with the versions of Ubuntu 22.04: CMake 3.22, g++ 11, fmt 8.1, spdlog 1.9
# and nlohmann-json 3.10. Each build must serve the map of a killed publisher. This is not Ubuntu: the compiler is
# Debian 12's, the four others are conda-forge's, and a header with an old version number stands in for its libnats.
#   old_toolchain.sh FOLDER_OF_THE_PEERS
set -euo pipefail
# shellcheck source=tools/common.sh
. "$(dirname "$0")/../../tools/common.sh"
peers=$(realpath "$1")
serves=$root/tests/install/serves_late_reader.sh
command -v micromamba >/dev/null || die "needs micromamba, to get the old versions from conda-forge"
install_packages gcc11

old=${XDG_CACHE_HOME:-$HOME/.cache}/durabilityd/ubuntu-22.04
[ -x "$old/cmake/bin/cmake" ] || quietly micromamba create -y -p "$old/cmake" -c conda-forge cmake=3.22
# Without their dependencies, so that the C++ runtime is the system's.
[ -d "$old/libraries/include/spdlog" ] ||
    quietly micromamba create -y --no-deps -p "$old/libraries" -c conda-forge fmt=8.1 spdlog=1.9 nlohmann_json=3.10

# A fixed folder, so that the compiler cache serves the next run.
work=$root/build/ubuntu-22.04
rm -rf "$work"
mkdir -p "$work"/{bin,src,nats/include/nats,pkgconfig}
trap 'rm -rf "$work"' EXIT
trap 'echo "failed in line $LINENO: $BASH_COMMAND"' ERR
ln -s "$old"/cmake/bin/{cmake,cpack,ctest} "$work/bin"
touch "$work/nats/include/nats/nats.h"
echo '#define NATS_VERSION_STRING "2.5.1"' >"$work/nats/include/nats/version.h"
# Every pkg-config file but that of libdeflate.
for folder in $(pkg-config --variable pc_path pkg-config | tr : ' '); do
    [ ! -d "$folder" ] || find "$folder" -name '*.pc' ! -name libdeflate.pc -exec cp -n {} "$work/pkgconfig" \;
done
export PATH=$work/bin:$PATH CC=gcc-11 CXX=g++-11 PKG_CONFIG_LIBDIR=$work/pkgconfig
export CMAKE_PREFIX_PATH=$old/libraries:$work/nats LD_LIBRARY_PATH=$old/libraries/lib
# Ubuntu's spdlog uses the system's fmt, and conda-forge's would use a copy of its own.
export CXXFLAGS=-DSPDLOG_FMT_EXTERNAL

tar -cC "$root" --exclude=./build --exclude=./var --exclude=./.git . | tar -xC "$work/src" --no-same-owner
cd "$work/src"
tools/run --version
for used in 'CMAKE_CACHE_MINOR_VERSION:INTERNAL=22' 'CMAKE_CXX_COMPILER:FILEPATH=.*g++-11' \
    "fmt_DIR:PATH=$old/" "spdlog_DIR:PATH=$old/" "nlohmann_json_DIR:PATH=$old/"; do
    grep "^$used" build/release/CMakeCache.txt
done
unshare -rn "$serves" "$peers" tools/run

tools/package 2>&1 | tee "$work/package.log"
grep -q '^durability-fleet is left out: it needs libnats 3.4 or later.* 2.5.1' "$work/package.log"
[ -z "$(find build/package -name 'durability-fleet_*')" ]
dpkg-deb -x build/package/durabilityd_*.deb "$work/package"
cp "$work/package/usr/share/durabilityd/durabilityd.yaml" "$work/package/etc/durabilityd"
LD_LIBRARY_PATH='' unshare -rn "$serves" "$peers" "$work/package/usr/sbin/durabilityd" \
    --config "$work/package/etc/durabilityd/durabilityd.yaml" --state-dir "$work/state" --runtime-dir "$work/run"

for method in cmake colcon; do
    "$root/tests/install/from_source.sh" "$peers" $method
done
