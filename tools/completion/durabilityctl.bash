# bash completion for durabilityctl(1)
# shellcheck shell=bash

# Commands and options are those that the program names in its own help, so this file does not age with them.
_durabilityctl_help() { timeout 2 "$@" --help 2>/dev/null </dev/null; }

# What the daemon, or the store that is named on the line, tells; nothing when it does not answer at once.
_durabilityctl_ask() { timeout 1 "$@" 2>/dev/null </dev/null; }

# Names of topics that begin with what is typed. Only what the daemon or the store knows: a name may hold what a shell
# would expand.
_durabilityctl_topics() {
    local name quoted
    while IFS= read -r name; do
        # --names writes C escapes, which printf decodes in its format.
        # shellcheck disable=SC2059
        printf -v name -- "${name//%/%%}"
        # Before "--", such a name would be read as an option.
        [[ $name == -* && -z $options_ended ]] && continue
        printf -v quoted %q "$name"
        [[ $name == "$cur"* || $quoted == "$cur"* ]] && COMPREPLY+=("$quoted")
    done < <(_durabilityctl_ask "$@" --names)
    __ltrim_colon_completions "$cur"
}

# _init_completion sets more than is used.
# shellcheck disable=SC2034
_durabilityctl() {
    local cur prev words cword split
    _init_completion -s -n : || return
    local program=$1 command='' topic='' options_ended='' where=() usage i
    for ((i = 1; i < cword; i++)); do
        # After "--" every word is an operand.
        case ${options_ended:-${words[i]}} in
            --) options_ended=yes ;;
            --socket | --state-dir | --domain | -d)
                # A value is quoted or escaped as it was typed.
                [[ ${words[i + 1]-} == = ]] && ((i++))
                ((i + 1 < cword)) && where+=("${words[i]}" "$(dequote "${words[i + 1]}" 2>/dev/null)")
                ((i++))
                ;;
            --socket=* | --state-dir=* | --domain=*) where+=("$(dequote "${words[i]}" 2>/dev/null)") ;;
            --writer | --instance | --related | --payload | --since | --event | --topic | --format | --listen | --config | -c | --at | --bag | --flush | --hold | --map | --mode | --timeout | --version)
                # A word of its own in COMP_WORDS where "=" stands between.
                [[ ${words[i + 1]-} == = ]] && ((i++))
                ((i++))
                ;;
            -*) ;;
            *) if [[ -z $command ]]; then command=${words[i]}; else topic=${words[i]}; fi ;;
        esac
    done
    # xargs removes quotes and backslashes without expanding anything.
    topic=$(xargs printf %s <<<"$topic" 2>/dev/null)
    case $prev in
        --socket | --config | -c | --map)
            _filedir
            return
            ;;
        --state-dir | --bag)
            _filedir -d
            return
            ;;
        --mode)
            mapfile -t COMPREPLY < <(compgen -W "raw scale trinary" -- "$cur")
            return
            ;;
        --payload)
            mapfile -t COMPREPLY < <(compgen -W "hex none" -- "$cur")
            return
            ;;
        --writer | --related)
            mapfile -t COMPREPLY < <(compgen -W "$(
                _durabilityctl_ask "$program" writers ${topic:+"$topic"} "${where[@]}" --names
            )" -- "$cur")
            __ltrim_colon_completions "$cur"
            return
            ;;
        --instance)
            [[ -n $topic ]] && mapfile -t COMPREPLY < <(compgen -W "$(
                _durabilityctl_ask "$program" instances "$topic" "${where[@]}" --names
            )" -- "$cur")
            return
            ;;
        --format)
            mapfile -t COMPREPLY < <(compgen -W "openmetrics prometheus" -- "$cur")
            return
            ;;
        --topic)
            _durabilityctl_topics "$program" topics "${where[@]}"
            return
            ;;
        --event)
            mapfile -t COMPREPLY < <(compgen -W "$(_durabilityctl_help "$program" events | sed -n '/^Events:/,/^$/s/^  //p')" -- "$cur")
            return
            ;;
        --domain | -d | --since | --listen | --at | --flush | --hold | --timeout) return ;;
    esac
    $split && return
    if [[ $cur == -* && -z $options_ended ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$(
            _durabilityctl_help "$program" ${command:+"$command"} | grep -oE '^  --[a-z-]+'
        ) --help --version" -- "$cur" | awk '!seen[$0]++')
    elif [[ -z $command ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$(
            _durabilityctl_help "$program" | sed -n '/ commands:$/,/^$/s/^  \([a-z-]*\) .*/\1/p'
        )" -- "$cur")
    elif [[ -z $topic ]]; then
        usage=$(_durabilityctl_help "$program" "$command" | head -n 1)
        case $usage in
            *TOPIC*) _durabilityctl_topics "$program" topics "${where[@]}" ;;
            *PROGRAM*) mapfile -t COMPREPLY < <(compgen -c -- "$cur") ;;
            *FILE*) _filedir mcap ;;
            *PATH*) _filedir '@(mcap|db3|zstd|yaml|yml)' ;;
        esac
    fi
}
complete -F _durabilityctl durabilityctl
