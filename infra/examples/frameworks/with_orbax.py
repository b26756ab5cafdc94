"""Updates an array that is sharded over all members, and saves it with Orbax's CheckpointManager."""

import os

import jax
import numpy
import orbax.checkpoint as ocp
import tiny
from jax.experimental import multihost_utils

jax.distributed.initialize()
mesh = jax.sharding.Mesh(jax.devices(), ["members"])
sharding = jax.sharding.NamedSharding(mesh, jax.sharding.PartitionSpec("members"))
weights = jax.make_array_from_callback((1024,), sharding, lambda part: numpy.arange(1024, dtype="float32")[part])
update = jax.jit(lambda old: old + jax.numpy.sin(old.mean() + old) + 2, out_shardings=sharding)

with ocp.CheckpointManager(os.path.abspath("out"), options=ocp.CheckpointManagerOptions(max_to_keep=2)) as manager:
    if start := manager.latest_step() or 0:
        layout = {"weights": ocp.ArrayRestoreArgs(sharding=sharding)}
        weights = manager.restore(start, args=ocp.args.PyTreeRestore(restore_args=layout))["weights"]
    tiny.say_start(start, jax.process_count())
    for step in range(start + 1, tiny.STEPS + 1):
        tiny.compute()
        weights = update(weights).block_until_ready()
        if step % tiny.SAVE_EVERY == 0:
            # The pinned transfer of Orbax 0.9 does not work with newer versions of JAX.
            manager.save(step, args=ocp.args.PyTreeSave({"weights": weights}, enable_pinned_host_transfer=False))
            print(f"step {step} of {tiny.STEPS}")
tiny.say_weights([multihost_utils.process_allgather(weights, tiled=True)])
