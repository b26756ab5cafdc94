#!/usr/bin/env python3
"""PyTorch on all GPUs of a gang. It resumes from its newest checkpoint, in as many processes as there are then.

torchrun starts this program once for each GPU and tells it its rank. Without torchrun it works as well, with one
process for each member: command: [python, train_torch.py].
"""
import os
import signal
import sys

import torch
import torch.distributed as dist
from torch.nn.parallel import DistributedDataParallel

CHECKPOINT = os.path.join(os.environ.get("CHECKPOINT_DIR", "."), "state.pt")
MODEL = os.path.join(os.environ.get("LEPTON_OUTPUT_DIR", "."), "model.pt")
STEPS = 1_000
SAVE_EVERY = 100
BATCH = 1024        # of all processes together: it stays the same when their number changes


def save(step, model, optimiser):
    """The first process saves for all. The file is renamed into place, so nobody ever reads half of it."""
    if dist.get_rank() != 0:
        return
    torch.save({"step": step, "model": model.state_dict(), "optimiser": optimiser.state_dict()}, CHECKPOINT + ".new")
    os.replace(CHECKPOINT + ".new", CHECKPOINT)


def restore(model, optimiser):
    """All resume from what the first process finds. Returns the step; 0: there is no checkpoint."""
    found = [None]
    if dist.get_rank() == 0 and os.path.exists(CHECKPOINT):
        found = [torch.load(CHECKPOINT, map_location="cpu", weights_only=True)]
    dist.broadcast_object_list(found)
    if found[0] is None:
        return 0
    model.load_state_dict(found[0]["model"])
    optimiser.load_state_dict(found[0]["optimiser"])
    return found[0]["step"]


def main():
    asked = []
    signal.signal(signal.SIGTERM, lambda *_: asked.append(True))
    has_gpu = torch.cuda.is_available()
    device = torch.device("cuda", int(os.environ["LOCAL_RANK"])) if has_gpu else torch.device("cpu")
    if has_gpu:
        torch.cuda.set_device(device)
    dist.init_process_group("nccl" if has_gpu else "gloo")
    rank, size = dist.get_rank(), dist.get_world_size()
    model = torch.nn.Linear(64, 1).to(device)
    optimiser = torch.optim.AdamW(model.parameters(), lr=0.01)
    first = restore(model, optimiser)
    if rank == 0:
        print(f"begins at step {first} on {size} processes", flush=True)
    parallel = DistributedDataParallel(model)
    for step in range(first + 1, STEPS + 1):
        batch = torch.randn(BATCH // size, 64, device=device)
        loss = torch.nn.functional.mse_loss(parallel(batch), batch.sum(dim=1, keepdim=True))
        optimiser.zero_grad()
        loss.backward()
        optimiser.step()
        if rank == 0 and step % 100 == 0:
            print(f"step {step} of {STEPS}: loss {loss.item():.4f}", flush=True)
        # SIGTERM does not reach all in the same step, but they must leave in the same one.
        stop = torch.tensor(float(len(asked) > 0), device=device)
        dist.all_reduce(stop, dist.ReduceOp.MAX)
        if stop or step % SAVE_EVERY == 0:
            save(step, model, optimiser)
        if stop:
            sys.exit(f"asked to stop after step {step}")
    if rank == 0:
        torch.save(model.state_dict(), MODEL)
    dist.destroy_process_group()


if __name__ == "__main__":
    main()
