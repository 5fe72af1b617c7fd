#!/usr/bin/env bash
# How tools/test --all selects and resumes stages, in a small tree whose stages only log their names.
set -euo pipefail
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
trap 'echo "failed in line $LINENO: $BASH_COMMAND"' ERR
mkdir -p "$tree"/{build,tools,tests/install}
cp "$1"/tools/{test,common.sh} "$tree/tools"
cd "$tree"
touch tools/packages
printf '#!/bin/sh\necho lint >>build/ran\n' | install /dev/stdin tools/lint
printf '#!/bin/sh\necho debian_13 >>build/ran\ntest -e build/mended\n' | install /dev/stdin tests/install/debian_13.sh

# runs "STATUS STAGE..." ARGUMENT...
runs() {
    local status=0
    : >build/ran
    tools/test --all "${@:2}" 2>/dev/null || status=$?
    [ "$(xargs echo $status <build/ran)" = "$1" ]
}

runs "1" lint no_such_stage
runs "1 debian_13 lint" debian-13 lint
[ "$(bash tools/test --all --list | awk '$2 == "passed" { print $1 }')" = lint ]
touch build/mended
runs "0 debian_13" --resume debian_13 lint
runs "0" --resume debian_13 lint
runs "0 lint" lint
echo '# edited' >>tools/packages
runs "0 debian_13 lint" --resume debian_13 lint
for name in $(bash tools/test --all --list | cut -d' ' -f1); do grep -q "^stage_$name()" tools/test; done
