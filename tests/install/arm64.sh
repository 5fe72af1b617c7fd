#!/usr/bin/env bash
# tools/package --arch arm64, and the packaged daemon under qemu-user between stock peers.
#   arm64.sh FOLDER_OF_THE_PEERS
set -euo pipefail
root=$(realpath "$(dirname "$0")/../..")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
trap 'echo "failed in line $LINENO: $BASH_COMMAND"' ERR

"$root/tools/package" --arch arm64
packages=$root/build/package/arm64 emulator=(qemu-aarch64 -L "$root/build/sysroot-arm64")
[ "$(dpkg --print-architecture)" != arm64 ] || packages=$root/build/package emulator=()
package=$(echo "$packages"/durabilityd_*_arm64.deb)
[[ $(dpkg-deb -f "$package" Depends) == *libc6*libexpat1*libssl3*libstdc++6*libsystemd0* ]]
dpkg-deb -x "$package" "$scratch"
cp "$scratch/usr/share/durabilityd/durabilityd.yaml" "$scratch/etc/durabilityd"
"${emulator[@]}" "$scratch/usr/bin/durabilityctl" --version
dpkg-deb -x "$packages"/durability-fleet_*_arm64.deb "$scratch"
"${emulator[@]}" "$scratch/usr/bin/durability-fleet" --version
unshare -rn "$root/tests/install/serves_late_reader.sh" "$1" "${emulator[@]}" "$scratch/usr/sbin/durabilityd" \
    --config "$scratch/etc/durabilityd/durabilityd.yaml" --state-dir "$scratch/state" --runtime-dir "$scratch/run"
