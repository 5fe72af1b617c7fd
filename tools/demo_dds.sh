# `tools/demo dds`: a keyed PERSISTENT table, and a history. Sourced by tools/demo, inside its private network.
# A sample's number is its value.
# shellcheck shell=bash disable=SC2154

table=(--topic Setpoints --type keyed)
ctl() { "$bin/durabilityctl" "$@" --socket "$work/run/control.sock"; }

# start_table_writer OPTION...: a Cyclone DDS writer that takes orders from descriptor 9.
start_table_writer() {
    : >"$work/writer"
    "$bin/peer_cyclone" pub "${table[@]}" --durability persistent --autodispose no "$@" \
        <"$work/stdin" >"$work/writer" 2>&1 &
    writer=$!
}

# values_of KEY: the values that the reader has taken for the key, in order of arrival.
values_of() { sed -n "s/^SAMPLE .* id=$1 seq=\([0-9]*\) .* ok=1 .* valid=1 .*/\1/p" "$work/reader"; }

# read_table PROGRAM VENDOR: a late reader, which must end with the stored rows and follow the second writer.
read_table() {
    local key state last rows='' live
    "$bin/$1" sub "${table[@]}" --durability transient_local --report states --expect 40 --settle 0 --timeout 60 \
        --expect-states "1=ALIVE:104 2=ALIVE:102 3=DISPOSED 4=ALIVE" >"$work/reader" 2>&1 </dev/null ||
        { cat "$work/reader" >&2 && die "the $2 reader does not end with the table"; }
    while read -r key state last; do
        if [ "$state" = DISPOSED ]; then last=disposed; fi
        rows+="   $key = $last"
    done < <(sed -n 's/^STATE .* instance=\([0-9]*\) state=\([A-Z_]*\) .* last=\([0-9]*\) .*/\1 \2 \3/p' "$work/reader")
    note "$(printf '%-12s' "$2:")$rows"
    live=$(values_of 4)
    [ "$(head -n 1 <<<"$live")" -ge 1000 ] || die "the $2 reader got the outdated value of key 4"
    [ "$(tail -n 1 <<<"$live")" = "$(sort -n <<<"$live" | tail -n 1)" ] || die "the $2 reader ends with an old value"
}

# read_history PROGRAM VENDOR: a late reader, which must get the last 100 samples and then follow the writer.
read_history() {
    local first last count old
    "$bin/$1" sub --topic Readings --durability transient_local --history keep_all --expect 250 --settle 0 --timeout 60 \
        >"$work/reader" 2>&1 </dev/null || { cat "$work/reader" >&2 && die "the $2 reader gets too few samples"; }
    # A sample is old if it was written before the first one from the daemon (vendor id 017f) arrived.
    read -r first last count old < <(awk '/^SAMPLE .* ok=1 .* valid=1 / {
            for (i = 2; i <= NF; i++) { split($i, pair, "="); field[pair[1]] = pair[2] }
            number = field["seq"] + 0
            written[number] = field["src_ts"] + 0
            if (!first || number < first) first = number
            if (number > last) last = number
            if (!replayed && / pub=017f/) replayed = field["taken_ts"] + 0
        }
        END {
            for (number in written) { count++; if (written[number] < replayed) old++ }
            print first, last, count, old + 0
        }' "$work/reader")
    note "$(printf '%-12s' "$2:")   samples $first to $last: $old of the history, and $((count - old)) new ones"
    [ "$old" -ge 100 ] || die "the $2 reader lacks a part of the last 100 samples"
    [ "$count" -eq $((last - first + 1)) ] || die "the $2 reader has a gap"
}

title "1. A writer fills a table and exits"
start_daemon
note "The daemon runs with the packaged configuration, which has no rule for this topic."
note "A Cyclone DDS writer (PERSISTENT, autodispose off) of the keyed topic Setpoints sets"
note "4 = 100, 1 = 101, 2 = 102 and 3 = 103, changes 1 to 104, disposes 3, and exits."
start_table_writer --start-seq 100 --ops "w4 w1 w2 w3 w1 d3"
wait_for "$work/writer" ACKED
echo exit >&9
wait "$writer"
writer=

title "2. The daemon crashes (kill -9) and starts again"
{ kill -KILL "$daemon" && wait "$daemon"; } 2>/dev/null || [ $? -eq 137 ] || die "the daemon had ended by itself"
start_daemon
note "What it has on disk:"
ctl topics | sed 's/^/     /'

title "3. A second writer keeps publishing"
note "It sets key 4 to 1000, 1001, and so on, 20 times a second, and knows nothing of the other keys."
start_table_writer --start-seq 1000 --first-key 4 --rate 20 --burst 5
wait_for "$work/writer" ACKED

title "4. A reader of each vendor starts late"
read_table peer_cyclone "Cyclone DDS"
read_table peer_fastdds "Fast DDS"
kill -0 "$writer" || die "the second writer has ended"
kill_writer 2>/dev/null

title "5. The last 100 samples, beside a live writer"
note "A Cyclone DDS writer (PERSISTENT) of the topic Readings asks for the last 100 samples in its"
note "DURABILITY_SERVICE, and writes 50 a second. It keeps none of them for late readers itself."
: >"$work/writer"
"$bin/peer_cyclone" pub --topic Readings --durability persistent --durability-service keep_last:100 --rate 50 --burst 50 \
    <"$work/stdin" >"$work/writer" 2>&1 &
writer=$!
wait_for "$work/writer" "ACKED 150"
read_history peer_cyclone "Cyclone DDS"
read_history peer_fastdds "Fast DDS"
kill -0 "$writer" || die "the writer of Readings has ended"
kill_writer 2>/dev/null

title "Result"
note "Both readers have keys 1 to 3 as the first writer left them, and the second writer's newest value of key 4."
note "Neither got the outdated 4 = 100. Both got the last 100 readings, and the new ones without a gap."
note "No program was changed, and none knows of the daemon."
