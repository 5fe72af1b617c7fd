# Sourced by examples.sh: a freshly installed machine, its user's commands, and stock peers.
# The caller has its own mount, network and PID namespaces, and sets $here, $programs and $scratch.
# shellcheck shell=bash disable=SC2154

fail() {
    echo "FAILED: $*"
    tail -n 25 output ./*.log
    exit 1
}

await() {
    local deadline=$((SECONDS + 120))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || fail "timeout: $*"
        sleep 0.1
    done
}

# The packaged configuration and an empty store, at their default paths.
install_and_start() {
    ip link set lo up multicast on
    ip route add 224.0.0.0/4 dev lo
    cd "$scratch" || exit
    mount -t tmpfs tmpfs /run
    local folder
    for folder in /etc /var/lib; do
        mkdir -p "/run/upper$folder" "/run/work$folder"
        mount -t overlay -o "lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder" overlay $folder
        rm -rf "${folder:?}"/{durabilityd,durability-fleet,nats}
        mkdir $folder/durabilityd
    done
    mkdir bin store
    mount --bind store /var/lib/durabilityd
    cp -r "$here"/../../../config/{durabilityd.yaml,conf.d} /etc/durabilityd
    ln -s "$here/systemctl_mock.sh" bin/systemctl
    ln -s "$here/../../package/ros2" bin/ros2
    printf '#!/bin/sh\nexec "$@"\n' | install /dev/stdin bin/sudo
    export HOME=$scratch PATH=$scratch/bin:$programs:$PATH:/usr/sbin
    systemctl start durabilityd
}

# Loses the topics in memory.
reboot_machine() {
    systemctl stop durabilityd
    rm -r /run/durabilityd
    systemctl start durabilityd
}

# add_remote_host on|off: a second host, on a link with or without multicast.
add_remote_host() {
    ip netns add remote
    ip link add eth0 type veth peer name eth0 netns remote
    ip address add 192.0.2.7/24 dev eth0
    ip link set eth0 up multicast "$1"
    ip -n remote address add 192.0.2.8/24 dev eth0
    ip -n remote link set eth0 up multicast "$1"
    ip -n remote link set lo up
    await shows 'state UP' ip link show eth0
    await shows 'state UP' ip -n remote link show eth0
    echo '192.0.2.8 base.example' >>/etc/hosts
}

# ---- The user

says() { [[ $(tr -s ' \r\n' ' ' <output) == *"$1"* ]]; }
expect() { says "$1" || fail "the output lacks: $1"; }
# shows TEXT COMMAND...
shows() { "${@:2}" >output 2>&1 && says "$1"; }

# Prints "y" for each question in the output, until the commands have ended.
answer() {
    local answered=0
    until [ -e ended ]; do
        if [ "$(grep -ciF '[y/n]' output)" -gt $answered ]; then
            echo y
            answered=$((answered + 1))
        fi
        sleep 0.05
    done
}

# run_example NAME: on a terminal. Each command must succeed.
run_example() {
    { echo "trap 'touch ~/ended' EXIT" && example "$1"; } >commands
    rm -f ended
    : >output
    answer | script -qec 'bash -e commands' /dev/null >>output || fail "$1 exits with status $?"
    cat output
}

# configure_example NAME reload|restart
configure_example() {
    example "$1" >>/etc/durabilityd/durabilityd.yaml
    durabilityd --check-config --quiet >output 2>&1 || fail "$1 is refused"
    [ ! -s output ] || fail "$1 causes a warning"
    if [ "$2" = reload ]; then durabilityctl reload; else systemctl restart durabilityd; fi
}

# make_map NAME SHADE: a Nav2 map.
make_map() {
    printf 'P2 2 2 255 %s 0 254 254\n' "$2" >"$1.pgm"
    printf 'image: %s.pgm\nresolution: 0.05\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.25\n' "$1" >"$1.yaml"
}

# expect_map NAME SHADE: the image of an exported map is that of make_map.
expect_map() { [ "$(tail -c 4 "$1.pgm" | od -An -tu1 | xargs)" = "$2 0 254 254" ] || fail "$1.pgm is another map"; }

# ---- Peers

peer=(peer_cyclone)
peer_options=(--durability transient_local --reliability reliable --history keep_last:1 --timeout 120)

# publish TOPIC NUMBER OPTION...: returns when the sample is acknowledged. The publisher stays, in a process group of its own.
publish() {
    : >publisher.log
    exec {orders}> >(exec setsid "${peer[@]}" pub "${peer_options[@]}" --topic "${1/#\//rt/}" --start-seq "$2" --count 1 \
        --wait-matched 1 "${@:3}" >>publisher.log 2>&1)
    publisher=$!
    echo wait_acks >&"$orders"
    await grep -q ACKED publisher.log
}
has_ended() { [ ! -e "/proc/$publisher/exe" ]; }
crash() {
    kill -KILL "$publisher"
    await has_ended
}
shut_down() {
    echo exit >&"$orders"
    await has_ended
}

# late_subscriber TOPIC 'NUMBER...' OPTION...: it must get exactly these samples.
late_subscriber() {
    local got
    setsid -w "${peer[@]}" sub "${peer_options[@]}" --topic "${1/#\//rt/}" --history keep_all --expect "$(wc -w <<<"$2")" \
        --settle 0.3 "${@:3}" </dev/null >output 2>&1 || fail "the subscriber of $1 exits with status $?"
    got=$(sed -n 's/^SAMPLE.* seq=\([0-9]*\) .*ok=1 .*valid=1.*/\1/p' output | sort | xargs)
    [ "$got" = "$2" ] || fail "the subscriber of $1 gets '$got' instead of '$2'"
}

# survives_crash TOPIC
survives_crash() {
    publish "$1" 1 --node mapper
    crash
    late_subscriber "$1" 1
}
