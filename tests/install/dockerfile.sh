#!/usr/bin/env bash
# Builds tools/container/Dockerfile with buildah, and runs the image with runc, as compose.yaml asks.
#   dockerfile.sh FOLDER_OF_THE_PEERS [--with-build-stage]
# Without the option, the build stage gets the package of this build and compiles nothing. With it, the stage builds the
# source tree, and Docker Compose reads compose.yaml; that needs micromamba.
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
source_tree=$(realpath "$here/../..")

# make_ready_context BUILD_DIRECTORY: a build context whose tools/package finds its work done.
make_ready_context() {
    (cd "$1" && cpack -D CPACK_COMPONENTS_ALL=daemon -D CPACK_DEBIAN_COMPRESSION_TYPE=gzip -B "$scratch/packed")
    mkdir -p "$context/tools"
    mv "$scratch"/packed/*.deb "$context"
    printf '#!/bin/sh\ninstall -Dt /src/build/package /src/*.deb\n' | install /dev/stdin "$context/tools/package"
}

if [ "$1" != --unshared ]; then
    # shellcheck source=tests/support/skip.sh
    . "$here/../support/skip.sh"
    need_programs buildah runc openssl
    base=$("$here/../support/debian_root.sh" bookworm)
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    # shellcheck source=tests/install/oci.sh
    . "$here/oci.sh"
    context=$scratch/context compose=
    if [ "${2:-}" = --with-build-stage ]; then
        need_programs micromamba
        tools=${XDG_CACHE_HOME:-$HOME/.cache}/durabilityd/docker-compose
        context=$source_tree compose=$tools/bin/docker-compose
        [ -x "$compose" ] || micromamba create -qy -p "$tools" -c conda-forge docker-compose
    else
        make_ready_context "$1/.."
    fi
    import_image "$base" debian:bookworm-slim
    build_image durabilityd "$recipe/Dockerfile" "$context"
    mkdir "$scratch/derived"
    # shellcheck disable=SC2016
    sed -n '/^```dockerfile/,/^```$/{/^```/!p}' "$recipe/README.md" >"$scratch/derived/Dockerfile"
    build_image derived "$scratch/derived/Dockerfile" "$scratch/derived"
    unpack_image derived
    echo "[$SECONDS s] the image is built"
    # The end of the PID namespace ends all processes of the test.
    unshare -mnpf --kill-child --mount-proc env -i "PATH=$PATH" "$self" --unshared "$(realpath "$1")" "$scratch" "$compose"
    exit
fi

peers=$2 scratch=$3 compose=$4
logs=$scratch/logs
mkdir "$logs"
# shellcheck source=tests/install/nodes.sh
. "$here/nodes.sh"
# shellcheck source=tests/install/advice.sh
. "$here/advice.sh"
# shellcheck source=tests/install/oci.sh
. "$here/oci.sh"
trap remove_container EXIT
mapfile -t health_check < <(health_check_of_image)
export ROS_DOMAIN_ID=7
durabilityctl() { inside durabilityctl "$@"; }

# start_container [OVERRIDES]
start_container() {
    run_container "$@" >"$logs/daemon.log" 2>&1 &
    container=$!
    await inside "${health_check[@]}"
}

stop_container() {
    signal_container TERM
    wait "$container" || fail "the daemon exits with $?"
}

# run_once WORD...: as `docker compose run --entrypoint`.
run_once() { run_container "entrypoint: [$(printf '"%s", ' "$@")]"; }
mount_at() { echo "{type: bind, source: $1, target: $2}"; }
reboot_host() { rm -rf /dev/shm/*; }

cover_and_keep() {
    expect 'no daemon listens' run_once "${health_check[@]}"
    ! run_once "${health_check[@]}" || fail "the health check passes without a daemon"
    start_container
    [ "$(inside stat -c %u /proc/1)" = 740 ] || fail "the daemon runs as another user"
    expect 'Read-only file system' inside touch /etc/durabilityd/conf.d/rule.yaml
    publish map && crash "$publisher"
    publish route && crash "$publisher"
    expect_served route
    stop_container
    start_container
    expect_served route
    expect '1 message kept now' durabilityctl keep --hold 0s /route
    expect '2 survive a reboot' durabilityctl
    expect 'do not wait' durabilityctl keep --hold 0s /map
    ! says 'bridge network' durabilityctl || fail "the host's network counts as a bridge"
    stop_container
    reboot_host
    start_container
    expect_served map
    expect_served route
    durabilityctl verify
    stop_container
}

# The store has /map and /route in domain 7.
follow_the_advice() {
    local commands command words
    ROS_DOMAIN_ID=8 start_container
    expect_advice 'takes these settings from its environment' durabilityctl setup --yes
    expect_advice "'env ROS_DOMAIN_ID=8 durabilityctl setup --dry-run'" durabilityctl
    expect_advice 'durabilityctl import' inside env ROS_DOMAIN_ID=8 durabilityctl setup --dry-run
    mapfile -t commands < <(grep '^  durabilityctl ' "$logs/said.log")
    for command in "${commands[@]}"; do
        read -ra words <<<"$command"
        inside "${words[@]}" || fail "the container refuses: $command"
    done
    expect '2 survive a reboot' durabilityctl
    stop_container

    ROS_DOMAIN_ID='' start_container
    expect_advice 'restart the daemon with ROS_DOMAIN_ID=7 in its environment' inside env ROS_DOMAIN_ID=7 durabilityctl
    stop_container

    find "$scratch/volumes/state/7" -name '*.log' -size +100k -exec dd if=/dev/zero of={} bs=1000 seek=1 count=1 conv=notrunc status=none \;
    start_container
    expect_advice "'durabilityctl repair' in a new container" durabilityctl
    stop_container
    run_once durabilityctl repair
    run_once durabilityctl verify
}

# Also a volume without the rules of the earlier steps.
hide_the_configuration() {
    mkdir "$scratch/empty"
    find "$scratch/volumes/state" -mindepth 1 -delete
    reboot_host
    start_container "volumes: [$(mount_at "$scratch/empty" /etc/durabilityd)]"
    publish zones && crash "$publisher"
    expect_served zones
    expect_advice_without_root /tmp
    echo 'network: {multicast: false}' >"$scratch/empty/durabilityd.yaml"
    expect_advice 'To do: restart the container' durabilityctl
    stop_container
}

pass_on_the_profiles() {
    local name check=(run_once durabilityd --ros-env --check-config)
    while read -r name; do
        grep -qE "^[ -]*$name(:|$)" "$recipe/compose.yaml" || fail "compose.yaml does not pass on $name"
    done < <(sed -n 's/^ *"\([A-Z0-9_]*\)".*/\1/p' "$source_tree/lib/config/ros_variables.hpp")

    local cyclone='<CycloneDDS><Domain><General><Transport>udp6</Transport></General></Domain></CycloneDDS>'
    echo "$cyclone" >"$scratch/cyclonedds.xml"
    echo '<profiles><transport_descriptors><transport_descriptor><transport_id>six</transport_id><type>UDPv6</type>
        </transport_descriptor></transport_descriptors><participant profile_name="robot" is_default_profile="true">
        <rtps><userTransports><transport_id>six</transport_id></userTransports></rtps></participant></profiles>' \
        >"$scratch/fastdds.xml"
    expect 'ipv6: false' "${check[@]}"
    CYCLONEDDS_URI=$cyclone expect 'ipv6: true' "${check[@]}"
    CYCLONEDDS_URI=file://$scratch/cyclonedds.xml CYCLONEDDS_FILES=$scratch/cyclonedds.xml expect 'ipv6: true' "${check[@]}"
    FASTDDS_DEFAULT_PROFILES_FILE=$scratch/fastdds.xml expect 'ipv6: true' "${check[@]}"
    FASTRTPS_DEFAULT_PROFILES_FILE=$scratch/fastdds.xml expect 'ipv6: true' "${check[@]}"
    echo '{"ROS_DISCOVERY_SERVER": ""}' >"$scratch/fastdds.json"
    # shellcheck disable=SC2016
    FASTDDS_ENVIRONMENT_FILE=$scratch/fastdds.json expect ROS_DISCOVERY_SERVER run_once sh -c 'cat $FASTDDS_ENVIRONMENT_FILE'
}

pass_on_the_keystore() {
    local keystore=/home/robot/keystore enclave
    local latched=("${latched[@]}" --enclave "$keystore/enclaves/node")
    local -x ROS_SECURITY_ENABLE=true ROS_SECURITY_KEYSTORE=$keystore
    mount -t tmpfs -o mode=700 home /home
    "$here/../package/ros2" security create_keystore $keystore 2>"$logs/keystore.log"
    for enclave in /node /durabilityd; do
        "$here/../package/ros2" security create_enclave $keystore $enclave 2>"$logs/keystore.log"
    done
    # Only its owner can read a new key.
    expect_advice "$keystore/enclaves/durabilityd/key.pem', as root on the host" run_once durabilityd --ros-env --check-config --quiet
    sh -ec "$(grep -o "chgrp [^']*" "$logs/said.log")"

    expect $keystore/enclaves/durabilityd/key.pem run_once find $keystore
    ! grep ca.key.pem "$logs/said.log" || fail "the container has the key of the authority"
    ! grep enclaves/node "$logs/said.log" || fail "the container has the enclave of a node"
    reboot_host
    start_container
    publish secret && crash "$publisher"
    expect_served secret
    stop_container
    umount /home
}

fill_the_volume() {
    mount -t tmpfs -o size=100k,uid=740 small "$scratch/volumes/state"
    reboot_host
    start_container
    start_publisher map
    await says 'unhealthy: /map' inside "${health_check[@]}"
    ! inside "${health_check[@]}" || fail "the health check passes with a full volume"
    crash "$publisher"
    stop_container
    umount "$scratch/volumes/state"
}

run_on_a_bridge() {
    mount -t tmpfs tmpfs /run
    ip netns add container
    ip link add bridge0 up type bridge
    ip address add 192.0.2.1/24 dev bridge0
    ip link add veth0 up master bridge0 type veth peer name eth0 netns container
    ip -n container address add 192.0.2.2/24 dev eth0
    for link in lo eth0; do ip -n container link set $link up; done
    start_container 'network_mode: ns:/run/netns/container'
    start_publisher plan --address 192.0.2.1
    await says '/plan' durabilityctl
    await says 'network_mode: host' durabilityctl
    crash "$publisher"
    stop_container
}

# The package in any other image: no flags but the domain, and no folders.
run_as_another_user() {
    local other
    other="{user: '1000:1000', entrypoint: [durabilityd, --ros-env], environment: {HOME: /home, ROS_DOMAIN_ID: },
        volumes: [$(mount_at "$scratch/var-lib" /var/lib), $(mount_at "$scratch/home" /home)]}"
    rm "$scratch/root/usr/share/durabilityd/container"
    mkdir "$scratch/var-lib"
    install -d -o 1000 "$scratch/home"
    start_container "$other"
    publish lanes && crash "$publisher"
    expect_served lanes
    expect 'survives its node and a reboot' durabilityctl keep /lanes
    expect_advice "'durabilityctl explain /absent'" durabilityctl writers /absent
    stop_container
    [ -d "$scratch/home/.local/state/durabilityd/7" ] || fail "the store is not in the user's home"
    chown 1001 /dev/shm/durabilityd-1000
    expect_advice 'is not a folder of this user' run_container "$other"
}

use_loopback
mount -t tmpfs shm /dev/shm
for step in cover_and_keep follow_the_advice hide_the_configuration pass_on_the_profiles pass_on_the_keystore \
    fill_the_volume run_on_a_bridge run_as_another_user; do
    echo "[$SECONDS s] $step"
    $step
done
echo "[$SECONDS s] passed"
