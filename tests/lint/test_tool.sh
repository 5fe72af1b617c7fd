#!/usr/bin/env bash
# How tools/test selects stages, and which of their passes count after a change. It runs in a small tree, in which CMake, CTest
# and the stages' scripts only log their calls.
set -euo pipefail
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
trap 'echo "failed in line $LINENO: $BASH_COMMAND"' ERR
mkdir -p "$tree"/{build/bin,lib,man,tools,tests/install,tests/store}
cp -r "$1"/tools/{test,testing,common.sh} "$tree/tools"
cd "$tree"
touch tools/packages lib/store.cpp lib/semantics.md man/durabilityd.8 tests/store/log_test.cpp
unset CI "${!DURABILITYD_@}"
PATH=$tree/build/bin:$PATH

# stand_in FILE NAME: a program that logs the name, and fails while build/NAME.fails exists.
stand_in() { printf '#!/bin/sh\necho "%s" >>build/ran\ntest ! -e "build/%s.fails"\n' "$2" "$2" | install /dev/stdin "$1"; }
stand_in tools/lint lint
stand_in tests/install/arm64.sh arm64
stand_in tests/install/debian_13.sh debian_13
# shellcheck disable=SC2016
stand_in build/bin/ctest 'ctest${DURABILITYD_SIM_START:+-$DURABILITYD_SIM_START}'
ln -s /bin/true build/bin/cmake

# calls ARGUMENT...: prints the exit status of tools/test, and what it called.
calls() {
    local status=0
    : >build/ran
    bash tools/test "$@" >build/output 2>&1 || status=$?
    xargs echo $status <build/ran
}
gate=(quick full new_seeds docs lint debian_13 arm64)
states() { bash tools/test --all --list "${gate[@]}" | awk '{ print $2 }' | xargs; }
pass_gate() { calls --all "${gate[@]}" | grep -q '^0 '; }

for name in $(bash tools/test --all --list | cut -d' ' -f1); do grep -q "^stage_$name()" tools/testing/stages.sh; done
[ "$(calls --all lint no_such_stage)" = 1 ]
[ "$(calls debug --all)" = 1 ]

# A tier's tests that compute and those with real timers never share a run of CTest.
[ "$(calls)" = "0 ctest ctest" ]
[ "$(calls --full --resume)" = "0 ctest ctest" ]
[ "$(calls --full)" = "0 ctest ctest ctest ctest" ]
# Those passes were without CI=true.
[ "$(states)" = "- - - - - - -" ]
touch build/ctest.fails
[ "$(calls)" = "1 ctest ctest" ]
rm build/ctest.fails
[ "$(calls --resume)" = "0 ctest ctest" ]

# Stages may run side by side, also the first time.
rm -r build/results
printf '%s\n' lint debian_13 arm64 docs | xargs -P 4 -n 1 tools/test --all >build/output 2>&1
[ "$(states)" = "- - - passed passed passed passed" ]

touch build/debian_13.fails
[ "$(calls --all debian-13 lint)" = "1 debian_13 lint" ]
rm build/debian_13.fails
[ "$(calls --all --resume debian_13 lint)" = "0 debian_13" ]
[ "$(calls --all --resume debian_13 lint)" = 0 ]
[ "$(calls --all lint)" = "0 lint" ]

pass_gate
echo edited | tee -a lib/semantics.md >>man/durabilityd.8
[ "$(states)" = "passed passed passed - passed passed passed" ]

pass_gate
echo edited >>tests/store/log_test.cpp
[ "$(states)" = "- - passed passed older older passed" ]

pass_gate
echo '# edited' >>tests/install/arm64.sh
[ "$(states)" = "passed passed passed older older older -" ]
sed -i 's/^stage_lint() {/& true;/' tools/testing/stages.sh
[ "$(states)" = "older older older older - older -" ]

pass_gate
seq 200 >>lib/store.cpp
[ "$(states)" = "- - - older older older older" ]
[ "$(calls --all --resume quick lint arm64)" = "0 ctest ctest" ]
grep -q '^arm64 *older .* 200 lines of the product' build/output
# Small fixes add up.
seq 200 >lib/new.cpp
[ "$(states)" = "- - - - - - -" ]

# Each run has a new start, which it prints. A range that has failed comes first, until it passes.
first=$(calls --all new_seeds)
grep -q "The seeds start at ${first#0 ctest-}\." build/output
[ "$(calls --all new_seeds)" != "$first" ]
touch build/ctest-7.fails
[ "$(DURABILITYD_SIM_START=7 calls --all new_seeds)" = "1 ctest-7" ]
[ "$(calls --all new_seeds)" = "1 ctest-7" ]
rm build/ctest-7.fails
calls --all new_seeds | grep -qE '^0 ctest-7 ctest-[0-9]{7,}$'
calls --all new_seeds | grep -qE '^0 ctest-[0-9]{7,}$'
