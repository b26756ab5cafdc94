"""Fits the slope of a line with TensorFlow's parameter servers. Only the chief ever exits."""

import tensorflow as tf

resolver = tf.distribute.cluster_resolver.TFConfigClusterResolver()
if resolver.task_type != "chief":
    tf.distribute.Server(resolver.cluster_spec(), job_name=resolver.task_type, task_index=resolver.task_id).join()

strategy = tf.distribute.ParameterServerStrategy(resolver)
with strategy.scope():
    slope = tf.Variable(0.0)


@tf.function
def descend() -> None:
    x = tf.random.normal([64])
    slope.assign_sub(0.1 * tf.reduce_mean((slope * x - 3 * x) * x))


workers = tf.distribute.coordinator.ClusterCoordinator(strategy)
for _ in range(200):
    workers.schedule(descend)
workers.join()
print(f"The slope is {float(slope.read_value()):.2f}.")
