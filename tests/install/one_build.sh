#!/usr/bin/env bash
# The README's commands share one build of the product, in any order: neither their options nor the ccache that tools/test
# installs changes a command of that build.
set -euo pipefail
cd "$(dirname "$0")/../.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
trap 'echo "failed in line $LINENO: $BASH_COMMAND"' ERR

# A machine without ccache, and a stand-in that notes its calls.
mkdir "$scratch"/{bare,cache}
find /usr/bin/ -maxdepth 1 ! -type d ! -name ccache -exec ln -s -t "$scratch/bare" {} +
# shellcheck disable=SC2016
printf '#!/bin/sh\ntouch "$0.called"\nexec "$@"\n' | install /dev/stdin "$scratch/cache/ccache"
export PATH=$scratch/bare

product_commands() {
    cmake --preset release -B "$scratch/build" -DCMAKE_RUNTIME_OUTPUT_DIRECTORY="$scratch/build/bin" \
        -DCMAKE_IGNORE_PATH='/usr/bin;/bin;/usr/local/bin' "$@" >/dev/null
    ninja -C "$scratch/build" -t commands durabilityd durabilityctl durability
}
launch() { sh tools/build/use-cache ccache "$PWD" echo compiled; }

product_commands -DDURABILITYD_TESTS=OFF -DDURABILITYD_PEERS=OFF -DDURABILITYD_BENCH=OFF >"$scratch/of_run"
[ "$(launch)" = compiled ]

PATH=$scratch/cache:$PATH
product_commands -DDURABILITYD_TESTS=ON -DDURABILITYD_PEERS=ON -DDURABILITYD_BENCH=ON -DDURABILITYD_PACKAGE_REVISION=2 \
    >"$scratch/of_test"
cmp "$scratch/of_run" "$scratch/of_test"
grep -q 'use-cache ccache' "$scratch/of_test"
[ "$(launch)" = compiled ]
[ -e "$scratch/cache/ccache.called" ]
