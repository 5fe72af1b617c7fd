# Sourced after nodes.sh by tests of installations that need neither sudo nor systemctl. The caller defines the function
# durabilityctl, and has a daemon in domain 7.
# shellcheck shell=bash disable=SC2154

# expect_advice TEXT COMMAND...
expect_advice() {
    expect "$@"
    ! grep -E 'sudo|systemctl' "$logs/said.log" || fail "'${*:2}' advises what does not work in this installation"
}

# expect_advice_without_root FOLDER: publishes /map, and keeps the first map by name. durabilityctl must be able to write to the folder.
expect_advice_without_root() {
    local odd='sudo durabilityctl keep' words
    expect_advice 'Manual: durabilityctl(1)' durabilityctl --help
    expect_advice 'for scripts: durabilityctl status --json' durabilityctl top
    expect_advice "'durabilityctl explain /absent' says why" durabilityctl writers /absent
    expect_advice "'durabilityctl topics' lists them" durabilityctl history /absent
    expect "Nothing is kept of \"$odd\"; durabilityctl explain '$odd' says why" durabilityctl writers "$odd"

    publish map
    durabilityctl export "$1/map.mcap" --topic /map
    # The daemon words this refusal.
    expect_advice "run 'durabilityctl keep /map' first" durabilityctl import "$1/map.mcap"
    expect_advice 'To keep a topic across reboots: durabilityctl keep /' durabilityctl
    read -ra words < <(sed -n 's/^To keep a topic across reboots: //p' "$logs/said.log")
    "${words[@]}"
    expect '1 survives a reboot' durabilityctl
    crash "$publisher"
}
