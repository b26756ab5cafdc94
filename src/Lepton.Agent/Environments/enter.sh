#!/bin/sh
# Runs a task's command in its environment, and builds that first if it is missing. Without a command it only builds.
# The agent passes this text to `sh -c`, also inside containers, so it needs no file there.

if [ ! -e "$LEPTON_ENV_HOME/ready" ]; then
  for tool in flock timeout sync; do
    command -v $tool >/dev/null || { echo "$tool is missing. Install util-linux and coreutils." >&2; exit 1; }
  done
  (
    flock 9
    [ ! -e "$LEPTON_ENV_HOME/ready" ] || exit 0
    echo "[lepton: building the environment from ${LEPTON_SETUP_FILE:-the script of the spec}]"
    timeout -k 10 "$LEPTON_SETUP_SECONDS" /bin/sh -ec "$LEPTON_SETUP_BUILD" 9>&- || {
      code=$?
      [ $code != 124 ] || echo "The time limit of $LEPTON_SETUP_SECONDS s passed. Raise setup.timeLimit." >&2
      exit $code
    }
    # After a power cut, the mark must not stand beside files that never reached the disk.
    sync -f "$LEPTON_ENV_HOME" 2>/dev/null || sync || exit
    : >"$LEPTON_ENV_HOME/ready"
    echo "[lepton: the environment is ready]"
  ) 9>>"$LEPTON_ENV_HOME/lock" || exit
fi
[ $# != 0 ] || exit 0

# The agent records what was built before a command can change it.
while [ -n "${LEPTON_SETUP_SEAL:-}" ] && [ ! -e "$LEPTON_SETUP_SEAL" ]; do sleep 0.1; done

export PATH="$LEPTON_ENV_DIR/bin${PATH:+:$PATH}"
[ ! -e "$LEPTON_ENV_DIR/pyvenv.cfg" ] || export VIRTUAL_ENV="$LEPTON_ENV_DIR"
if [ -d "$LEPTON_ENV_DIR/conda-meta" ]; then
  export CONDA_PREFIX="$LEPTON_ENV_DIR"
  # These JSON files hold the variables of packages and of environment.yml. micromamba's own script breaks on quotes.
  while IFS= read -r lepton_pair; do
    case " ${LEPTON_SETUP_TASK_VARIABLES:-} CUDA_VISIBLE_DEVICES " in *" ${lepton_pair%%=*} "*) continue ;; esac
    [ -z "$lepton_pair" ] || export "${lepton_pair%%=*}=$(printf %b "${lepton_pair#*=}")"
  done <<PAIRS
$(grep -ahosE '"[A-Za-z_][A-Za-z0-9_]*" *: *"([^"\\]|\\.)*"' "$CONDA_PREFIX"/etc/conda/env_vars.d/* \
    "$CONDA_PREFIX/conda-meta/state" | sed -E 's/^"([^"]*)" *: *"(.*)"$/\1=\2/; s/\\"/"/g')
PAIRS
fi
unset LEPTON_ENV_HOME LEPTON_SETUP_BUILD LEPTON_SETUP_KIND LEPTON_SETUP_FILE LEPTON_SETUP_SCRIPT \
  LEPTON_SETUP_PYTHON LEPTON_SETUP_PIP LEPTON_SETUP_SECONDS LEPTON_SETUP_OWN_CACHES LEPTON_SETUP_EXTRAS \
  LEPTON_SETUP_CUDA LEPTON_SETUP_TASK_VARIABLES LEPTON_SETUP_SEAL LEPTON_SETUP_COPIES

# Conda packages set variables by scripts of their own, which are often written for bash.
for script in "$LEPTON_ENV_DIR"/etc/conda/activate.d/*.sh; do
  [ -e "$script" ] || break
  # shellcheck disable=SC2016 # The inner shell expands these.
  exec "$(command -v bash || echo sh)" -c \
    'for s in "$LEPTON_ENV_DIR"/etc/conda/activate.d/*.sh; do . "$s"; done; exec "$@"' sh "$@"
done
exec "$@"
