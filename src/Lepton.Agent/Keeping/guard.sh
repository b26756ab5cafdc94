# sh -c THIS lepton-guard STATE-FOLDER KEEPER-PID
#
# Ends all tasks of an agent at the deadline in STATE-FOLDER/deadline (a second of /proc/uptime with two decimals). The keeper does so a
# little earlier: there is work here only when it was killed, was stopped or hangs. One process and its sleep for all tasks.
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
each() {
    for record in "$state"/attempts/*/pid; do
        { IFS= read -r line && IFS= read -r mark && ! IFS= read -r over; } <"$record" || continue
        line=${line#* }
        "$@" "${record%/pid}" "${line%% *}" "$mark"
    done
} 2>/dev/null

# To a whole session. Without "--": dash and busybox take it for a number that is wrong.
ask() { kill -TERM "-$2" && kill -CONT "-$2"; }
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

end() {
    echo lapsed >"$1/lease"
    kill -KILL "-$2"
    [ ! -f "$1/kill" ] || timeout 30 /bin/sh "$1/kill" &
    sessions="$sessions$2 "
    marks="$marks$3
"
}

# Again until nothing is found: victims may have been forking, and may have left their session.
end_all() {
    sessions=' ' marks=
    each end
    [ "$sessions" != ' ' ] || return 0
    for round in 1 2 3 4 5 6 7 8 9; do
        found=
        for process in /proc/[0-9]*; do
            IFS= read -r line <"$process/stat" || continue
            line=${line##*) }
            case $line in [ZX]*) continue ;; esac
            line=${line#* * * }
            case $sessions in *" ${line%% *} "*) kill -KILL "${process#/proc/}" && found=1 ;; esac
        done
        for process in $(grep -lazFx -e "${marks%?}" /proc/[0-9]*/environ); do
            process=${process%/environ}
            kill -KILL "${process#/proc/}" && found=1
        done
        [ -n "$found" ] || return 0
    done
} 2>/dev/null

while :; do
    read_deadline
    clock
    left=$((${until:-$up} - up))
    if [ $left -le 0 ] && [ "$ended" != "$until" ]; then
        end_all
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
