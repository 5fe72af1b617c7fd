#!/bin/sh
# An authority, a certificate for a server on 127.0.0.1, and one for each name, as in durability-fleet(8).
#   make_certificates.sh DIRECTORY NAME...
set -eu
cd "$1"
shift
new() { openssl req -x509 -nodes -days 30 -newkey ec -pkeyopt ec_paramgen_curve:P-256 "$@"; }
sign() {
    name=$1
    shift
    new -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -subj "/CN=$name" \
        -keyout "$name.key" -out "$name.pem" "$@"
}
new -subj /CN=fleet -keyout ca.key -out ca.pem
new -subj /CN=foreign -keyout foreign.key -out foreign.pem
sign server -addext subjectAltName=IP:127.0.0.1
for member in "$@"; do sign "$member"; done
