#!/usr/bin/env bash
# A message that advises sudo or systemctl for our programs must pass through a function that fits it to the installation
# (lib/base/advice.hpp). keystore_access.hpp is left out: its advice is given only where a systemd unit runs the daemon.
set -euo pipefail
cd "$1"
# shellcheck disable=SC2016
find lib daemon tools -name '*.[ch]pp' -not -name advice.cpp -not -name keystore_access.hpp -print0 | xargs -0 perl -0777 -ne '
    my $literal = qr/"(?:\\.|[^"\\\n])*"/;
    while (m{//[^\n]*|\x27(?:\\.|[^\x27\\\n])\x27|($literal(?:\s*$literal)*)}g) {
        my ($text, $at) = ($1 // "", $-[0]);
        $text =~ s/"\s+"//g;
        next if $text !~ /sudo (durability|ROS_|chown|usermod)|(with|need) sudo|systemctl [a-z-]+ durabilityd/;
        next if substr($_, 0, $at) =~ /(format_advice\(|(shell_command|cited)\(\s*(fmt::format\()?)\s*$/;
        print "$ARGV: needs format_advice(): $text\n";
        $failed = 1;
    }
    END { $? = $failed // 0 }'
