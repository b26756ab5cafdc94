"""Decides on which members the tasks of one call of srun run."""

from __future__ import annotations

import fcntl
import os
import sys
import time

from link import Message


def number(text: str | None, default: int = 0) -> int:
    """Also reads the least of a range, and the count in `gpu:a100:2`."""
    try:
        return int(text.split(":")[-1].split("-")[0]) if text else default
    except ValueError:
        sys.exit(f"srun: {text} is no number.")


class Layout:
    """A member has a slot for each task that fits. A step holds its slots by file locks, until its process ends."""

    def __init__(self, home: str, nodes: list[list[str]], options: dict[str, str]) -> None:
        self._home, self._nodes, self._options = home, nodes, options
        named = options["nodelist"].replace(",", " ").split() if "nodelist" in options else []
        barred = options.get("exclude", "").split(",")
        self._allowed = [
            node for node in range(number(options.get("relative")), len(nodes))
            if (not named or set(named) & set(nodes[node])) and not set(filter(None, barred)) & set(nodes[node])
        ]
        of_job = number(os.environ.get("SLURM_NTASKS"), len(nodes))
        usual = number(os.environ.get("SLURM_NTASKS_PER_NODE"), -(-of_job // len(nodes)))
        per_node = number(options.get("ntasks-per-node"))
        count = number(options.get("nodes"), len(named) or len(self._allowed))
        is_usual = count == len(nodes) and not per_node
        self.size = number(options.get("ntasks"), of_job if is_usual else count * (per_node or usual))
        self._count = min(count, -(-self.size // per_node) if per_node and "nodes" not in options else self.size)
        if not 0 < self._count <= len(self._allowed):
            sys.exit(f"srun: The job has no such nodes. It has {','.join(names[0] for names in nodes)}.")

        gres = next((part for part in options.get("gres", "").split(",") if part.startswith("gpu:")), None)
        asked = gres or options.get("gpus") or options.get("gpus-per-node") if self.size == 1 else None
        self._gpus = number(options.get("gpus-per-task") or asked or os.environ.get("SLURM_GPUS_PER_TASK"))
        cpus = number(options.get("cpus-per-task"))
        self._slots = max(1, number(os.environ.get("SLURM_CPUS_ON_NODE")) // cpus) if cpus else usual
        if self._gpus:
            self._slots = max(1, number(os.environ.get("SLURM_GPUS_ON_NODE")) // self._gpus)
        self._waits = bool(self._gpus or options.keys() & {"exclusive", "exact"})

    def place(self) -> dict[int, list[Message]]:
        """Returns the tasks by member. A step that wants resources of its own waits for them."""
        shares = [len(range(at, self.size, self._count)) for at in range(self._count)]
        held = {node: list[tuple[int, int]]() for node in self._allowed}
        while "overlap" not in self._options:
            with open(os.path.join(self._home, "slots"), "w") as turn:
                fcntl.flock(turn, fcntl.LOCK_EX)
                held = self._take(shares)
                if len(held) == self._count or not self._waits:
                    break
                release([slot for slots in held.values() for slot in slots])
            time.sleep(0.2)
        chosen = sorted([*held, *(node for node in self._allowed if node not in held)][: self._count])
        return self._describe(chosen, shares, held)

    def _take(self, shares: list[int]) -> dict[int, list[tuple[int, int]]]:
        """Returns the number and the descriptor of the slots that it has locked, on members with enough of them."""
        held: dict[int, list[tuple[int, int]]] = {}
        for node in self._allowed:
            if len(held) == self._count:
                break
            wanted, slots = min(shares[len(held)], self._slots), list[tuple[int, int]]()
            for slot in range(self._slots):
                if len(slots) < wanted and (fd := lock(os.path.join(self._home, f"slot-{node}-{slot}"))) is not None:
                    slots.append((slot, fd))
            if len(slots) == wanted:
                held[node] = slots
            else:
                release(slots)
        return held

    def _describe(
        self, chosen: list[int], shares: list[int], held: dict[int, list[tuple[int, int]]]
    ) -> dict[int, list[Message]]:
        addresses = ",".join(self._nodes[node][0] for node in chosen)
        each = f"{shares[0]}(x{len(shares)})" if len(set(shares)) == 1 < len(shares) else ",".join(map(str, shares))
        of_step = {
            "NTASKS": self.size, "NPROCS": self.size, "STEP_NUM_TASKS": self.size, "NNODES": len(chosen),
            "STEP_NUM_NODES": len(chosen), "STEP_NODELIST": addresses, "TASKS_PER_NODE": each,
            "STEP_TASKS_PER_NODE": each, "LAUNCH_NODE_IPADDR": self._nodes[0][0],
            **dict.fromkeys(["STEP_ID", "STEPID"], self._next_step()),
            **{
                name.upper().replace("-", "_"): self._options[name]
                for name in ("cpus-per-task", "ntasks-per-node") if name in self._options
            },
        }
        gpus = 0 if self._options.get("gpu-bind") == "none" else self._gpus
        tasks: dict[int, list[Message]] = {node: [] for node in chosen}
        rank = 0
        for at, node in enumerate(chosen):
            for local in range(shares[at]):
                own = {**of_step, "PROCID": rank, "LOCALID": local, "NODEID": at}
                variables = {f"SLURM_{name}": str(value) for name, value in own.items()}
                if len(self._nodes) > 1:
                    variables["SLURMD_NODENAME"] = self._nodes[node][0]
                slot = held[node][local][0] if local < len(held.get(node, [])) else local
                tasks[node].append({"rank": rank, "slot": slot, "gpus": gpus, "variables": variables})
                rank += 1
        return tasks

    def _next_step(self) -> int:
        with open(os.path.join(self._home, "steps"), "ab", buffering=0) as steps:
            steps.write(b".")
            return steps.tell() - 1


def lock(path: str) -> int | None:
    fd = os.open(path, os.O_CREAT | os.O_WRONLY, 0o600)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(fd)
        return None
    # A task that replaces srun holds its slot.
    os.set_inheritable(fd, True)
    return fd


def release(slots: list[tuple[int, int]]) -> None:
    for _, fd in slots:
        os.close(fd)
