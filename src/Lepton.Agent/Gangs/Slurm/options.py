"""Separates the options of srun from its command."""

from __future__ import annotations

import sys

LETTERS = {
    "A": "account", "B": "extra-node-info", "b": "begin", "C": "constraint", "c": "cpus-per-task", "D": "chdir",
    "d": "dependency", "E": "preserve-env", "e": "error", "G": "gpus", "H": "hold", "I": "immediate", "i": "input",
    "J": "job-name", "K": "kill-on-bad-exit", "k": "no-kill", "L": "licenses", "l": "label", "M": "clusters",
    "m": "distribution", "N": "nodes", "n": "ntasks", "O": "overcommit", "o": "output", "p": "partition",
    "Q": "quiet", "q": "qos", "r": "relative", "S": "core-spec", "s": "oversubscribe", "T": "threads", "t": "time",
    "u": "unbuffered", "v": "verbose", "W": "wait", "w": "nodelist", "X": "disable-status", "x": "exclude",
    "Z": "no-allocate",
}

# These take no value, or take it only in the same word.
FLAGS = {
    "bcast", "compress", "container-entrypoint", "container-mount-home", "container-readonly", "container-remap-root",
    "container-writable", "contiguous", "disable-status", "exact", "exclusive", "hold", "immediate",
    "kill-on-bad-exit", "label", "multi-prog", "nice", "no-allocate", "no-container-entrypoint",
    "no-container-mount-home", "no-container-remap-root", "no-kill", "overcommit", "overlap", "oversubscribe",
    "preserve-env", "propagate", "pty", "quiet", "quit-on-interrupt", "spread-job", "unbuffered", "use-min-nodes",
    "verbose", "whole", "x11",
}

NAMES = FLAGS | set(LETTERS.values()) | {
    "accel-bind", "comment", "container", "container-env", "container-image", "container-mounts", "container-name",
    "container-workdir", "cores-per-socket", "cpu-bind", "cpu-freq", "cpus-per-gpu", "environment", "epilog",
    "export", "gpu-bind", "gpu-freq", "gpus-per-node", "gpus-per-task", "gres", "gres-flags", "het-group", "hint",
    "jobid", "mem", "mem-bind", "mem-per-cpu", "mem-per-gpu", "mpi", "network", "ntasks-per-core", "ntasks-per-gpu",
    "ntasks-per-node", "ntasks-per-socket", "open-mode", "prolog", "reservation", "signal", "sockets-per-node",
    "task-epilog", "task-prolog", "threads-per-core", "tmp",
}


def whole(name: str) -> str:
    name = "ntasks-per-node" if name == "tasks-per-node" else name.replace("_", "-")
    longer = [known for known in NAMES if known.startswith(name)]
    return longer[0] if len(longer) == 1 else name


def parse(arguments: list[str]) -> tuple[dict[str, str], list[str]]:
    """Returns the options by their long names, and the command."""
    options: dict[str, str] = {}
    words = list(arguments)
    while words and words[0].startswith("-") and (word := words.pop(0)) != "--":
        if word.startswith("--"):
            name, equals, value = word[2:].partition("=")
            name = whole(name)
            if not equals and name not in NAMES:
                sys.exit(f"srun: Lepton does not know {word}. Remove it, or write it as {word}=VALUE.")
            options[name] = value if equals or name in FLAGS or not words else words.pop(0)
            continue
        for at, letter in enumerate(word[1:], 2):
            if letter not in LETTERS:
                sys.exit(f"srun: Lepton does not know -{letter}. Remove it.")
            name, rest = LETTERS[letter], word[at:]
            if name in FLAGS and not (letter in "IKk" and rest[:1].isdigit()):
                options[name] = ""
                continue
            options[name] = rest if rest or not words else words.pop(0)
            break
    if not words:
        sys.exit("srun: There is no command.")
    if ":" in words or options.keys() & {"multi-prog", "het-group"}:
        sys.exit("srun: Lepton starts one command in a step. Call srun for each, with & and wait.")
    return options, words
