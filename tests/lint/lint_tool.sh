#!/usr/bin/env bash
# Which files tools/lint selects, in a small tree with and without git history.
set -euo pipefail
# shellcheck source=tests/support/skip.sh
. "$(dirname "$0")/../support/skip.sh"
need_programs git
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
mkdir -p "$tree"/{build,daemon,lib/sub,tools,tests/lint}
cp "$1"/tools/{lint,common.sh} "$tree/tools"
cd "$tree"

# selects "FILE..." [PATH...]
selects() {
    local selected
    selected=$(tools/lint --list "${@:2}" | xargs)
    [ "$selected" = "$1" ] || {
        echo "tools/lint --list ${*:2}: '$selected' instead of '$1'"
        exit 1
    }
}

for name in old moved renamed; do echo "int $name;" >lib/$name.cpp; done
git init -q
git add .
baseline=$(git -c user.name=test -c user.email=test@example.org commit-tree -m baseline "$(git write-tree)")
printf '%s\n' "# commit: $baseline" lib/*.cpp >tests/lint/exempt.txt
selects ""
git mv lib/moved.cpp lib/sub/moved.cpp
git mv lib/renamed.cpp lib/sub/other.cpp
touch build/generated.cpp lib/new.hpp tools/new.js tools/new.py
selects "lib/new.hpp tools/new.js tools/new.py"
selects "lib/new.hpp" lib
selects "lib/old.cpp" lib/old.cpp
rm -rf .git
selects "lib/new.hpp lib/sub/other.cpp tools/new.js tools/new.py"
