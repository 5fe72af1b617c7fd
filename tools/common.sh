# Sourced by tools/run, tools/test and tools/demo. Needs nothing but a Debian base system.
# shellcheck shell=bash

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

say() { printf '%s\n' "$*" >&2; }
die() {
    say "$(basename "$0"): $*"
    exit 1
}

# Runs a command as root: directly, or with sudo where that is needed.
as_root() {
    if [ "$(id -u)" -eq 0 ]; then
        "$@"
    elif command -v sudo >/dev/null; then
        sudo "$@"
    else
        die "needs root for: $* (run it as root, or install sudo)"
    fi
}

# Names in tools/packages that serve any of the given purposes.
packages_for() {
    local purposes=" $* " name purpose
    while read -r name purpose; do
        case $name in '' | '#'*) continue ;; esac
        [[ $purposes == *" $purpose "* ]] && printf '%s\n' "$name"
    done <"$root/tools/packages"
    return 0
}

is_installed() {
    # Other builds of Node.js bring their own npm, and conflict with Debian's.
    if [ "$1" = npm ] && command -v npm >/dev/null; then return 0; fi
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]
}

# Whether apt's sources have the package. Without package lists it counts as available.
is_available() {
    is_installed "$1" || [ -n "$(apt-cache madison "$1")" ] || [ -z "$(apt-cache madison dpkg)" ]
}

# Installs what is missing for the given purposes and says what that is. Does nothing the second time.
install_packages() {
    local missing=() name
    command -v dpkg-query >/dev/null || die "this is not a Debian system; needed are: $(packages_for "$@" | xargs)"
    while read -r name; do
        is_installed "$name" || missing+=("$name")
    done < <(packages_for "$@")
    [ ${#missing[@]} -eq 0 ] && return
    say "Installing with apt-get: ${missing[*]}"
    as_root apt-get -q -o DPkg::Lock::Timeout=300 update </dev/null >&2
    as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=300 \
        install --no-install-recommends "${missing[@]}" </dev/null >&2
    # The package starts a server that is open to the network. Tests start their own, in a private one.
    if [[ " ${missing[*]} " == *" nats-server "* ]] && [ -d /run/systemd/system ]; then
        as_root systemctl disable --now nats-server >&2
    fi
}

in_ci() { [ "${CI:-}" = true ]; }

# configure PRESET [cmake arguments]: warnings are errors only in CI, because a user's compiler may have new warnings.
configure() {
    local preset=$1 strict=OFF
    shift
    if in_ci; then strict=ON; fi
    (cd "$root" && cmake --preset "$preset" -DDURABILITYD_WARNINGS_AS_ERRORS=$strict "$@" </dev/null)
}

# One compiler for each processor, but no more than fit into the free memory, at 1.5 GB each.
build_jobs() {
    local jobs fitting
    jobs=$(nproc)
    fitting=$(awk '$1 == "MemAvailable:" { print int($2 / 1500000) }' /proc/meminfo)
    [ "${fitting:-$jobs}" -ge "$jobs" ] || jobs=$fitting
    echo "${CMAKE_BUILD_PARALLEL_LEVEL:-$((jobs > 0 ? jobs : 1))}"
}

# build PRESET [ninja targets]: progress goes to standard error, which leaves standard output to the program built.
build() {
    local preset=$1
    shift
    local targets=()
    [ $# -gt 0 ] && targets=(--target "$@")
    (cd "$root" && cmake --build --preset "$preset" --parallel "$(build_jobs)" "${targets[@]}" </dev/null >&2)
}

# Runs a command, says nothing while all is well, shows its output when it fails.
quietly() {
    local log status=0
    log=$(mktemp)
    "$@" >"$log" 2>&1 || status=$?
    [ "$status" -eq 0 ] || cat "$log" >&2
    rm -f "$log"
    return "$status"
}
