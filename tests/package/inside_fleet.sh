#!/usr/bin/env bash
# Inside the copy: the package of durability-fleet without the system's libnats, and its unit's command line between the
# packaged daemon and a server.
set -euo pipefail
# shellcheck source=tests/package/inside_lib.sh
. /inside_lib.sh
loopback_up
rm -rf /run/systemd/system /etc/durabilityd /var/lib/durabilityd /var/lib/durability-fleet
rm -f /usr/lib/*/libnats.so*
dpkg --no-triggers -i /new.deb /fleet.deb >$logs/dpkg 2>&1 || fail "durability-fleet cannot be installed"
[ -L /etc/systemd/system/multi-user.target.wants/durability-fleet.service ] || fail "not enabled when new"
durability-fleet --version >$logs/version 2>&1 || fail "durability-fleet does not run with the libnats that it brings"

printf 'name: site\nservers: 127.0.0.1\ntls: none\nsend: [kept]\n' >/etc/durabilityd/fleet.yaml
nats-server --addr 127.0.0.1 --jetstream --store_dir /tmp/nats >$logs/server 2>&1 &
await 60 says server 'Server is ready' || fail "nats-server does not start"
durability-fleet setup >$logs/setup 2>&1 || fail "setup does not find the packaged configuration"
start_unit daemon

link_unit=/lib/systemd/system/durability-fleet.service
setting() { sed -n "s/^$1=//p" $link_unit; }
install -d -o "$(setting User)" -g "$(setting Group)" -m 750 "/var/lib/$(setting StateDirectory)"
# shellcheck disable=SC2046
notified $logs/link.notify setpriv --reuid "$(setting User)" --regid "$(setting Group)" \
    --groups "$(setting SupplementaryGroups)" $(setting ExecStart) >$logs/link 2>&1 &
link=$!
await 60 says link.notify '^READY=1' || fail "the unit's command line does not say READY=1"
await 60 says link event=NewIncarnation || fail "the link's user does not reach the daemon"
await 60 says link event=LinkUp || fail "the link does not reach the server"
durability-fleet status >$logs/status 2>&1 || fail "status fails"
says status '^site ' || fail "status does not show the link"
kill $link
wait $link || fail "the link does not end with 0 when it is asked to"
stop_unit daemon

dpkg --no-triggers -P durability-fleet >$logs/dpkg 2>&1 || fail "it cannot be purged"
[ ! -e /var/lib/durability-fleet ] || fail "purging left the ledger"
[ -x /usr/sbin/durabilityd ] || fail "purging took the daemon"
