# bash completion for durability-fleet(8)
# shellcheck shell=bash

# _init_completion sets more than is used.
# shellcheck disable=SC2034
_durability_fleet() {
    local cur prev words cword split usages usage='' word
    _init_completion -s || return
    case $prev in
        --config | --socket) _filedir && return ;;
        --state-dir) _filedir -d && return ;;
        --replicas | --max-bytes | --version | --site-topics | --robot-topics) return ;;
    esac
    $split && return
    # Commands and options are those that the program names in its own help.
    usages=$(timeout 2 "$1" --help 2>/dev/null </dev/null | sed -n 's/^  durability-fleet //p')
    for word in "${words[@]:1:cword-1}"; do
        [ -n "$usage" ] || usage=$(awk -v word="$word" '$1 == word' <<<"$usages")
    done
    if [[ $cur == -* ]]; then
        mapfile -t COMPREPLY < <(compgen -W "--config --help $(grep -oE -- '--[a-z-]+' <<<"$usage")" -- "$cur")
    elif [ -z "$usage" ]; then
        mapfile -t COMPREPLY < <(compgen -W "$(cut -d' ' -f1 <<<"$usages")" -- "$cur")
    elif [[ $usage == export* && $prev != export ]]; then
        _filedir mcap
    elif [[ $usage == join* ]]; then
        _filedir bundle
    fi
}
complete -F _durability_fleet durability-fleet
