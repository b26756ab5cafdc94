"""What the learner and the samplers share: the network, and the learner's address."""

import os

from torch import nn

HOST = os.environ["LEPTON_ROLE_LEARNER_ADDRESSES"]
PORT = int(os.environ["LEPTON_ROLE_LEARNER_PORTS"])


def network() -> nn.Module:
    """Maps the state of cart and pole to the log-odds of a push to the right."""
    return nn.Sequential(nn.Linear(4, 16), nn.Tanh(), nn.Linear(16, 1))
