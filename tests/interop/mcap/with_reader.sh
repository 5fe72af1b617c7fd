#!/usr/bin/env bash
# with_reader.sh npm|rosbags FOLDER COMMAND...
# Installs an MCAP reader by other authors into FOLDER unless it is there, and runs COMMAND. That finds the reader
# through MCAP_READER_PROGRAM and MCAP_READER_SCRIPT.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
# shellcheck source=tests/support/skip.sh
. "$here/../../support/skip.sh"
reader=$1
folder=$2
shift 2

case $reader in
    npm)
        need_programs node npm
        if ! cmp -s "$here/package-lock.json" "$folder/installed"; then
            mkdir -p "$folder"
            cp "$here"/package{,-lock}.json "$folder"
            (cd "$folder" && npm ci --ignore-scripts --no-audit --no-fund) || skip "npm could not install @mcap/core"
            cp "$here/package-lock.json" "$folder/installed"
        fi
        # Node.js looks for packages beside the script.
        cp "$here/read_mcap.mjs" "$folder"
        export MCAP_READER_PROGRAM=node MCAP_READER_SCRIPT=$folder/read_mcap.mjs
        ;;
    rosbags)
        version=0.11.0
        if [ ! -e "$folder/installed-$version" ]; then
            need_programs micromamba
            rm -rf "$folder"
            micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge \
                "rosbags=$version" || skip "micromamba could not install rosbags"
            touch "$folder/installed-$version"
        fi
        export MCAP_READER_PROGRAM=$folder/bin/python MCAP_READER_SCRIPT=$here/read_bag.py
        ;;
    *)
        echo "usage: with_reader.sh npm|rosbags FOLDER COMMAND..." >&2
        exit 64
        ;;
esac
exec "$@"
