#!/usr/bin/env bash
# init, enroll, revoke and the checks, with real servers and links, in a private network and a private copy of /etc.
# tests/package/fleet_setup.sh has the real systemd.
#   provisioning.sh FOLDER_OF_THE_PROGRAMS CASE
# fleet-0.8.3.tar.gz is what 'init 127.0.0.1' and 'enroll r1 r2' of that release wrote.
set -euo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
# shellcheck source=tests/support/example.sh
. "$here/../../support/example.sh"

if [ "$1" != --unshared ]; then
    # shellcheck source=tests/support/skip.sh
    . "$here/../../support/skip.sh"
    [ "$2" != power_cut ] || [ -w /dev/loop-control ] || skip "needs a loop device"
    need_programs ip openssl /usr/sbin/nats-server
    if [ "$(id -u)" -ne 0 ] || ! unshare -mnpf --mount-proc true 2>/dev/null; then
        skip "a private /etc needs a user who may mount"
    fi
    scratch=$(mktemp -d)
    trap 'rmdir "$scratch"' EXIT
    # All processes end with the namespace.
    timeout -s KILL 600 unshare -mnpf --mount-proc --kill-child --propagation private \
        "$self" --unshared "$(realpath "$1")" "$2" "$scratch"
    exit
fi

programs=$2 test_case=$3 scratch=$4
config=/etc/nats-server.conf
drop_in=/etc/systemd/system/nats-server.service.d/10-durability-fleet.conf
running=()

erase_server() {
    rm -rf /etc/durability-fleet /etc/nats "${drop_in%/*}"
    printf 'host: 127.0.0.1\nport: 4222\n' >$config
}

prepare() {
    ip link set lo up multicast on
    mount -t tmpfs -o size=256m tmpfs "$scratch"
    cd "$scratch"
    local folder
    for folder in /etc /var/lib; do
        mkdir -p "upper$folder" "work$folder"
        mount -t overlay -o "lowerdir=$folder,upperdir=upper$folder,workdir=work$folder" overlay $folder
    done
    rm -rf /var/lib/nats
    erase_server
    mkdir -p bin /etc/systemd/system
    ln -s "$here/systemctl_mock.sh" bin/systemctl
    ln -s "${DURABILITYD_NATS_SERVER:-/usr/sbin/nats-server}" bin/nats-server
    ln -s $config a.conf
    export PATH=$scratch/bin:$programs:$PATH SERVER=$scratch/a
}

fail() {
    echo "FAILED: $*"
    tail -n 25 output ./*.log
    exit 1
}
await() {
    local deadline=$((SECONDS + 120))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || fail "timeout: $*"
        sleep 0.2
    done
}
# ends_with STATUS WORD...: runs durability-fleet.
ends_with() {
    local status=0
    durability-fleet "${@:2}" </dev/null >output 2>&1 || status=$?
    [ $status -eq "$1" ]
}
fleet() {
    echo "[$SECONDS s] \$ durability-fleet ${*:2}"
    ends_with "$@" || fail "the status is not $1"
    cat output
}
expect() { grep -qE -- "$1" output || fail "the output lacks: $1"; }
has_logged() { grep -qsE -- "$2" "$1.log"; }

# join NAME [COMPUTER]: a computer is a folder.
join() {
    mkdir -p "${2:-$1}"
    fleet 0 join "$1.bundle" --config "${2:-$1}/fleet.yaml"
}
as_site() { fleet "$@" --config site/fleet.yaml; }
is_sound() { ends_with 0 status --check --config site/fleet.yaml; }
gets_in() { await ends_with 0 status --config "$1/fleet.yaml"; }
stays_out() {
    fleet 77 status --config "$1/fleet.yaml"
    expect 'is revoked'
}

# All links share one daemon, which starts with an empty store.
start_daemon() {
    if [ ${#running[@]} -gt 0 ]; then
        kill "${running[@]}"
        wait "${running[@]}"
    fi
    rm -rf state run daemon.log
    echo 'topics: [{ topic: "/*map", storage: disk }]
limits: { reserve_disk: 1MiB }' >daemon.yaml
    durabilityd --config daemon.yaml --state-dir "$scratch/state" --runtime-dir "$scratch/run" 2>daemon.log &
    running=($!)
    await has_logged daemon event=Ready
}
start_link() {
    durability-fleet run --config "$1/fleet.yaml" --state-dir "$1/link" --socket run/control.sock 2>"$1.log" &
    running+=($!)
    await has_logged "$1" event=LinkUp
}
import_map() {
    echo 'P2 2 2 255 0 0 254 254' >map.pgm
    printf 'image: map.pgm\nresolution: 0.05\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.25\n' >map.yaml
    durabilityctl --socket run/control.sock import map.yaml
}

new_fleet() {
    fleet 0 init 127.0.0.1
    fleet 0 enroll r1 r2
    join site
    as_site 0 setup
}
released_fleet() {
    tar -xzmf "$here/fleet-0.8.3.tar.gz"
    cp -a etc/* /etc
    systemctl restart nats-server
    join site
    as_site 0 setup
}

# The copy of the image has what the file system has written to its device, as after a power cut.
case_power_cut() {
    truncate -s 128M disk.img
    mkfs.ext4 -q -E nodiscard disk.img
    mkdir /var/lib/nats after
    mount -o loop,commit=600 disk.img /var/lib/nats
    new_fleet
    join r1
    start_daemon
    start_link r1
    sync -f /var/lib/nats
    import_map
    await is_backed_up
    cp --sparse=always disk.img cut.img
    mount -o loop cut.img after
    grep -rqa OccupancyGrid after/jetstream || fail "the acknowledged backup was not on the disk"
}
is_backed_up() { durabilityctl --socket run/control.sock status | grep -q 'Backed up'; }

case_lost_robot() {
    released_fleet
    join r1 lost
    join r2
    start_daemon
    import_map
    for computer in site lost r2; do start_link $computer; done
    await has_logged lost 'event=TopicSent topic=/map'
    fleet 0 revoke r1
    stays_out lost
    await has_logged lost 'event=LinkDown.*is revoked'
    await is_sound
    expect '^r1 .* revoked +/map'
    as_site 0 status --json
    expect '"revoked":true'
    ! has_logged r2 event=LinkDown || fail "another robot was disconnected"

    fleet 0 enroll r1
    join r1
    start_daemon
    start_link r1
    await has_logged r1 'event=TopicRestored topic=/map'
    stays_out lost
    fleet 0 revoke --check r1
    gets_in r1
    gets_in r2
}

case_revocation_lasts() {
    new_fleet
    join r2
    cp $config first.conf
    cp -a /etc/durability-fleet early_backup
    cp -a site lost_site
    for computer in lost lost_again; do
        join r1 $computer
        gets_in $computer
        fleet 0 revoke r1 site
        fleet 0 enroll r1 site
    done
    join r1
    join site
    only_the_lost_stay_out() {
        for computer in r1 r2 site; do gets_in $computer; done
        for computer in lost lost_again lost_site; do stays_out $computer; done
    }
    only_the_lost_stay_out

    echo "An ordinary user prints the configuration anew."
    (cd "$programs" && setpriv --reuid nobody ./durability-fleet server-config r1 r2) >$config
    systemctl restart nats-server
    only_the_lost_stay_out

    echo "The configuration alone returns to a backup."
    cp first.conf $config
    as_site 69 status --check
    expect 'r1: RevocationIncomplete'
    fleet 0 enroll site
    only_the_lost_stay_out

    echo "The authority and the configuration return to a backup."
    rm -r /etc/durability-fleet
    mv early_backup /etc/durability-fleet
    cp first.conf $config
    fleet 0 init 127.0.0.1 --force
    only_the_lost_stay_out

    echo "The server is rebuilt from the authority alone."
    cp -a /etc/durability-fleet backup
    erase_server
    mv backup /etc/durability-fleet
    fleet 0 init 127.0.0.1
    only_the_lost_stay_out
}

# use_computer NAME: commands then run on it. A computer is a prefix with the programs and a daemon of its own.
use_computer() {
    export COMPUTER=$scratch/computers/$1
    PATH=$COMPUTER/bin:$PATH
    if [ -d "$COMPUTER" ]; then
        cd "$COMPUTER"
        return
    fi
    mkdir -p "$COMPUTER"/{bin,etc/durabilityd/conf.d}
    cd "$COMPUTER"
    local program
    for program in durabilityd durabilityctl durability-fleet; do
        : >bin/$program
        mount --bind "$programs/$program" bin/$program
    done
    printf 'store: {directory: %s/state, runtime_directory: %s/run}\nlimits: {reserve_disk: 1MiB}\n' "$PWD" "$PWD" \
        >etc/durabilityd/durabilityd.yaml
    boot_computer "${2:-0}"
}

# boot_computer DOMAIN
boot_computer() {
    rm -f daemon.log
    durabilityd --domain "$1" 2>daemon.log &
    echo $! >daemon.pid
    await has_logged daemon event=Ready
}

stop_daemon() {
    kill "$(cat daemon.pid)"
    wait "$(cat daemon.pid)"
}

switch_off() {
    systemctl stop durability-fleet.service
    stop_daemon
}

# join_installed NAME [OPTION]: the packaged link has a fixed folder, which each computer binds to its own.
join_installed() {
    mkdir -p link /var/lib/durability-fleet
    mount --bind link /var/lib/durability-fleet
    fleet 0 join "$scratch/$1.bundle" "${@:2}"
    umount /var/lib/durability-fleet
}

# import_shade SHADE TOPIC
import_shade() {
    echo "P2 2 2 255 $1 0 254 254" >map.pgm
    printf 'image: map.pgm\nresolution: 0.05\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.25\n' >map.yaml
    durabilityctl import map.yaml --topic "$2"
}

picture_of() { durabilityctl export --map seen --force --topic "$1" >/dev/null && md5sum <seen.pgm; }
all_is_well() { ends_with 0 status --check; }

installed_fleet() {
    echo '127.0.0.1 a.example' >>/etc/hosts
    fleet 0 init a.example "$@"
    fleet 0 enroll r17 r18
    use_computer site 1
    join_installed site
    expect 'Next: .*durability-fleet setup'
    fleet 0 setup
    import_shade 0 /site_map
    await has_logged link 'event=TopicSent topic=/site_map'
}

case_new_card() {
    installed_fleet --robot-topics /map,/dock
    use_computer old 7
    join_installed r17
    expect 'no backup of r17 yet'
    expect "/site_map has the site's newest state"
    import_shade 254 /map
    import_shade 0 /dock
    local good
    good=$(picture_of /map)
    await has_logged link 'event=TopicSent topic=/map'
    await has_logged link 'event=TopicSent topic=/dock'
    switch_off

    echo "The new card starts in domain 0, and the site has shortened the list."
    cd "$scratch"
    fleet 0 init a.example --force --robot-topics /map
    fleet 0 enroll r17
    use_computer new
    join_installed r17
    expect 'Needs attention: DomainDiffers: .*domain 7'
    expect "also has /dock, which is not restored"
    ! grep -q Restored output || fail "restored into domain 0"
    # shellcheck disable=SC2317
    names_the_domain() { ! durabilityctl status --check --strict >output 2>&1 && grep -q DomainDiffers output; }
    await names_the_domain
    switch_off
    boot_computer 7
    sed -i 's|^send:.*|send: [/map, /dock]|' etc/durabilityd/fleet.yaml
    join_installed r17
    expect "'send' stays \[/dock, /map\]; the bundle has \[/map\]"
    expect 'Restored /map'
    expect 'Restored /dock'
    expect 'served in DDS domain 7\.'
    [ "$(picture_of /map)" = "$good" ] || fail "another map was restored"
    switch_off

    echo "A spare that was r18 takes its place."
    use_computer spare 7
    join_installed r18
    import_shade 0 /map
    await has_logged link 'event=TopicSent topic=/map'
    join_installed r17 --force
    expect 'This computer was r18'
    expect 'Restored /map'
    [ "$(picture_of /map)" = "$good" ] || fail "the spare serves its old map"
}

# With the manual's blocks. The robots and the two sites have domains of their own, because they share a network.
case_new_site() {
    installed_fleet --robot-topics /map,/dock
    echo 'every: 2s' >>/etc/durability-fleet/robot.yaml
    local site_map robot line
    site_map=$(picture_of /site_map)
    for robot in 17 18; do
        use_computer r$robot $robot
        join_installed r$robot
        import_shade 254 /map
        durabilityctl pin /map
        await has_logged link event=PinSent
    done
    cd "$scratch"
    fleet 0 revoke r18
    cp /etc/durability-fleet/robot.yaml template

    # shellcheck disable=SC2317
    sudo() { "$@"; }
    # shellcheck disable=SC2317
    scp() { cp "$scratch/computers/${1%%:*}/${1#*:}" "$2"; }
    use_computer site
    eval "$(example fleet-site-backup)"
    mv ./*.tar.gz "$scratch"
    switch_off
    systemctl stop nats-server
    erase_server
    rm -rf /var/lib/nats "$COMPUTER/state"

    use_computer new_site 1
    mv "$scratch"/*.tar.gz .
    mkdir link
    mount --bind link /var/lib/durability-fleet
    while read -r line; do
        echo "[$SECONDS s] $line"
        if [[ $line == site* ]]; then use_computer new_site; else use_computer r17; fi
        eval "${line#*\$ }" </dev/null >output 2>&1 || fail "status $?: $line"
        cat output
    done < <(example fleet-site-rebuild)

    use_computer new_site
    # shellcheck disable=SC2317
    has_map() { all_is_well && grep -qE '^r17 .* up to date +/map' output; }
    await has_map
    # shellcheck disable=SC2317
    has_pin() { ends_with 0 history r17 /map && grep -q pinned output; }
    await has_pin
    cmp "$scratch/template" /etc/durability-fleet/robot.yaml
    [ "$(picture_of /site_map)" = "$site_map" ] || fail "the site has another map"
    use_computer r18
    fleet 77 status
    expect 'is revoked'
}

case_revoke_fails() {
    new_fleet
    join r1
    join r2
    cp $config before
    fleet 69 revoke r1 r71
    expect 'r71 is not enrolled'
    fleet 64 revoke 'r1"'
    fleet 69 revoke --check r1
    cmp before $config

    echo "The server cannot reload a new name."
    echo 'server_name: a' >>$config
    fleet 69 revoke r1
    expect 'still accepts'
    gets_in r1
    systemctl stop nats-server
    fleet 69 revoke r1
    expect 'Not confirmed'
    systemctl restart nats-server
    fleet 0 revoke --check r1
    stays_out r1

    echo "A robot was locked out by hand."
    sed -i '/"CN=r2"/,+2d' $config
    fleet 0 revoke --force r2
    fleet 0 enroll r2
    join r2 new
    gets_in new
    stays_out r2

    echo 'CN=r1,OU=' >/etc/durability-fleet/revocations
    fleet 65 enroll r1
    expect 'revocations:1'
}

# With the manual's block. The servers share one network, so each listens on an address of its own.
case_cluster() {
    fleet 0 init 127.0.0.1 127.0.0.2 127.0.0.3
    fleet 0 enroll r1
    example fleet-cluster | sed 's/192\.0\.2\./127.0.0./g' | cat $config - >common
    local node number=0 step
    for node in a b c; do
        number=$((number + 1))
        sed "s/^server_name: a/server_name: $node\nhost: 127.0.0.$number/; s/port: 6222/listen: 127.0.0.$number:6222/
             s|/var/lib/nats|&/$node|" common >$node.conf
        SERVER=$scratch/$node systemctl restart nats-server
    done
    await grep -q 'new metadata leader' a.log b.log c.log

    join r1 lost
    fleet 69 revoke r1
    expect '127.0.0.1:4222 refuses'
    expect '127.0.0.2:4222 still accepts'
    step=$(sed -n '/^  sudo /s/sudo //gp' output)
    for node in b c; do
        fleet 69 revoke r1
        expect '127.0.0.3:4222 still accepts'
        SERVER=$scratch/$node bash -c "${step/$config/$node.conf}"
    done
    await ends_with 0 revoke --check r1
    fleet 0 enroll r1
    join r1
    sed -i 's/^servers:.*/servers: 127.0.0.3/' r1/fleet.yaml lost/fleet.yaml
    stays_out lost
    # Only a user who has logged in learns that there is no stream yet.
    fleet 69 status --config r1/fleet.yaml
    expect 'the stream DUR does not answer'
}

has_heard_both() { ends_with 0 status --config site/fleet.yaml && [ "$(grep -c ' ago ' output)" -eq 2 ]; }
case_never_connected() {
    released_fleet
    join r1
    start_daemon
    start_link site
    start_link r1
    await has_heard_both
    as_site 69 status --check
    expect '^r2 +never'
    expect 'problems with r2$'
    as_site 69 status --check --json
    expect '"last_heard":0,"name":"r2"'
    fleet 0 revoke r2
    as_site 0 status --check

    echo "r1 was revoked long ago, but the running server has missed that."
    echo 'CN=r1,OU=1 unused' >>/etc/nats/revocations
    sed -i 's/"CN=r1"/"CN=r1,OU=1"/' $config
    as_site 69 status --check
    expect 'r1: RevocationIncomplete: was heard'
}

# expire FILE KEY: signs the certificate again, for this second only. OpenSSL 3.5 refuses a negative number of days.
expire() {
    cp "$1" valid.pem
    openssl x509 -in valid.pem -x509toreq -copy_extensions copy -key "$2" |
        openssl x509 -req -copy_extensions copy -CA r2/fleet-ca.pem -CAkey /etc/durability-fleet/ca.key \
            -set_serial 1 -days 0 -out "$1"
    sleep 1
}
case_expired() {
    new_fleet
    join r1
    join r2
    local file ca_key=/etc/durability-fleet/ca.key
    local -A keys=([r1/fleet.pem]=r1/fleet.key [r1/fleet-ca.pem]=$ca_key [/etc/nats/server.pem]=/etc/nats/server.key)
    for file in r1/fleet.pem r1/fleet-ca.pem /etc/nats/server.pem; do
        expire $file "${keys[$file]}"
        fleet 78 check --config r1/fleet.yaml
        expect "$file expired on"
        cp valid.pem $file
        fleet 0 check --config r1/fleet.yaml
    done
    expire r1/fleet-ca.pem $ca_key
    cat valid.pem >>r1/fleet-ca.pem
    fleet 0 check --config r1/fleet.yaml
    expire site/fleet.pem site/fleet.key
    as_site 69 status --check
    expect expired
    expire /etc/durability-fleet/ca.pem $ca_key
    fleet 78 enroll r3
    expect 'ca.pem expired on'
}

case_restart() {
    fleet 0 init 127.0.0.1
    grep -qx Restart=always $drop_in || fail "init sets up no restart"
    : >$drop_in
    fleet 0 init 127.0.0.1 --force
    [ ! -s $drop_in ] || fail "an operator's change is undone"
}

# The commands in the messages of the sources, with r1 for each operand.
suggested_commands() {
    cat "$here"/../../../tools/fleet/*/*.cpp | tr '\n' ' ' |
        sed -E 's/" +"//g; s/fleet_command\( *"([^"]*)/{fleet} \1 r1/g' |
        grep -oE "\{fleet\} [a-z][^'\"\\]*" |
        sed -E 's/^\{fleet\} //; s/\{0\}|NAME/r1/g; s/SERVER/127.0.0.1/' | sort -u
}
# follow STATUS: runs the first command that the last output suggests.
follow() {
    local words
    read -ra words < <(grep -oE "sudo durability-fleet [^']*" output) || fail "no command is suggested"
    fleet "$1" "${words[@]:2}" "${@:2}"
}
case_suggestions() {
    fleet 0 init 127.0.0.1
    mkdir site r1
    join site
    as_site 69 status
    follow 0 --config site/fleet.yaml
    fleet 0 enroll r1
    follow 0 --config r1/fleet.yaml
    systemctl stop nats-server
    fleet 69 revoke r1
    systemctl restart nats-server
    follow 0
    stays_out r1
    follow 0
    follow 0 --config r1/fleet.yaml
    gets_in r1

    # Without its cause a command may have nothing to do, but 64 is a usage error.
    local words status count=0
    while read -ra words; do
        [ "${words[0]}" != rollback ] || words+=(--socket run/control.sock)
        status=0
        durability-fleet "${words[@]}" --config site/fleet.yaml </dev/null >output 2>&1 || status=$?
        echo "${words[*]}: $status"
        ((status == 0 || (status > 64 && status <= 78))) || fail "not accepted: ${words[*]}"
        count=$((count + 1))
    done < <(suggested_commands)
    [ $count -ge 12 ] || fail "only $count commands were found"
}

prepare
"case_$test_case"
echo "[$SECONDS s] passed"
