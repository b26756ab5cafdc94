#!/bin/sh
# Runs in a task, and serves one ssh connection on stdin and stdout.
#   check            fails with the reason if the task cannot serve ssh
#   user             also waits for a workspace's files, and prints the name to log in with
#   serve USER KEY   prints a new host key on one line, and then admits the owner of the public KEY
# The script travels in the query of a request, without its comments and indentation.
mode=$1
PATH=$PATH:/usr/sbin:/usr/bin:/sbin:/bin
refuse() { echo "$*" >&2; exit 127; }

{ sshd=$(command -v sshd) && command -v ssh-keygen >/dev/null; } ||
  refuse "The task has no sshd. Install openssh-server in its image, or on its node if it has no image."

# sshd admits only accounts that have a shell. nss_wrapper shows it one where the task's user has none.
account=$(id -un 2>/dev/null) || account=
case $(getent passwd "$account" 2>/dev/null) in */nologin | */false) account= ;; esac
# Without PAM, it also refuses an account whose password is locked.
! grep -qs "^$account:!" /etc/shadow || account=
user=${2:-${account:-lepton}} wrapper=
if [ "$user" != "$account" ]; then
  wrapper=libnss_wrapper.so
  if env -i LD_PRELOAD=$wrapper "$sshd" '-?' 2>&1 | grep -q $wrapper; then
    [ -z "$account" ] || refuse "The task now runs as $account, not as $user. Run lepton ssh-config again."
    refuse "The task's user $(id -u) has no account with a shell, or a locked one. Install libnss-wrapper beside sshd."
  fi
fi
[ "$mode" != check ] || exit 0

if [ -n "$WORKSPACE_IDLE_SECONDS" ]; then
  until [ -e "$LEPTON_OUTPUT_DIR/.workspace" ]; do sleep 0.2; done
  touch -c "$LEPTON_OUTPUT_DIR/.workspace"
fi
[ "$mode" != user ] || { echo "$user"; exit 0; }

# A session ends by SIGKILL and cannot clean up. So its files are deleted at once, and stay open in this shell.
files=$(mktemp -d) || refuse "The task cannot write to its temporary folder."
open=/proc/$$/fd
exec 4>"$files/passwd" 5>"$files/group" 6>"$files/authorized" 7>"$files/login" 8>"$files/config"
home=${HOME%%:*}
[ -x "$home/." ] || home=
printf '%s\n' "$user:*:$(id -u):$(id -g)::${home:-/}:/bin/sh" 'sshd:*:65534:65534::/:/bin/false' >&4
printf '%s\n' "$user:x:$(id -g):" >&5
printf '%s\n' "$3" >&6
accounts="LD_PRELOAD=$wrapper NSS_WRAPPER_PASSWD=$open/4 NSS_WRAPPER_GROUP=$open/5"

# The task's LD_LIBRARY_PATH may name another OpenSSL than the one that OpenSSH was built for.
# shellcheck disable=SC2086 # Each word is a variable.
clean() { env -i $accounts "$@"; }
clean "$(command -v ssh-keygen)" -q -t ed25519 -N '' -C '' -f "$files/key" </dev/null >&2 &&
  exec 9<"$files/key" && read -r key <"$files/key.pub"
made=$?
rm -r "$files"
[ $made = 0 ] || refuse "ssh-keygen has failed in the task."

# sshd clears the environment. A login reads it back from this shell, so no secret is in a file or a command line.
# The byte 377 is not part of UTF-8, and stands for a line break meanwhile.
# Without the session's mark, what a login starts in a workspace outlives the connection.
cat >&7 <<'LOGIN'
eval "$(export LC_ALL=C; tr '\0\n' '\n\377' <"/proc/$1/environ" |
  sed -n "/^TERM=/d; s/'/'\\\\''/g; s/^\([A-Za-z_][A-Za-z0-9_]*\)=\(.*\)/command export \1='\2'/p" | tr '\377' '\n')"
[ -z "$WORKSPACE_IDLE_SECONDS" ] || unset LEPTON_SESSION_ID
cd -P "/proc/$1/cwd" || exit
umask "$2"
SHELL=$(command -v bash) || SHELL=/bin/sh
# Before OpenSSH 9, scp runs scp on the other side, which needs an account too.
case $SSH_ORIGINAL_COMMAND in "scp "*) set -- "$3 $SSH_ORIGINAL_COMMAND" ;; *) set -- "$SSH_ORIGINAL_COMMAND" ;; esac
unset SSH_ORIGINAL_COMMAND OLDPWD
export SHLVL=2
[ -z "$1" ] || exec "$SHELL" -c "$1"
exec "$SHELL"
LOGIN

cat >&8 <<CONFIG
HostKey $open/9
AuthorizedKeysFile $open/6
AuthenticationMethods publickey
AllowUsers $user@*
StrictModes no
PermitUserRC no
PrintMotd no
LogLevel FATAL
ClientAliveInterval 60
ForceCommand exec /bin/sh $open/7 $$ $(umask) "$accounts"
CONFIG
for folder in "${sshd%/*}/../libexec" /usr/lib/openssh /usr/libexec/openssh /usr/lib/ssh /usr/libexec/ssh; do
  [ ! -x "$folder/sftp-server" ] || { echo "Subsystem sftp /usr/bin/env -i $accounts $folder/sftp-server" >&8; break; }
done

# As root, Debian's sshd needs this empty folder, which only its service creates.
[ "$(id -u)" != 0 ] || mkdir -p /run/sshd
echo "$key"
clean "$sshd" -i -e -f $open/8
exit $?
