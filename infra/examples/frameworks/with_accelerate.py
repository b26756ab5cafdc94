"""Trains with accelerate. Each rank draws random batches, so it needs its own saved generator."""

import pathlib

import tiny
import torch
from accelerate import Accelerator
from tqdm import tqdm

accelerator = Accelerator(cpu=True)
torch.manual_seed(accelerator.process_index)
model = torch.nn.Linear(4, 1)
model, optimizer = accelerator.prepare(model, torch.optim.Adam(model.parameters()))
done = max((int(folder.name) for folder in pathlib.Path("out").glob("[0-9]*")), default=0)
if done:
    accelerator.load_state(f"out/{done}")
tiny.say_start(done, accelerator.num_processes)
for step in tqdm(range(done + 1, tiny.STEPS + 1), disable=not accelerator.is_main_process):
    tiny.compute()
    batch = torch.randn(8, 4)
    optimizer.zero_grad()
    accelerator.backward(torch.nn.functional.mse_loss(model(batch), batch[:, :1]))
    optimizer.step()
    if step % tiny.SAVE_EVERY == 0:
        accelerator.save_state(f"out/{step}")
tiny.say_weights(weight.detach().numpy() for weight in model.parameters())
