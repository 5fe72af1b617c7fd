#!/usr/bin/env bash
# The program that `ros2 run` and the launch file start, in one process group with its nodes, as in their own launch.
#   unshare -rn ros_package.sh FOLDER_OF_THE_PEERS PREFIX
set -euo pipefail
peers=$1 prefix=$2
logs=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null; rm -rf "$logs"' EXIT
# shellcheck source=tests/install/nodes.sh
. "$(dirname "$0")/nodes.sh"
# shellcheck source=tests/install/advice.sh
. "$(dirname "$0")/advice.sh"
use_loopback
ctl=$prefix/lib/durabilityd/durabilityctl

start_daemon() {
    ROS_DOMAIN_ID=7 "$prefix/lib/durabilityd/durabilityd" --ros-args -r __node:=store >"$logs/daemon.log" 2>&1 &
    daemon=$!
}

ls "$prefix"/share/{ament_index/resource_index/packages/durabilityd,durabilityd/launch/durabilityd.launch.py}
expect "durabilityd $(sed -n 's|.*<version>\(.*\)</version>|\1|p' "$prefix/share/durabilityd/package.xml") " \
    "$prefix/lib/durabilityd/durabilityd" --version

# The second node starts too late to be counted to the launch by its start time.
start_daemon
"$peers/peer_cyclone" pub --domain 7 --topic rt/scan --durability volatile --node driver --count 1200 --rate 10 \
    >"$logs/driver.log" 2>&1 </dev/null &
driver=$!
await "$ctl" status --check
sleep 5
publish mode && crash "$publisher"
expect_served mode
crash $driver
await says withheld "$ctl" status

# The next launch must not get the last one's value, even if the daemon saw no end of that launch.
publish companion
companion=$publisher
publish task && crash "$publisher"
expect_served task
kill $daemon
wait $daemon || fail "the daemon exits with $?"
crash $companion
start_daemon
publish companion
! says SAMPLE "$peers/peer_cyclone" sub "${latched[@]}" --topic rt/task --expect 1 --timeout 3 </dev/null ||
    fail "a new launch gets the value of the last one"
crash "$publisher"

durabilityctl() { "$ctl" "$@"; }
expect_advice_without_root "$logs"
configuration=$prefix/etc/durabilityd/durabilityd.yaml
! grep -r sudo "$prefix/etc/durabilityd" || fail "the configuration mentions sudo"
cp "$configuration" "$logs/configuration"
echo 'network: {multicast: false}' >>"$configuration"
expect_advice 'To do: stop the daemon and start it again' durabilityctl
expect_advice 'stop the daemon and start it again' env ROS_DOMAIN_ID=7 "$ctl" setup --yes
cp "$logs/configuration" "$configuration"

crash $daemon
await says 'no daemon listens' "$ctl" status
