#!/usr/bin/env bash
# The Debian packages of a build: what is in them, what lintian says, and their life on a machine: new, disabled,
# upgraded, removed, purged, without and with a running systemd (below); the library as other programs find it
# (inside_library.sh); the unit's command line, and an upgrade with the store of an older build (inside_upgrade.sh); the
# fleet link (inside_fleet.sh). The machine is a copy of this one that vanishes: an overlay in a private mount and
# network namespace, with a systemctl that only notes what it is told.
#   package.sh BUILD_DIRECTORY
# Status 77, with a message, where something that it needs is missing.
set -euo pipefail

# The part inside the copy: ROOT and the package are there.
if [ "${1:-}" = --inside ]; then
    package=$2
    export DEBIAN_FRONTEND=noninteractive PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
    told=/told
    fail() {
        echo "$*"
        sed 's/^/  dpkg: /' /dpkg.log
        sed 's/^/  systemctl: /' $told
        exit 1
    }
    # dpkg_does ARGUMENTS: notes what it says, and begins a new list of what systemctl is told.
    dpkg_does() {
        : >$told
        # Without the triggers of others: the manual pages of the whole machine would be indexed each time.
        dpkg --force-confold --no-triggers "$@" >/dpkg.log 2>&1 || fail "dpkg $* failed"
    }
    told_to() { grep -qE "(^| )$1( |\$)" $told; }
    rm -f /usr/sbin/policy-rc.d
    rm -rf /run/systemd/system /etc/durabilityd /var/lib/durabilityd
    wants=/etc/systemd/system/multi-user.target.wants/durabilityd.service

    # An image that is being built: no systemd runs.
    dpkg_does -i "$package"
    getent passwd durabilityd | grep -q ':/var/lib/durabilityd:/usr/sbin/nologin$' || fail "no user durabilityd"
    [ -L $wants ] || fail "not enabled when new"
    [ ! -s $told ] || fail "systemctl was called although no systemd runs"
    /usr/sbin/durabilityd --check-config --quiet || fail "the configuration as installed is refused"
    /usr/bin/durabilityctl --version >/dev/null || fail "durabilityctl does not run"
    /usr/bin/durabilityctl exec grep -q libdurability-preload /proc/self/maps || fail "exec preloads nothing"
    journalctl --no-pager --list-catalog >/catalog 2>&1 || fail "journalctl has no catalog"
    grep -q durabilityd /catalog || fail "the catalog was not taken in"

    # A machine that runs: upgrade with changed configuration and state, once enabled, once disabled.
    mkdir -p /run/systemd/system
    echo '# ours' >>/etc/durabilityd/durabilityd.yaml
    echo 'topics: []' >/etc/durabilityd/conf.d/robot.yaml
    mkdir /var/lib/durabilityd
    echo history >/var/lib/durabilityd/log
    dpkg_does -i "$package"
    told_to daemon-reload || fail "no daemon-reload at an upgrade"
    told_to restart || fail "not restarted at an upgrade"
    if told_to stop; then fail "stopped at an upgrade, for as long as it takes"; fi
    grep -q '^# ours' /etc/durabilityd/durabilityd.yaml || fail "the changed configuration was overwritten"
    [ "$(cat /var/lib/durabilityd/log)" = history ] || fail "the state did not survive an upgrade"
    echo 'topci: []' >/etc/durabilityd/conf.d/robot.yaml
    touch /refuse
    dpkg_does -i "$package"
    grep -q 'robot.yaml:1' /dpkg.log || fail "an upgrade does not say what is wrong with the configuration"
    grep -q '^durabilityd does not run: ' /dpkg.log || fail "an upgrade does not say that the daemon does not run"
    rm $wants /refuse /etc/durabilityd/conf.d/robot.yaml
    dpkg_does -i "$package"
    [ ! -e $wants ] || fail "enabled again by an upgrade, although it had been disabled"

    dpkg_does -r durabilityd
    told_to stop || fail "not stopped when removed"
    told_to daemon-reload || fail "no daemon-reload when removed"
    [ ! -e /usr/sbin/durabilityd ] || fail "still there after it was removed"
    [ -e /etc/durabilityd/durabilityd.yaml ] || fail "the configuration went with the package"
    [ -e /var/lib/durabilityd/log ] || fail "the state went with the package"
    dpkg_does -i "$package"
    told_to start || told_to restart || fail "not started when it came back"
    dpkg_does -r durabilityd
    dpkg_does -P durabilityd
    [ ! -e /etc/durabilityd ] || fail "configuration left after a purge"
    [ "$(cat /var/lib/durabilityd/log)" = history ] || fail "a purge removed what was recorded"
    grep -q '/var/lib/durabilityd' /dpkg.log || fail "a purge does not say that the state is left"
    [ -z "$(find /var/lib/systemd/deb-systemd-helper-enabled -name '*durabilityd*' 2>/dev/null)" ] ||
        fail "a purge leaves the service registered"

    # New again, where systemd runs.
    dpkg_does -i "$package"
    [ -L $wants ] || fail "not enabled when new"
    told_to start || fail "not started when new"
    exit 0
fi

build=$1
# shellcheck source=tests/support/skip.sh
. "$(dirname "$0")/../support/skip.sh"
PATH=$PATH:/usr/sbin
need_programs cpack dpkg-architecture dpkg-deb dpkg-shlibdeps file ip lintian nats-server perl pkg-config readelf setpriv
here=$(dirname "$(realpath "$0")")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# pack FOLDER [SETTINGS]: the packages of this build.
pack() {
    (cd "$build" && cpack -B "$scratch/$1" "${@:2}") >"$scratch/log" 2>&1 || {
        cat "$scratch/log"
        exit 1
    }
}
pack out
package=$(echo "$scratch"/out/durabilityd_*.deb)
library=$(echo "$scratch"/out/libdurability-dev_*.deb)
fleet=$(echo "$scratch"/out/durability-fleet_*.deb)
[ -f "$fleet" ] || skip "durability-fleet is not built: libnats is not installed"
status=0

# Every file, with its mode; directories are those of the files and conf.d.
contents() { dpkg-deb -c "$1" | awk '$1 !~ /^d/ || $6 ~ /conf\.d/ { print $1, $2, substr($6, 2) }' | sort -k3; }
# holds PACKAGE: exactly the files named on its input.
holds() {
    sort -k3 >"$scratch/wanted"
    contents "$1" >"$scratch/files"
    diff "$scratch/wanted" "$scratch/files" || {
        echo "$(basename "$1") (>) does not hold what it should (<)"
        status=1
    }
}
holds "$package" <<'FILES'
drwxr-xr-x root/root /etc/durabilityd/conf.d/
-rw-r--r-- root/root /etc/durabilityd/conf.d/zz-ros2.yaml
-rwxr-xr-x root/root /usr/bin/durabilityctl
-rw-r--r-- root/root /usr/lib/durabilityd/libdurability-preload.so
-rw-r--r-- root/root /usr/lib/systemd/catalog/durabilityd.catalog
-rw-r--r-- root/root /usr/lib/systemd/system/durabilityd-chrony.service
-rw-r--r-- root/root /usr/lib/systemd/system/durabilityd.service
-rw-r--r-- root/root /usr/lib/sysusers.d/durabilityd.conf
-rwxr-xr-x root/root /usr/sbin/durabilityd
-rw-r--r-- root/root /usr/share/bash-completion/completions/durabilityctl
-rw-r--r-- root/root /usr/share/bash-completion/completions/durabilityd
-rw-r--r-- root/root /usr/share/doc/durabilityd/README.md
-rw-r--r-- root/root /usr/share/doc/durabilityd/changelog.Debian.gz
-rw-r--r-- root/root /usr/share/doc/durabilityd/changelog.gz
-rw-r--r-- root/root /usr/share/doc/durabilityd/copyright
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/durabilityd-data.service
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/fleet.yaml
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/minimal.yaml
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/metrics.conf
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/realtime.conf
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/ros-domain.conf
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/ros2.yaml
-rw-r--r-- root/root /usr/share/doc/durabilityd/examples/store.conf
-rw-r--r-- root/root /usr/share/durabilityd/durabilityd.yaml
-rw-r--r-- root/root /usr/share/man/man1/durabilityctl.1.gz
-rw-r--r-- root/root /usr/share/man/man5/durabilityd-dds.5.gz
-rw-r--r-- root/root /usr/share/man/man5/durabilityd-limits.5.gz
-rw-r--r-- root/root /usr/share/man/man5/durabilityd-threads.5.gz
-rw-r--r-- root/root /usr/share/man/man5/durabilityd.yaml.5.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-client.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-events.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-guarantees.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-limitations.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-networks.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-plain-dds.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-ros2.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-security.7.gz
-rw-r--r-- root/root /usr/share/man/man7/durabilityd-troubleshooting.7.gz
-rw-r--r-- root/root /usr/share/man/man8/durabilityd.8.gz
FILES
libnats=$(readelf -d "$build/bin/durability-fleet" | grep -oE 'libnats\.so[.0-9]*')
holds "$fleet" <<FILES
-rwxr-xr-x root/root /usr/bin/durability-fleet
-rw-r--r-- root/root /usr/lib/durability-fleet/$libnats
-rw-r--r-- root/root /usr/lib/systemd/system/durability-fleet.service
-rw-r--r-- root/root /usr/lib/sysusers.d/durability-fleet.conf
-rw-r--r-- root/root /usr/share/bash-completion/completions/durability-fleet
-rw-r--r-- root/root /usr/share/doc/durability-fleet/changelog.Debian.gz
-rw-r--r-- root/root /usr/share/doc/durability-fleet/changelog.gz
-rw-r--r-- root/root /usr/share/doc/durability-fleet/copyright
-rw-r--r-- root/root /usr/share/doc/durability-fleet/examples/fleet.yaml
-rw-r--r-- root/root /usr/share/man/man8/durability-fleet.8.gz
FILES
if dpkg-deb -f "$fleet" Depends | grep libnats; then
    echo "durability-fleet depends on libnats, which it brings"
    status=1
fi
triplet=$(dpkg-architecture -qDEB_HOST_MULTIARCH)
build_type=$(sed -n 's/^CMAKE_BUILD_TYPE:[A-Z]*=//p' "$build/CMakeCache.txt" | tr '[:upper:]' '[:lower:]')
holds "$library" <<FILES
-rw-r--r-- root/root /usr/include/durability/client_common.h
-rw-r--r-- root/root /usr/include/durability/config.hpp
-rw-r--r-- root/root /usr/include/durability/contract.hpp
-rw-r--r-- root/root /usr/include/durability/cyclonedds.h
-rw-r--r-- root/root /usr/include/durability/error.hpp
-rw-r--r-- root/root /usr/include/durability/event.hpp
-rw-r--r-- root/root /usr/include/durability/fastdds.hpp
-rw-r--r-- root/root /usr/include/durability/load_config.hpp
-rw-r--r-- root/root /usr/include/durability/service.hpp
-rw-r--r-- root/root /usr/include/durability/version.hpp
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durability/durabilityClient.cmake
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durability/durabilityConfig.cmake
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durability/durabilityConfigVersion.cmake
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durability/durabilityTargets-$build_type.cmake
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durability/durabilityTargets.cmake
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durabilityd/durabilitydConfig.cmake
-rw-r--r-- root/root /usr/lib/$triplet/cmake/durabilityd/durabilitydConfigVersion.cmake
-rw-r--r-- root/root /usr/lib/$triplet/libdurability.a
-rw-r--r-- root/root /usr/lib/$triplet/pkgconfig/durability.pc
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/changelog.Debian.gz
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/changelog.gz
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/copyright
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/examples/CMakeLists.txt
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/examples/dds/CMakeLists.txt
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/examples/dds/Plant.idl
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/examples/dds/hot_standby.c
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/examples/dds/order_log.c
-rw-r--r-- root/root /usr/share/doc/libdurability-dev/examples/main.cpp
FILES
[ "$(dpkg-deb -I "$package" conffiles)" = /etc/durabilityd/conf.d/zz-ros2.yaml ] || {
    echo "conffiles: $(dpkg-deb -I "$package" conffiles)"
    status=1
}
# One package for Ubuntu 22.04 to 26.04 and Debian 12 and 13: of other packages the programs need what all of these have,
# in the version of the oldest.
dpkg-deb -x "$package" "$scratch/tree"
dpkg-deb -x "$fleet" "$scratch/tree"
for program in usr/sbin/durabilityd usr/bin/durabilityctl usr/bin/durability-fleet; do
    common='lib(c|m|stdc\+\+|gcc_s|systemd)\.so\.[0-9]+|libcrypto\.so\.3|libexpat\.so\.1|libsqlite3\.so\.0|libpng16\.so\.16|ld-linux.*'
    [ $program != usr/bin/durability-fleet ] || common+="|$libnats"
    needed=$(readelf -d "$scratch/tree/$program" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' |
        grep -vxE "$common" || true)
    # newest NAME: the highest version of its symbols that the program asks for.
    newest() { readelf -V "$scratch/tree/$program" | grep -oE "\b$1_[0-9.]+" | sort -V | tail -1; }
    not_above() { [ "$(printf '%s\n%s\n' "$1" "$2" | sort -V | tail -1)" = "$2" ]; }
    if [ -n "$needed" ]; then
        echo "$program needs libraries that differ between distributions: $needed"
        status=1
    fi
    if ! not_above "$(newest GLIBC)" GLIBC_2.35 || ! not_above "$(newest GLIBCXX)" GLIBCXX_3.4.30; then
        echo "$program needs $(newest GLIBC) and $(newest GLIBCXX): too new for Ubuntu 22.04"
        status=1
    fi
done
# The library goes without the archive, which lintian reads for minutes; all that it could say is looked for here.
bare=$scratch/bare
dpkg-deb -R "$library" "$bare"
readelf -SW "$bare/usr/lib/$triplet/libdurability.a" >"$scratch/sections"
if grep -q '\.debug_' "$scratch/sections"; then
    echo "libdurability.a holds debug symbols"
    status=1
fi
rm "$bare/usr/lib/$triplet/libdurability.a"
sed -i '/libdurability\.a$/d' "$bare/DEBIAN/md5sums"
dpkg-deb --root-owner-group -b "$bare" "$scratch/$(basename "$library")" >/dev/null
"$here/../../tools/deb/check" "$package" "$fleet" "$scratch/$(basename "$library")" >"$scratch/lintian" || {
    cat "$scratch/lintian"
    status=1
}
rm -rf "$bare" "$scratch/sections"

[ "$(id -u)" -eq 0 ] || skip "what the package does when it is installed: only root can try"
# The copy: this machine below, a tmpfs above, for each script anew.
cat >"$scratch/enter" <<'ENTER'
set -e
copy=$1 files=$2
shift 2
mount -t tmpfs -o size=1g tmpfs "$copy"
mkdir "$copy/upper" "$copy/work" "$copy/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$copy/upper,workdir=$copy/work" "$copy/root" || exit 42
mount -t proc proc "$copy/root/proc"
mount -t tmpfs tmpfs "$copy/root/run"
mount -t tmpfs tmpfs "$copy/root/tmp"
mount --rbind /dev "$copy/root/dev"
cp -r "$files/." "$copy/root/"
cat >"$copy/root/usr/local/bin/systemctl" <<'SYSTEMCTL'
#!/bin/sh
# What only reads or changes files is left to the real one; the service is always active.
case "$*" in
    *--root=*) exec /usr/bin/systemctl "$@" ;;
    *is-enabled*) exec /usr/bin/systemctl --root=/ is-enabled durabilityd.service ;;
esac
echo "$*" >>/told
case "$*" in *start*) [ ! -e /refuse ] ;; esac
SYSTEMCTL
chmod +x "$copy/root/usr/local/bin/systemctl"
exec chroot "$copy/root" /bin/bash "$@"
ENTER
# inside COMMAND...: in a copy of its own that has the packages, the scripts and, where it is built, a stock peer.
mkdir "$scratch/copy" "$scratch/given"
pack older -D CPACK_PACKAGE_VERSION=0.0.9 -D CPACK_COMPONENTS_ALL=daemon
cp "$package" "$scratch/given/new.deb"
cp "$fleet" "$scratch/given/fleet.deb"
cp "$library" "$scratch/given/libdurability-dev.deb"
cp "$scratch"/older/durabilityd_*.deb "$scratch/given/previous.deb"
cp -r "$here" "$scratch/given/package"
cp "$here/inside_lib.sh" "$scratch/given/"
[ ! -x "$build/bin/peer_cyclone" ] || cp "$build/bin/peer_cyclone" "$scratch/given/peer"
NEW_VERSION=$(dpkg-deb -f "$package" Version)
export NEW_VERSION UNKEYED_TYPE=peers::Unkeyed
inside() {
    local result=0
    echo "--- $(basename "$1")"
    unshare -m -n -p -f --kill-child --propagation private bash "$scratch/enter" "$scratch/copy" "$scratch/given" "$@" ||
        result=$?
    [ $result -ne 42 ] || skip "what the packages do when they are installed: no overlay can be mounted here"
    [ $result -eq 0 ] || status=1
}
inside /package/package.sh --inside /new.deb
inside /package/inside_library.sh
inside /package/inside_upgrade.sh
inside /package/inside_fleet.sh
[ -x "$scratch/given/peer" ] || skip "the checks with stock peers, which are not built"
exit $status
