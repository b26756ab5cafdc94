"""Makes a few images and a small model, and runs `yolo classify train` with the further arguments of this script."""

import sys
from pathlib import Path

import tiny
from PIL import Image
from ultralytics.cfg import entrypoint
from ultralytics.utils.callbacks import default_callbacks

for part, count in (("train", tiny.SAVE_EVERY), ("val", 1)):
    for colour in ("red", "blue"):
        Path("images", part, colour).mkdir(parents=True, exist_ok=True)
        for number in range(count):
            Image.new("RGB", (32, 32), colour).save(f"images/{part}/{colour}/{number}.png")
Path("tiny-cls.yaml").write_text("{nc: 2, backbone: [[-1, 1, Conv, [8, 8, 8]]], head: [[-1, 1, Classify, [nc]]]}")

default_callbacks["on_train_start"].append(lambda trainer: tiny.say_start(trainer.start_epoch * tiny.SAVE_EVERY, 1))
default_callbacks["on_train_batch_start"].append(lambda _: tiny.compute())
sys.argv[1:1] = [
    "classify", "train", "model=tiny-cls.yaml", "data=images", f"epochs={tiny.STEPS // tiny.SAVE_EVERY}", "imgsz=32",
    "batch=2", "device=cpu", "amp=False", "plots=False", "pretrained=False",
]
entrypoint()
