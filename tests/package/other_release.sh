#!/usr/bin/env bash
# The package on a release of Debian that it was not built on: installed in a small root of that release, started, and
# used by peers of this build (crash_cover.sh). The daemon and the peers have a network of their own.
#   other_release.sh BUILD_DIRECTORY RELEASE
# Status 77, with a message, where something that it needs is missing.
set -euo pipefail

# The part with mounts of its own.
if [ "${1:-}" = --mounted ]; then
    build=$2 root=$3 release=$4
    export DEBIAN_FRONTEND=noninteractive LC_ALL=C
    mount -t proc proc "$root/proc"
    cp "$(dirname "$root")"/durabilityd_*.deb "$root/"
    chroot "$root" sh -c 'apt-get update -q
        apt-get install -qy --no-install-recommends /durabilityd_*.deb' >"$root.log" 2>&1 || {
        echo "the package does not install on $release:"
        tail -20 "$root.log"
        exit 1
    }
    mkdir -p "$root/run/durabilityd" "$root/var/lib/durabilityd"
    unshare -n "$(dirname "$0")/crash_cover.sh" "$build" "$root"
    exit 0
fi

self=$(realpath "$0")
build=$(realpath "$1")
# shellcheck source=tests/support/skip.sh
. "$(dirname "$0")/../support/skip.sh"
[ -x "$build/bin/peer_fastdds" ] || skip "the stock peers are not built"
root=$("$(dirname "$self")/../support/debian_root.sh" "$2")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cp -a "$root" "$scratch/root"
(cd "$build" && cpack -D CPACK_COMPONENTS_ALL=daemon -B "$scratch" >"$scratch/cpack.log" 2>&1)
unshare -m --propagation private "$self" --mounted "$build" "$scratch/root" "$2"
