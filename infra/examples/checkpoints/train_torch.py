#!/usr/bin/env python3
"""PyTorch: model and optimiser belong together, so each checkpoint is a set with a manifest.

The files of a set have names of their own, and manifest.json, which names them, is renamed into place last. The region
takes exactly what the manifest names, and never files of two sets.
"""
import json
import os
import signal

import torch

CHECKPOINTS = os.environ.get("CHECKPOINT_DIR", "checkpoints")
MANIFEST = os.path.join(CHECKPOINTS, "manifest.json")
STEPS = 10_000
SAVE_EVERY = 500


def restore(model, optimiser):
    """Step to resume from; 0: there is no checkpoint."""
    try:
        with open(MANIFEST, encoding="utf-8") as file:
            manifest = json.load(file)
    except FileNotFoundError:
        return 0
    device = next(model.parameters()).device
    weights, moments = manifest["files"]
    model.load_state_dict(torch.load(os.path.join(CHECKPOINTS, weights), map_location=device, weights_only=True))
    optimiser.load_state_dict(torch.load(os.path.join(CHECKPOINTS, moments), map_location=device, weights_only=True))
    return manifest["step"]


def save(step, model, optimiser):
    """Files first, the manifest last, and only then are older files removed."""
    os.makedirs(CHECKPOINTS, exist_ok=True)
    files = [f"model-{step}.pt", f"optimiser-{step}.pt"]
    torch.save(model.state_dict(), os.path.join(CHECKPOINTS, files[0]))
    torch.save(optimiser.state_dict(), os.path.join(CHECKPOINTS, files[1]))
    with open(MANIFEST + ".new", "w", encoding="utf-8") as file:
        json.dump({"step": step, "files": files}, file)
    os.replace(MANIFEST + ".new", MANIFEST)
    for name in os.listdir(CHECKPOINTS):
        if name.endswith(".pt") and name not in files:
            os.remove(os.path.join(CHECKPOINTS, name))


def main():
    device = "cuda" if torch.cuda.is_available() else "cpu"
    model = torch.nn.Linear(64, 1).to(device)
    optimiser = torch.optim.AdamW(model.parameters())
    stopping = []
    signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))

    first = restore(model, optimiser)
    print(f"begins at step {first} on {device}", flush=True)
    for step in range(first + 1, STEPS + 1):
        batch = torch.randn(256, 64, device=device)
        loss = torch.nn.functional.mse_loss(model(batch), batch.sum(dim=1, keepdim=True))
        optimiser.zero_grad()
        loss.backward()
        optimiser.step()
        if stopping or step % SAVE_EVERY == 0:
            save(step, model, optimiser)
        if stopping:
            raise SystemExit(f"asked to stop: saved step {step}")
    torch.save(model.state_dict(), os.path.join(os.environ.get("LEPTON_OUTPUT_DIR", "."), "model.pt"))


if __name__ == "__main__":
    main()
