#!/usr/bin/env bash
# Runs a command in which the peers of interop_tests are on the DDS implementations of another release of Debian: they are
# built and live in a root of that release, and are kept beside it until their sources change. The daemon is that of this build.
#   other_release.sh BUILD_DIRECTORY RELEASE COMMAND...
# The RELEASE fastdds-3.6 is Debian unstable with that version of Fast DDS, which ROS 2 Lyrical ships.
# Status 77, with a message, where something that it needs is missing.
set -euo pipefail
here=$(realpath "$(dirname "$0")")

# The part with mounts of its own.
if [ "${1:-}" = --mounted ]; then
    build=$2 root=$3
    shift 3
    client=$(realpath "$here/../../lib/client")
    peers=$root.peers/$(cd "$here/../peers" && find . ../../lib/client -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum | head -c 12)
    # First, because the checkout may lie below /tmp.
    mount --bind /tmp "$root/tmp"
    # The root is everybody's: these folders are all that it gets.
    mkdir -p "$peers" "$root$here" "$root$client" "$root$build/bin"
    touch "$peers"
    find "$root.peers" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
    mount -t proc proc "$root/proc"
    # Releases of Fast DDS that share their memory hang or crash each other.
    mount -t tmpfs shm /dev/shm
    mount --rbind /dev "$root/dev"
    mount --bind "$here/../peers" "$root$here"
    mount --bind "$client" "$root$client"
    # There the programs have the names that they have in this build.
    mount --bind "$peers" "$root$build/bin"
    said=$(flock "$peers" chroot "$root" sh -ec "
        cd '$build/bin'
        [ ! -e complete ] || exit 0
        cmake --fresh -G Ninja -S '$here' -B . -DCMAKE_UNITY_BUILD=ON
        ninja
        touch complete" 2>&1) || {
        echo "$said"
        exit 1
    }
    # A simulated host has its own /etc/machine-id, and so starts its peers outside the root. There they take the root's loader.
    loader=$root$(chroot "$root" realpath /usr/bin/ld.so)
    for peer in {peer,ros_node}_{cyclone,fastdds}; do
        printf '#!/bin/sh\nexec "%s" --library-path "%s" "%s" "$@"\n' "$loader" "${loader%/*}" "$peers/$peer" >"/dev/shm/$peer"
        chmod +x "/dev/shm/$peer"
        mount --bind "/dev/shm/$peer" "$build/bin/$peer"
    done
    DURABILITYD_PEERS_ROOT=$root exec "$@"
fi

build=$(realpath "$1") release=$2
shift 2
packages=(g++ cmake ninja-build cyclonedds-dev cyclonedds-tools libfmt-dev)
if [[ $release = fastdds-* ]]; then
    version=${release#fastdds-}
    root=$("$here/../support/debian_root.sh" unstable "${packages[@]}" {libfastdds-dev,fastdds-tools}"=$version.*" fastddsgen) || {
        status=$?
        echo "These tests need Fast DDS $version from Debian unstable or experimental, which may have moved on to another version." >&2
        exit $status
    }
else
    root=$("$here/../support/debian_root.sh" "$release" "${packages[@]}" libfastdds-dev fastdds-tools)
fi
exec unshare -m --propagation private "$0" --mounted "$build" "$root" "$@"
