#!/usr/bin/env python3
"""A training that can lose its machine at any moment and resumes elsewhere. Needs nothing but Python.

    python3 train.py --steps 1000 --seconds-a-step 0.05

It knows two folders, and both are optional: CHECKPOINT_DIR, where it finds the state it left, and LEPTON_OUTPUT_DIR, for
the result.
"""
import argparse
import json
import os
import signal
import sys
import time

STATE = os.path.join(os.environ.get("CHECKPOINT_DIR", "."), "state.json")
RESULT = os.path.join(os.environ.get("LEPTON_OUTPUT_DIR", "."), "result.json")


def load():
    """The state that an earlier attempt left, or a new one."""
    try:
        with open(STATE, encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return {"step": 0, "loss": 1.0, "seen": 0}


def save(state, path):
    """Written beside its place and renamed: nobody ever reads half of it."""
    with open(path + ".new", "w", encoding="utf-8") as file:
        json.dump(state, file)
    os.replace(path + ".new", path)


def train(state):
    """One step. The same steps give the same result, in however many attempts."""
    state["step"] += 1
    state["seen"] += state["step"]
    state["loss"] *= 0.999


def main():
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--steps", type=int, default=1000)
    options.add_argument("--seconds-a-step", type=float, default=0.05)
    options.add_argument("--save-every", type=int, default=20, metavar="STEPS")
    asked = options.parse_args()

    stopping = []
    signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))

    state = load()
    print(f"begins at step {state['step']}", flush=True)
    while state["step"] < asked.steps:
        time.sleep(asked.seconds_a_step)
        train(state)
        if stopping:
            save(state, STATE)
            sys.exit(f"asked to stop: saved step {state['step']}")
        if state["step"] % asked.save_every == 0:
            save(state, STATE)
    save(state, RESULT)
    print(f"done after {state['step']} steps", flush=True)


if __name__ == "__main__":
    main()
