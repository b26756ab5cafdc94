#!/bin/sh
# sh -c THIS lepton-session MARK TASK-PID
#
# Kills the processes of one `lepton exec` when stdin closes or the task's own command is gone. It is a process of its
# own, so this also happens when the agent has died or stands still. The first line of stdin is the command's session.
mark=$1 task=$2
read -r session || session=
exec 3<&0 2>/dev/null
trap : USR1
(while sleep 1; do [ -d "/proc/$task" ] || kill -USR1 $$ || exit; done) 3<&- &
read -r _ <&3
trap '' USR1

# A victim may have been forking, so the search is repeated until it finds nobody.
for _ in 1 2 3 4 5 6 7 8 9; do
  marked=$(grep -lazFx -e "$mark" /proc/[0-9]*/environ)
  victims='' sessions=" $session "
  # The sessions that marked processes lead count too. A command in a container has one.
  for file in $marked; do
    file=${file#/proc/}
    victims="$victims ${file%/environ}"
    sessions="$sessions${file%/environ} "
  done
  for process in /proc/[0-9]*; do
    IFS= read -r line <"$process/stat" || continue
    line=${line##*) }
    case $line in [ZX]*) continue ;; esac
    line=${line#* * * }
    case $sessions in *" ${line%% *} "*) victims="$victims ${process#/proc/}" ;; esac
  done
  [ -n "$victims" ] || break
  # shellcheck disable=SC2086 # Each word is a process id.
  kill -KILL $victims
done
kill -KILL 0
