#!/usr/bin/env bash
# `cmake --install` of this build under each kind of prefix.
#   install.sh BUILD_DIRECTORY
set -euo pipefail
here=$(realpath "$(dirname "$0")")
build=$(realpath "$1")
# shellcheck source=tests/support/skip.sh
. "$here/../support/skip.sh"
unshare -rn true 2>/dev/null || skip "no network namespace can be made"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
trap 'echo "failed in line $LINENO: $BASH_COMMAND"' ERR
cd "$scratch"
install_under() { cmake --install "$build" --prefix "$1" >/dev/null; }

prefix="$scratch/robot's tools"
install_under "$prefix"
echo '# edited' >>"$prefix/etc/durabilityd/durabilityd.yaml"
install_under "$prefix"
grep -q '^# edited' "$prefix/etc/durabilityd/durabilityd.yaml"
CTL=$prefix/bin/durabilityctl unshare -rn "$here/serves_late_reader.sh" "$build/bin" "$prefix/bin/durabilityd"
[ -d "$prefix/var/lib/durabilityd/0" ]
[ ! -x "$build/bin/durability-fleet" ] || "$prefix/bin/durability-fleet" --help | grep -F "$prefix/etc/durabilityd/fleet.yaml"

# Rules without a daemon.
ctl=$prefix/bin/durabilityctl rules=$prefix/etc/durabilityd/conf.d
"$ctl" keep --until-launch-ends /cmd_pose | grep 'No daemon is running'
grep -q 'readers: local' "$rules"/*cmd_pose*
"$ctl" forget /cmd_pose
echo 'topics: [{topic: "/cmd_*", serve: never}]' >"$rules/00-own.yaml"
"$ctl" keep /cmd_pose && exit 1
[ -z "$(find "$rules" -name '*cmd_pose*')" ]

install_under "$scratch/workspace"
unshare -rn "$here/ros_package.sh" "$build/bin" "$scratch/workspace"

# Six jobs in two slots: mkdir fails for a third one at the same time.
seq 6 | xargs -P 6 -I{} sh "$here/../../tools/build/limit-jobs" slot 2 \
    sh -c "if mkdir one 2>/dev/null; then sleep 0.2; rmdir one; else mkdir two && sleep 0.2 && rmdir two; fi"

for prefix in /usr /usr/local /opt/durabilityd; do
    DESTDIR=$scratch/staged install_under $prefix
    grep -qx "ExecStart=$prefix/sbin/durabilityd" "staged$prefix/lib/systemd/system/durabilityd.service"
    [ ! -x "$build/bin/durability-fleet" ] ||
        grep -q "^ExecStart=$prefix/bin/durability-fleet " "staged$prefix/lib/systemd/system/durability-fleet.service"
    cmp "$here/../../config/durabilityd.yaml" "staged${prefix%/usr}/etc/durabilityd/durabilityd.yaml"
done
