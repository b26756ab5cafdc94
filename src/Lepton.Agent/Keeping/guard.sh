# sh -c THIS lepton-guard STATE-FOLDER KEEPER-PID
#
# Stops or pauses the tasks of an agent at the deadline in STATE-FOLDER/deadline (a second of /proc/uptime with two
# decimals). The keeper does so a little earlier: there is work here only when it was killed, was stopped or hangs.
trap : HUP INT QUIT TERM
state=$1 keeper=$2 until= ended= asked=
echo $$ >"$state/keeper/guard"

# In hundredths of a second; a file that is missing or garbled changes nothing.
read_deadline() {
    IFS= read -r line <"$state/deadline" || return 0
    case $line in
        *[!0-9.]* | *.*.* | .* | 0*) return 0 ;;
        *.??) until=${line%.*}${line#*.} ;;
    esac
}

clock() {
    IFS= read -r up </proc/uptime
    up=${up%% *}
    up=${up%.*}${up#*.}
}

# Whole seconds where sleep knows no others.
pause() {
    sleep "$(($1 / 100)).$(($1 % 100 / 10))$(($1 % 10))" || [ $? -gt 128 ] || sleep $(($1 / 100 + 1))
}

# Whoever started this shell is its parent for as long as it lives.
is_alone() {
    IFS= read -r line </proc/$$/stat
    line=${line##*) ? }
    [ "${line%% *}" != "$keeper" ]
}

# Calls "$@ FOLDER SESSION MARK" for each attempt that is not over. A record has a third line once it is.
# The last word of its first line is the policy: pause:TIME, run:TIME, or anything else for stop.
each() {
    for record in "$state"/attempts/*/pid; do
        { IFS= read -r line && IFS= read -r mark && ! IFS= read -r over; } <"$record" || continue
        line=${line#* } policy=${line##* }
        "$@" "${record%/pid}" "${line%% *}" "$mark"
    done
} 2>/dev/null

# To a whole session. Without "--": dash and busybox take it for a number that is wrong.
ask() { case $policy in pause:* | run:*) ;; *) kill -TERM "-$2" && kill -CONT "-$2" ;; esac; }
lives() { kill -0 "-$2" && somebody=1; }

# Adds what a task prints to its log, as its keeper did. The agent may be faster: whoever renames the pipe reads it.
# The pipe is open for writing for a moment, or this would wait for ever where the task has ended.
copy() {
    case $line in "$2 "?" $keeper "*) ;; *) return 0 ;; esac       # its record names another keeper as its parent
    [ -p "$1/pipe" ] && mv "$1/pipe" "$1/pipe.taken" || return 0
    log=$1/log
    [ ! -f "$1/pipe.secrets" ] || { cat "$1/pipe.secrets" >>"$log"; log=/dev/null; }   # only the keeper hides them
    (exec cat 3<>"$1/pipe.taken" <"$1/pipe.taken" 3>&- >>"$log") &
}

# A session's number may have passed to another process, whose start time differs from the record's.
is_reused() {
    IFS= read -r stat <"/proc/$1/stat" || return 1
    set -- ${stat##*) }
    case $line in *" ${20} 0 $policy") return 1 ;; esac
}

chosen() {
    sessions="$sessions$1 "
    marks="$marks$2
"
}

end() {
    case $policy in
        pause:* | run:*) [ $((-left)) -ge "${policy#*:}" ] && [ ! -f "$1/lease" ] && ! is_reused "$2" || return 0 ;;
        *) [ "$ended" != "$until" ] || return 0 ;;
    esac
    echo lapsed >"$1/lease"
    kill -KILL "-$2"
    [ ! -f "$1/kill" ] || timeout 30 /bin/sh "$1/kill" &
    chosen "$2" "$3"
}

mark_paused() { case $policy in pause:*) true >>"$1/paused" ;; esac; }

freeze() {
    case $policy in pause:*) ! is_reused "$2" || return 0 ;; *) return 0 ;; esac
    mark_paused "$1"
    if [ -f "$1/pause" ]; then
        timeout 30 /bin/sh "$1/pause" "$2" &
    else
        kill -STOP "-$2"
        chosen "$2" "$3"
    fi
}

# Sends signal $1 to the attempts that function $2 chooses, except to processes in one of the states $3.
# Again until nothing is found: victims may have been forking, and may have left their session.
signal_all() {
    sessions=' ' marks=
    each "$2"
    [ "$sessions" != ' ' ] || return 0
    for round in 1 2 3 4 5 6 7 8 9; do
        found= marked=" $(grep -lazFx -e "${marks%?}" /proc/[0-9]*/environ)"
        for process in /proc/[0-9]*; do
            IFS= read -r line <"$process/stat" || continue
            line=${line##*) }
            case $3 in *"${line%% *}"*) continue ;; esac
            line=${line#* * * }
            case "$sessions$marked" in
                *" ${line%% *} "* | *"$process/environ"*) kill "-$1" "${process#/proc/}" && found=1 ;;
            esac
        done
        [ -n "$found" ] || return 0
    done
} 2>/dev/null

while :; do
    read_deadline
    clock
    left=$((${until:-$up} - up))
    if [ $left -le 0 ] && [ -n "$until" ]; then
        signal_all KILL end ZX
        [ "$ended" = "$until" ] || { signal_all STOP freeze ZXTt; each mark_paused; }
        ended=$until
    fi
    if is_alone; then
        IFS= read -r newest <"$state/keeper/guard" && [ "$newest" = $$ ] || exit 0       # another keeper has come, with a guard of its own
        each copy
        somebody=
        each lives
        [ -n "$somebody" ] || exit 0
        [ $left -gt 300 ] || [ -n "$asked" ] || { each ask; asked=1; }
    fi
    [ $left -gt 0 ] && [ $left -lt 500 ] || left=500
    pause $left
done
