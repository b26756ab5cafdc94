"""Trains a small model with Detectron2's DefaultTrainer, which keeps its logs open beside its saves."""

import itertools
from collections.abc import Iterator

import tiny
import torch
from detectron2.config import CfgNode, get_cfg
from detectron2.engine import DefaultTrainer, default_argument_parser, default_setup


class Model(torch.nn.Conv2d):
    def forward(self, images: torch.Tensor) -> dict[str, torch.Tensor]:
        tiny.compute()
        return {"loss": (super().forward(images) - images).square().mean()}


class Trainer(DefaultTrainer):
    @classmethod
    def build_model(cls, _: CfgNode) -> Model:
        return Model(3, 3, 3, padding=1)

    @classmethod
    def build_train_loader(cls, _: CfgNode) -> Iterator[torch.Tensor]:
        """Detectron2 does not save its place in the data, so only a constant batch resumes exactly."""
        return itertools.repeat(torch.rand(2, 3, 8, 8))


arguments, config = default_argument_parser().parse_args(), get_cfg()
config.merge_from_list([
    "SEED", 1, "MODEL.DEVICE", "cpu", "SOLVER.MAX_ITER", tiny.STEPS, "SOLVER.CHECKPOINT_PERIOD", tiny.SAVE_EVERY,
    # Detectron2 0.6 does not save its optimizer, so the example gives that no state.
    "SOLVER.STEPS", (), "SOLVER.WARMUP_ITERS", 0, "SOLVER.MOMENTUM", 0.0,
])
default_setup(config, arguments)
trainer = Trainer(config)
trainer.resume_or_load(resume=arguments.resume)
tiny.say_start(trainer.start_iter, 1)
trainer.train()
tiny.say_weights(weight.detach().numpy() for weight in trainer.model.parameters())
