#!/bin/bash
# usage: roll_back.sh UPGRADE_TEST WORK_DIR
# Rolls a store back to release 0.8.3, which is built from the git history in WORK_DIR unless
# DURABILITYD_OLDER_RELEASE names a folder with its durabilityd.
set -euo pipefail
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/support/skip.sh
. "$root/tests/support/skip.sh"
release=fe44bb8
work=$2/$release

if [ -z "${DURABILITYD_OLDER_RELEASE:-}" ]; then
    need_programs git cmake ninja
    git -C "$root" cat-file -e "$release^{commit}" || skip "the git history lacks $release"
    mkdir -p "$work/source"
    git -C "$root" archive "$release" | tar -x -C "$work/source"
    cmake -S "$work/source" -B "$work/build" -G Ninja -DCMAKE_BUILD_TYPE=Release
    cmake --build "$work/build" --target durabilityd --parallel "$(nproc)"
    export DURABILITYD_OLDER_RELEASE=$work/build/bin
fi
exec "$1" '[older_release]'
