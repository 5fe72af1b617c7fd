# The stages of tools/test: what each one runs, and on which files its result depends.
# shellcheck shell=bash disable=SC2034,SC2154

# ---- Inputs, as git pathspecs

no_documents=':!*.md :!*.png'
documents='man *.md LICENSE'
product="lib daemon tools/durabilityctl tools/fleet tools/preload config systemd CMakeLists.txt $no_documents"
build_rules='CMakePresets.json tools/build tools/common.sh tools/packages'
runner='tools/test tools/testing'
suites="tests :!tests/bench :!tests/package :!tests/lint $no_documents"
generators='tests/oracle tests/sim/days tests/sim/oracle_* tests/sim/random_* tests/sim/robot_days_test.cpp
    tests/sim/two_robots_test.cpp tests/sim/schedules.hpp tests/fault tests/store/model_test.cpp'
# The scripts that the stages for other ways to build and install have in common.
installs='tests/install/nodes.sh tests/install/serves_late_reader.sh tests/install/from_source.sh tests/install/consumer
    tests/install/advice.sh'
everyday="$product $build_rules $suites tools/demo* tools/completion tools/ros package.xml
    :!tests/install/debian_13.sh :!tests/install/dockerfile.sh :!tests/install/old_toolchain.sh :!tests/install/arm64.sh
    :!tests/install/from_source.sh :!tests/install/consumer :!tests/install/oci*"

all_stages=()
declare -A stage_purpose stage_inputs stage_shared

# define_stage NAME PURPOSE INPUTS SHARED: the function stage_NAME runs the stage, and builds what it needs.
# A change of INPUTS voids a pass. A small fix in the product or a change of SHARED, which other stages check, makes it older.
define_stage() {
    all_stages+=("$1")
    stage_purpose[$1]=$2 stage_inputs[$1]=$3 stage_shared[$1]="$4 $runner $no_documents"
}

# ---- Building and running

everyday_preset=release
is_packaged=no
later_labels='^(package|debian_13|fastdds_3_6|slow)$'
# These tests compute. The others run programs with real timers, and mostly wait.
computing_labels='^(unit|sim|exhaustive|fuzz|lint)$'

# configure_and_build PRESET [targets]
configure_and_build() {
    local everything=()
    case $1 in
        # tools/run and tools/package leave these out.
        debug | release) everything=(-DDURABILITYD_TESTS=ON -DDURABILITYD_PEERS=ON -DDURABILITYD_BENCH=ON) ;;
    esac
    configure "$1" "${everything[@]}" >/dev/null
    build "$@"
}

# run_ctest TITLE PRESET [ctest arguments]: the log keeps what ctest says of every test. A slot is 5 % of a core, and each
# test takes as many as its load needs.
run_ctest() {
    local log
    log=$test_logs/$(printf '%02d' "$(find "$test_logs" -type f | wc -l)")" $name: $1"
    (cd "$root" && ctest --preset "$2" -j $(($(nproc) * 20)) "${@:3}" </dev/null) | tee "$log" || return
    grep -q '(Skipped)$' "$log" || return 0
    grep -E '^(SKIPPED|private network):' "$root/build/$2/Testing/Temporary/LastTest.log" | sort -u || true
    if in_ci; then say "no test may be skipped in CI" && return 1; fi
}

# run_computing PRESET EXCLUDED_LABELS [ctest arguments], and likewise run_real_time.
run_computing() { run_ctest computing "$1" -L "$computing_labels" -LE "$2" "${@:3}"; }
run_real_time() { run_ctest 'real time' "$1" -LE "$computing_labels|$2" "${@:3}"; }

# Runs both kinds, one after the other: a simulation beside a stock peer would delay its timers.
run_tests() {
    local status=0
    run_computing "$@" || status=1
    run_real_time "$@" || status=1
    return $status
}

# install_test SCRIPT [ARGUMENT...]: a script of tests/install, which takes the stock peers of the release build.
install_test() {
    configure_and_build release tests_interop
    "$root/tests/install/$1" "$root/build/release/bin" "${@:2}"
}

# ---- The stages, in their order

define_stage quick 'the first tier' "$everyday" ''
stage_quick() {
    configure_and_build "$everyday_preset" tests_quick
    run_tests "$everyday_preset" "$later_labels" -L '^quick$'
}

define_stage full 'the other everyday suites' "$everyday" ''
stage_full() {
    configure_and_build "$everyday_preset"
    run_tests "$everyday_preset" "$later_labels|^quick$"
}

define_stage new_seeds 'generated scenarios and days from a random start' "$product $generators" 'tests/sim tests/support'
stage_new_seeds() {
    local failed_start=$results/failed-start
    configure_and_build release sim_tests unit_tests
    # A range that has failed is played until it passes: luck with the next range is no fix.
    [ ! -e "$failed_start" ] || play_seeds_from "$(cat "$failed_start")"
    echo "${DURABILITYD_SIM_START:-$(shuf -n 1 -i 1000000-999000000)}" >"$failed_start"
    play_seeds_from "$(cat "$failed_start")"
    rm "$failed_start"
}

play_seeds_from() {
    say "The seeds start at $1. To play them again: DURABILITYD_SIM_START=$1 tools/test --all new_seeds"
    DURABILITYD_SIM_START=$1 run_ctest "from $1" release -L '^new_seeds$'
}

# The everyday suites have these tests too. This stage lets a change of what they read void no other.
define_stage docs 'the tests that read the manual or the scripts' "$documents tests/lint" '*.sh tools .ci tests/interop/guides'
stage_docs() {
    configure_and_build release
    run_tests release "$later_labels" -L '^(docs|lint)$'
}

define_stage package 'the Debian packages and the container recipe, and the peers of Debian 13 and Fast DDS 3.6' \
    'tools/package tools/deb tools/container tools/build/Install* tools/build/Packaging.cmake tests/package
    tests/install/dockerfile.sh tests/install/oci* tests/install/advice.sh tests/support/debian_root.sh' "$build_rules man tests/interop tests/peers"
stage_package() {
    [ $is_packaged = yes ] || "$root/tools/package"
    configure_and_build release tests_package tests_interop benchmarks
    run_real_time release '^slow$' -L '^(package|debian_13|fastdds_3_6)$'
}

define_stage lint tools/lint 'tools/lint .clang-tidy .clang-format tests/lint/exempt.txt tests/lint/eslint.json' 'tests tools/ros'
stage_lint() { "$root/tools/lint"; }

# The simulator runs the protocol, the service and the store, and needs a quarter of the build that the stage asan does.
# Its four longest files are left to that stage.
define_stage asan_sim 'the simulator with sanitizers and costly invariants' tools/build/Sanitizers.cmake "$build_rules tests"
stage_asan_sim() {
    configure_and_build asan-sim sim_tests
    run_ctest computing asan-sim -L '^sim$' -LE '^slow$' -E '^sim/(several_daemons|no_harm|launch|stall)_test$'
}

define_stage asan 'address and undefined-behaviour sanitizers, with few seeds' tools/build/Sanitizers.cmake "$build_rules tests"
stage_asan() {
    configure_and_build asan
    run_tests asan '^(lint|fastdds_3_6|slow)$'
}

define_stage tsan 'thread sanitizer' tools/build/Sanitizers.cmake "$build_rules tests"
stage_tsan() {
    configure_and_build tsan tests_threads
    run_tests tsan '^slow$' -L '^threads$'
}

define_stage all_seeds 'the full counts of generated scenarios and days' "$generators" 'tests/sim tests/support'
stage_all_seeds() {
    configure_and_build release sim_tests unit_tests
    run_ctest computing release -L '^all_seeds$'
}

define_stage slow 'the other tests with the label slow' \
    'tests/interop/power_cut tests/interop/stories tests/interop/oracle' \
    'tests/interop tests/peers tests/support tests/oracle'
stage_slow() {
    configure_and_build release
    run_real_time release '^(all|new)_seeds$' -L '^slow$'
}

define_stage stack 'asan with stack use after return, more seeds, and the long cases' tools/build/Sanitizers.cmake "$build_rules tests"
stage_stack() {
    configure_and_build asan
    export ASAN_OPTIONS=detect_stack_use_after_return=1 DURABILITYD_SIM_RUNS=60
    run_tests asan '^(lint|fastdds_3_6)$'
}

define_stage small_buffers 'the interop suite with the socket buffers of a stock Ubuntu' \
    tests/bench/small_socket_buffers.cpp 'tests/interop tests/peers tests/support'
stage_small_buffers() {
    configure_and_build release
    export LD_PRELOAD=$root/build/release/bin/libsmall_socket_buffers.so
    run_real_time release "$later_labels" -L '^interop$'
}

define_stage debian_13 'tools/test --full and tools/run on Debian 13' \
    "$build_rules tools/run tests/install/debian_13.sh tests/support/debian_root.sh tests/support/catch2_v3" tests
stage_debian_13() { "$root/tests/install/debian_13.sh"; }

define_stage cmake 'a plain CMake build, installed and used' "$build_rules $installs" tests/peers
stage_cmake() { install_test from_source.sh cmake; }

define_stage colcon 'a colcon workspace, likewise' \
    "$build_rules $installs package.xml colcon.pkg tools/ros tests/install/ros_package.sh" tests/peers
stage_colcon() { install_test from_source.sh colcon; }

define_stage embedded 'add_subdirectory and FetchContent, likewise' "$build_rules $installs" tests/peers
stage_embedded() {
    install_test from_source.sh add_subdirectory
    install_test from_source.sh FetchContent
}

define_stage container 'the Dockerfile with its build stage, and Docker Compose; needs micromamba' \
    "$build_rules $installs tools/package tools/deb tools/container tests/install/dockerfile.sh tests/install/oci* :!*.md" tests/peers
stage_container() { install_test dockerfile.sh --with-build-stage; }

define_stage ubuntu 'the tool and library versions of Ubuntu 22.04; needs micromamba' \
    "$build_rules $installs tools/run tools/package tests/install/old_toolchain.sh" 'tests/peers tools/deb'
stage_ubuntu() { install_test old_toolchain.sh; }

define_stage arm64 'the cross-built package under qemu' \
    "$build_rules $installs tools/package tools/deb tests/install/arm64.sh" tests/peers
stage_arm64() { install_test arm64.sh; }

define_stage headers 'each header on its own' "$build_rules" ''
stage_headers() { configure_and_build release all_verify_interface_header_sets; }

define_stage format 'clang-format on all files' .clang-format 'tests/*.[ch]pp'
stage_format() {
    cd "$root" || return
    find lib daemon tools tests -name '*.hpp' -o -name '*.cpp' | grep -v '^tests/released/.*/' | sort |
        xargs clang-format --dry-run -Werror
}

define_stage debug 'the debug build, without unity units' "$build_rules" tests
stage_debug() { configure_and_build debug; }

define_stage clang 'the clang build' "$build_rules" tests
stage_clang() { configure_and_build clang-debug; }

define_stage fuzz 'the corpora, and each libFuzzer target for two minutes' tests/fuzz "$build_rules tests/support"
stage_fuzz() {
    configure_and_build fuzz fuzzers
    run_ctest computing fuzz -L '^fuzz$'
}
