"""Plays episodes with the learner's newest weights, and sends them to it. It never exits."""

import http.client
import json
import math
import os
import random
import time
from typing import Any

import policy
import torch

LONGEST, SECONDS = 200, 0.02
net = policy.network().requires_grad_(False)


def play() -> list[list[float]]:
    """Returns the state and the action of each step, until the pole falls or the cart leaves its track."""
    x, speed, angle, spin = (random.uniform(-0.05, 0.05) for _ in range(4))
    steps: list[list[float]] = []
    while len(steps) < LONGEST and abs(x) < 2.4 and abs(angle) < 0.21:
        state = [x, speed, angle * 10, spin]
        action = float(random.random() < net(torch.tensor(state)).sigmoid().item())
        steps.append([*state, action])
        push = 20 * action - 10
        x, angle = x + speed * SECONDS, angle + spin * SECONDS
        speed, spin = speed + push * SECONDS, spin + 1.5 * (9.8 * math.sin(angle) - push * math.cos(angle)) * SECONDS
    return steps


def exchange(episode: list[list[float]]) -> Any:
    """Waits for the learner, which may start later."""
    while True:
        learner = http.client.HTTPConnection(policy.HOST, policy.PORT)
        try:
            learner.request("POST", "/", json.dumps(episode))
            return json.load(learner.getresponse())
        except (OSError, http.client.HTTPException):
            time.sleep(1)
        finally:
            learner.close()


weights = exchange([])
print(f"Sampler {os.environ['LEPTON_ROLE_RANK']} has joined as process {os.getpid()}.")
while True:
    torch.nn.utils.vector_to_parameters(torch.tensor(weights), net.parameters())
    weights = exchange(play())
    time.sleep(float(os.environ.get("PAUSE_SECONDS", "0")))
