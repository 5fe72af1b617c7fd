#!/usr/bin/env bash
# Runs the steps of tools/container/Dockerfile in a Debian root, and the result in namespaces, as compose.yaml asks.
# No container engine is involved. The package of this build stands in for the build stage, unless that is asked for.
#   dockerfile.sh FOLDER_OF_THE_PEERS [--with-build-stage]
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
source_tree=$(realpath "$here/../..")
recipe=$source_tree/tools/container
path=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

instructions() { sed -e '/^#/d' -e ':a; /\\$/ { N; s/\\\n//; ba }' "$recipe/Dockerfile"; }
# argument_of INSTRUCTION: a JSON array comes as words.
argument_of() { instructions | sed -n "s/^$1 //p" | sed 's/.*\[//' | tr -d '",]'; }

# run_step USER:GROUP COMMAND_LINE
run_step() {
    unshare -mpf --mount-proc="$image/proc" env -i $path chroot --userspec="$1" "$image" sh -c "$2" </dev/null
}

build_image() {
    local verb rest words
    while read -r verb rest; do
        read -ra words <<<"$rest"
        [ "$verb" != FROM ] || image=$scratch/${words[2]:-image}
        [ ! -e "$image/is_prebuilt" ] || continue
        case "$verb $rest" in
            'FROM debian:bookworm-slim'*) cp -a "$base" "$image" ;;
            'COPY . '*)
                mkdir "$image${words[1]}"
                tar -cC "$source_tree" --anchored -X <(sed 's|^|./|' "$recipe/Dockerfile.dockerignore") . |
                    tar -xC "$image${words[1]}"
                ;;
            'COPY --from='*) compgen -G "$scratch/${words[0]#*=}${words[1]}" | xargs cp -t "$image${words[2]}" ;;
            RUN*) run_step 0:0 "$rest" ;;
            ' ' | USER* | VOLUME* | HEALTHCHECK* | ENTRYPOINT*) ;;
            *) echo "this test does not know: $verb $rest" && exit 1 ;;
        esac
    done < <(instructions)
}

user=$(argument_of USER)
volume=$(argument_of VOLUME)
if [ "$1" != --unshared ]; then
    base=$("$here/../support/debian_root.sh" bookworm)
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    if [ "${2:-}" != --with-build-stage ]; then
        (cd "$1/.." && cpack -D CPACK_COMPONENTS_ALL=daemon -D CPACK_DEBIAN_COMPRESSION_TYPE=gzip -B "$scratch/build/src/build/package")
        touch "$scratch/build/is_prebuilt"
    fi
    build_image
    # The derived image of the guide.
    run_step "$user" "$(sed -n 's/^RUN //p' "$recipe/README.md")"
    # The end of the PID namespace ends all processes of the test.
    unshare -mnpf --kill-child --mount-proc "$self" --unshared "$(realpath "$1")" "$scratch"
    exit
fi

peers=$2 scratch=$3
image=$scratch/image logs=$scratch/logs
mkdir "$logs"
# shellcheck source=tests/install/nodes.sh
. "$here/nodes.sh"
read -ra entrypoint < <(argument_of ENTRYPOINT)
read -ra health_check < <(argument_of HEALTHCHECK)
environment=("$path" "HOME=$volume" ROS_DOMAIN_ID=7)
for line in 'network_mode: host' 'ipc: host' 'read_only: true' '- ROS_DOMAIN_ID' "- state:$volume"; do
    grep -q -- "^ *$line$" "$recipe/compose.yaml" || fail "compose.yaml lacks $line"
done

# As `docker exec`.
inside() { nsenter -t "$init" -m -n -p env -i "${environment[@]}" chroot --userspec="$user" "$image" "$@"; }

# start_container [COMMAND_THAT_ENTERS_A_NETWORK...]
start_container() {
    # shellcheck disable=SC2016
    "$@" setsid unshare -mpf --mount-proc="$image/proc" sh -c 'mount -t sysfs sys "$0/sys" && exec "$@"' "$image" \
        env -i "${environment[@]}" chroot --userspec="$user" "$image" "${entrypoint[@]}" >"$logs/daemon.log" 2>&1 &
    container=$!
    await pgrep -P $container -x durabilityd
    init=$(pgrep -P $container)
    await inside "${health_check[@]}"
}

stop_container() {
    kill "$init"
    wait "$container" || fail "the daemon exits with $?"
}

reboot_host() { rm -rf /dev/shm/*; }

cover_and_keep() {
    ! run_step "$user" "${health_check[*]}" || fail "the health check passes without a daemon"
    start_container
    [ "$(stat -c %u "/proc/$init")" -ne 0 ] || fail "the daemon runs as root"
    publish map && crash "$publisher"
    publish route && crash "$publisher"
    expect_served route
    stop_container
    start_container
    expect_served route
    expect '1 message kept now' inside durabilityctl keep --hold 0s /route
    expect '2 survive a reboot' inside durabilityctl
    expect 'do not wait' inside durabilityctl keep --hold 0s /map
    ! says 'bridge network' inside durabilityctl || fail "the host's network counts as a bridge"
    stop_container
    reboot_host
    start_container
    expect_served map
    expect_served route
    inside durabilityctl verify
    stop_container
}

hide_the_configuration() {
    mount -t tmpfs -o mode=755 empty "$image/etc/durabilityd"
    start_container
    publish zones && crash "$publisher"
    expect_served zones
    stop_container
    umount "$image/etc/durabilityd"
}

fill_the_volume() {
    mount -t tmpfs -o "size=100k,uid=${user%:*}" small "$image$volume"
    reboot_host
    start_container
    start_publisher map
    await says 'unhealthy: /map' inside "${health_check[@]}"
    ! inside "${health_check[@]}" || fail "the health check passes with a full volume"
    crash "$publisher"
    stop_container
    umount "$image$volume"
}

run_on_a_bridge() {
    mount -t tmpfs tmpfs /run
    ip netns add container
    ip link add bridge0 up type bridge
    ip address add 192.0.2.1/24 dev bridge0
    ip link add veth0 up master bridge0 type veth peer name eth0 netns container
    ip -n container address add 192.0.2.2/24 dev eth0
    for link in lo eth0; do ip -n container link set $link up; done
    start_container nsenter --net=/run/netns/container
    start_publisher plan --address 192.0.2.1
    await says '/plan' inside durabilityctl
    await says 'network_mode: host' inside durabilityctl
    crash "$publisher"
    stop_container
}

# The package in any other image: no flags but the domain, and no folders.
run_as_another_user() {
    user=1000:1000 entrypoint=(durabilityd --ros-env) environment+=(HOME=/home)
    mount -t tmpfs -o mode=755 empty "$image/var/lib"
    install -d -o 1000 "$scratch/home"
    mount --bind "$scratch/home" "$image/home"
    start_container
    publish lanes && crash "$publisher"
    expect_served lanes
    expect 'survives its node and a reboot' inside durabilityctl keep /lanes
    stop_container
    [ -d "$scratch/home/.local/state/durabilityd/7" ] || fail "the store is not in the user's home"
    chown 1001 /dev/shm/durabilityd-1000
    expect 'is not a folder of this user' run_step $user 'HOME=/home durabilityd'
}

use_loopback
mount -t tmpfs shm /dev/shm
touch "$image/.dockerenv"
cp -a "$image$volume" "$scratch/volume"
mount --bind -o ro "$image" "$image"
mount --bind "$scratch/volume" "$image$volume"
mount --rbind /dev "$image/dev"
for step in cover_and_keep hide_the_configuration fill_the_volume run_on_a_bridge run_as_another_user; do
    echo "[$SECONDS s] $step"
    $step
done
echo "[$SECONDS s] passed"
