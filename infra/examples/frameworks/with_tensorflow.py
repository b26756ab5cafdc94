"""Trains with MultiWorkerMirroredStrategy. All workers save, and all restore what the chief has saved."""

import tensorflow as tf
import tiny

strategy = tf.distribute.MultiWorkerMirroredStrategy()
worker = strategy.cluster_resolver.task_id or 0
with strategy.scope():
    weights = tf.Variable(tf.ones(4))
state = tf.train.Checkpoint(weights=weights, step=tf.Variable(0))
state.restore(tf.train.latest_checkpoint("out"))
saves = tf.train.CheckpointManager(state, f"scratch-{worker}" if worker else "out", max_to_keep=2)
mean_gradient = tf.function(lambda: strategy.reduce("MEAN", strategy.run(lambda: weights + worker + 1), axis=None))
tiny.say_start(int(state.step), strategy.num_replicas_in_sync)
while state.step < tiny.STEPS:
    tiny.compute()
    weights.assign_sub(mean_gradient() / 1000)
    if state.step.assign_add(1) % tiny.SAVE_EVERY == 0:
        saves.save()
tiny.say_weights([weights.numpy()])
