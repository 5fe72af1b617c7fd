#!/usr/bin/env bash
# tools/run and tools/test --full on Debian 13, with its compiler, libraries and DDS implementations, in a root of that release.
#   debian_13.sh [COMMAND...]    a command runs instead of those two
# The root sees this source tree, with build/debian_13 as its build folder. Changes to the root itself are discarded.
set -euo pipefail
# shellcheck source=tools/common.sh
. "$(dirname "$0")/../../tools/common.sh"

case "${1:-}" in
    --mounted)
        system=$2 layers=$root/build/debian_13.layers
        shift 2
        copy=$layers/root
        cache=$(ccache --get-config cache_dir)
        mkdir -p "$layers" "$cache" "$root"/build/debian_13/{store,tmp} "$root/var"
        chmod 1777 "$root/build/debian_13/tmp"
        mount -t tmpfs layers "$layers"
        mkdir "$layers"/{upper,work,root}
        mount -t overlay overlay -o "lowerdir=$system,upperdir=$layers/upper,workdir=$layers/work" "$copy"
        mkdir "$copy"/{src,ccache,old}
        mount -t proc proc "$copy/proc"
        mount --rbind /sys "$copy/sys"
        mount --rbind /dev "$copy/dev"
        # Releases of Fast DDS that share their memory hang or crash each other.
        mount -t tmpfs shm "$copy/dev/shm"
        mount --bind "$root/build/debian_13/tmp" "$copy/tmp"
        mount --bind "$cache" "$copy/ccache"
        mount --bind "$root" "$copy/src"
        mount --bind "$root/build/debian_13" "$copy/src/build"
        mount -t tmpfs var "$copy/src/var"
        # The daemon warns if its default store is in memory, as the changes to this root are.
        mkdir "$copy/var/lib/durabilityd"
        mount --bind "$root/build/debian_13/store" "$copy/var/lib/durabilityd"
        cp /etc/hosts "$copy/etc/hosts"
        # npm trusts the same authorities as on the host.
        authorities=/etc/ssl/certs/ca-certificates.crt
        cp $authorities "$copy$authorities"
        # After a chroot the tests could make no user namespaces.
        pivot_root "$copy" "$copy/old"
        umount -l /old
        cd /src
        exec /usr/bin/env -i PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 CCACHE_DIR=/ccache CI="${CI:-}" \
            NODE_EXTRA_CA_CERTS=$authorities "$@"
        ;;
    --inside)
        tools/test --full
        tools/run --version
        unshare -n tests/install/serves_late_reader.sh build/release/bin tools/run
        exit
        ;;
    '') set -- tests/install/debian_13.sh --inside ;;
esac
mapfile -t packages < <(packages_for build fleet nats peers test browser lint eslint)
system=$("$root/tests/support/debian_root.sh" trixie "${packages[@]}")
exec unshare -m --propagation private "$0" --mounted "$system" "$@"
