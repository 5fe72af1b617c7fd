#!/usr/bin/env bash
# Runs a command with the nats-server of Debian 13, which is a static Go program but for the C library.
#   newer_server.sh COMMAND...
# Status 77, with a message, where something that it needs is missing.
set -euo pipefail
root=$("$(dirname "$0")/../../support/debian_root.sh" trixie nats-server)
DURABILITYD_NATS_SERVER=$root/usr/sbin/nats-server exec "$@"
