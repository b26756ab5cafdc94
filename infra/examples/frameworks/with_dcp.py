"""Updates a sharded tensor, and saves it with torch.distributed.checkpoint: one shard for each rank."""

import pathlib

import tiny
import torch
from torch import distributed
from torch.distributed import checkpoint, tensor

distributed.init_process_group("gloo")
ranks = distributed.get_world_size()
weights = tensor.distribute_tensor(torch.arange(24.0), tensor.init_device_mesh("cpu", (ranks,)), [tensor.Shard(0)])
done = max((int(file.parent.name) for file in pathlib.Path("out").glob("*/.metadata")), default=0)
if done:
    checkpoint.load({"weights": weights}, checkpoint_id=f"out/{done}")
tiny.say_start(done, ranks)
for step in range(done + 1, tiny.STEPS + 1):
    tiny.compute()
    weights.add_(weights.full_tensor().mean().item() / 1000)
    if step % tiny.SAVE_EVERY == 0:
        checkpoint.save({"weights": weights}, checkpoint_id=f"out/{step}")
tiny.say_weights([weights.full_tensor().numpy()])
distributed.destroy_process_group()
