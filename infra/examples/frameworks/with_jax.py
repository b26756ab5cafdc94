"""Joins the processes of JAX without arguments, and gathers a value from each."""

import jax
import tiny
from jax.experimental import multihost_utils

jax.distributed.initialize()
indexes = multihost_utils.process_allgather(jax.process_index())
tiny.say_start(0, len(set(indexes.tolist())))
