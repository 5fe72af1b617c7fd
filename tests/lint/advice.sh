#!/usr/bin/env bash
# A message that advises sudo or systemctl for our programs must name them by the arguments of format_advice()
# (lib/base/advice.hpp). keystore_access.hpp is left out: its advice is given only where a systemd unit runs the daemon.
set -euo pipefail
cd "$1"
# shellcheck disable=SC2016
find lib daemon tools -name '*.[ch]pp' -not -name advice.cpp -not -name keystore_access.hpp -print0 | xargs -0 perl -0777 -ne '
    my $literal = qr/"(?:\\.|[^"\\\n])*"/;
    while (m{//[^\n]*|\x27(?:\\.|[^\x27\\\n])\x27|($literal(?:\s*$literal)*)}g) {
        my $text = $1 // "";
        $text =~ s/"\s+"//g;
        next if $text !~ /sudo (durability|ROS_|chown|usermod)|with sudo|systemctl restart durabilityd/;
        print "$ARGV: needs a named argument of format_advice(): $text\n";
        $failed = 1;
    }
    END { $? = $failed // 0 }'
