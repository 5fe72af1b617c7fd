#!/usr/bin/env bash
# The guides: their manual pages are up to date, a test runs each example, and their links lead somewhere.
set -euo pipefail
cd "$1"
status=0
report() {
    echo "$*"
    status=1
}

man/generate --check || status=1

awk '/^[ >]*(```|~~~)/ && (inside = !inside) && previous !~ /^<!-- example: [a-z0-9-]+ -->$/ {
         print FILENAME ":" FNR ": the example has no name; see tests/README.md"
         failed = 1
     }
     { previous = $0 }
     END { exit failed }' man/*.md || status=1

names=$(sed -n 's/^<!-- example: \(.*\) -->$/\1/p' man/*.md | sort)
[ -n "$names" ] || report "the guides have no examples"
for name in $(uniq -d <<<"$names"); do report "two examples have the name $name"; done
for name in $names; do
    grep -rqE --include='*.sh' --include='*.cpp' "^[^#/]*example( |\(\")$name([^a-z0-9-]|$)" tests/{interop,package} ||
        report "no test runs the example $name; see tests/README.md"
done

# anchors FILE: as hosting sites derive them from the headings.
anchors() { sed -nE '/^#+ /{s/^#+ //; s/[^[:alnum:] _-]//g; s/ /-/g; s/.*/\L&/p}' "$1"; }

for file in ./*.md man/*.md lib/*.md tests/README.md; do
    while IFS='#' read -r path anchor; do
        target=$(dirname "$file")/${path:-$(basename "$file")}
        if [ ! -e "$target" ]; then
            report "$file: $path does not exist"
        elif [ -n "$anchor" ] && ! grep -qxF "$anchor" <(anchors "$target"); then
            report "$file: $target has no heading $anchor"
        fi
    done < <(grep -oP '\]\(\K[^):]+(?=\))' "$file")
done
for guide in man/*.[1-8].md; do
    grep -qF "($guide" README.md || report "README.md has no link to $guide"
done
exit $status
