"""Trains with Keras. BackupAndRestore saves after each epoch, and removes its folder at the end."""

import keras
import numpy
import tiny

keras.utils.set_random_seed(1)
rows = numpy.random.default_rng(1).normal(size=(8 * tiny.SAVE_EVERY, 4)).astype("float32")
model = keras.Sequential([keras.Input((4,)), keras.layers.Dense(1)])
model.compile(optimizer="adam", loss="mse")
notes = keras.callbacks.LambdaCallback(
    on_train_begin=lambda _: tiny.say_start(int(model.optimizer.iterations.numpy()), 1),
    on_train_batch_begin=lambda *_, **__: tiny.compute(),
)
callbacks = [keras.callbacks.BackupAndRestore("out"), keras.callbacks.TensorBoard("logs"), notes]
model.fit(rows, rows[:, 0], batch_size=8, epochs=tiny.STEPS // tiny.SAVE_EVERY, shuffle=False, callbacks=callbacks)
model.evaluate(rows, rows[:, 0])
tiny.say_weights(model.get_weights())
