#!/usr/bin/env bash
# A root of another release of Debian with the packages that are named. It is made once and kept in the user's cache.
#   debian_root.sh RELEASE [PACKAGE...]
# A PACKAGE may name its version, as in libfoo-dev=1.2*. For the RELEASE unstable, that version may be in experimental.
# Prints its path. Others use it too: who writes into it works on a copy.
# Status 77, with a message, where something that it needs is missing.
set -euo pipefail

# shellcheck source=tests/support/skip.sh
. "$(dirname "$0")/skip.sh"

# Where this machine has its packages from.
mirror() {
    cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null |
        sed -n 's/^URIs: *\([^ ]*\).*/\1/p; s/^deb \(\[.*\] \)\?\(http[^ ]*\) .*/\2/p' | head -1 || true
}

# The part with mounts of its own: make ROOT RELEASE [PACKAGE...]
if [ "${1:-}" = --mounted ]; then
    root=$2 release=$3
    shift 3
    export DEBIAN_FRONTEND=noninteractive LC_ALL=C
    if [ $# -eq 0 ]; then
        from=$(mirror)
        : "${from:=http://deb.debian.org/debian}"
        debootstrap --variant=minbase "$release" "$root" "$from" /usr/share/debootstrap/scripts/sid
        if [ "$release" = unstable ]; then
            echo "deb $from experimental main" >"$root/etc/apt/sources.list.d/experimental.list"
            # The indexes of these two expire within days. The root accepts a mirror that lags if this machine does.
            apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date >"$root/etc/apt/apt.conf.d/mirror"
        fi
        printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
        chmod +x "$root/usr/sbin/policy-rc.d"
    else
        cp -a "$("$0" "$release")/." "$root"
        mount -t proc proc "$root/proc"
        chroot "$root" apt-get update -q
        chroot "$root" apt-get install -qy --no-install-recommends "$@"
        chroot "$root" apt-get clean
    fi
    exit 0
fi

if [ "$(id -u)" -ne 0 ] || ! unshare -mn true 2>/dev/null; then
    skip "a root of another release needs a user who may mount"
fi
command -v debootstrap >/dev/null || skip "debootstrap is not installed"

roots=${XDG_CACHE_HOME:-$HOME/.cache}/durabilityd/roots
root=$roots/$1-$({ cat "$0" && echo "$*"; } | sha256sum | head -c 12)
mkdir -p "$roots"
exec 9>"$root.lock"
flock 9
if [ ! -d "$root" ]; then
    rm -rf "$root.new"
    mkdir "$root.new"
    unshare -m --propagation private "$0" --mounted "$root.new" "$@" >"$root.log" 2>&1 ||
        skip "no root of $1 can be made: $(grep -m 1 '^E: ' "$root.log" || tail -1 "$root.log")"
    mv "$root.new" "$root"
fi
# What nobody used for a month goes.
touch "$root.lock"
find "$roots" -maxdepth 1 -name '*.lock' -mtime +30 | while read -r lock; do rm -rf "${lock%.lock}"*; done
echo "$root"
