"""Learns from the samplers' episodes by policy gradients. It saves to out/, and resumes from there."""

import json
import os
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import policy
import torch

STEPS, EPISODES, DISCOUNT, LEARNING_RATE = 120, 12, 0.98, 0.02
SAVED = Path("out/learner.pt")
net = policy.network()
optimizer = torch.optim.Adam(net.parameters(), lr=LEARNING_RATE)
episodes: list[torch.Tensor] = []


class Exchange(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        if steps := json.loads(self.rfile.read(int(self.headers["Content-Length"]))):
            episodes.append(torch.tensor(steps))
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(json.dumps(torch.nn.utils.parameters_to_vector(net.parameters()).tolist()).encode())


def learn() -> None:
    """Makes the actions more likely after which the pole has stayed up for long."""
    steps = torch.cat(episodes)
    returns = torch.cat([1 - DISCOUNT ** torch.arange(len(one), 0, -1) for one in episodes])
    chosen = torch.distributions.Bernoulli(logits=net(steps[:, :4])[:, 0]).log_prob(steps[:, 4])
    optimizer.zero_grad()
    (-chosen * (returns - returns.mean())).mean().backward()
    optimizer.step()


first = 0
if SAVED.exists():
    first, weights, moments = torch.load(SAVED)
    net.load_state_dict(weights)
    optimizer.load_state_dict(moments)
print(f"The learner starts at step {first}.")
SAVED.parent.mkdir(exist_ok=True)
with HTTPServer((policy.HOST, policy.PORT), Exchange) as server:
    for step in range(first + 1, STEPS + 1):
        episodes.clear()
        while len(episodes) < EPISODES:
            server.handle_request()
        # The learning rate decays, so that a late update cannot ruin a good policy.
        optimizer.param_groups[0]["lr"] = LEARNING_RATE * (1 - step / STEPS)
        learn()
        length = sum(map(len, episodes)) / EPISODES
        with open(os.environ["LEPTON_METRICS_FILE"], "a") as metrics:
            print("length", length, step, file=metrics)
        if step % 10 == 0:
            torch.save((step, net.state_dict(), optimizer.state_dict()), SAVED)
            print(f"Step {step}: the pole stays up for {length:.0f} of 200 moves.")
