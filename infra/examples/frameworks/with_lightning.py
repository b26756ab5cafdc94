"""Trains with Lightning, which saves after each epoch."""

import os

import lightning
import tiny
import torch
from lightning.pytorch.callbacks import ModelCheckpoint


class Regression(lightning.LightningModule):
    def __init__(self) -> None:
        super().__init__()
        self.line = torch.nn.Linear(4, 1)

    def configure_optimizers(self) -> torch.optim.Optimizer:
        return torch.optim.Adam(self.parameters())

    def on_train_start(self) -> None:
        tiny.say_start(self.global_step, self.trainer.world_size)

    def training_step(self, batch: torch.Tensor) -> torch.Tensor:
        tiny.compute()
        return torch.nn.functional.mse_loss(self.line(batch), batch[:, :1])


lightning.seed_everything(1)
nodes, model = int(os.environ.get("WORLD_SIZE", "1")), Regression()
rows = torch.randn(nodes, 8 * tiny.SAVE_EVERY, 4)[int(os.environ.get("RANK", "0"))]
batches = torch.utils.data.DataLoader(rows, batch_size=8)
trainer = lightning.Trainer(
    accelerator="cpu", strategy="ddp", num_nodes=nodes, max_epochs=tiny.STEPS // tiny.SAVE_EVERY,
    use_distributed_sampler=False, callbacks=ModelCheckpoint("out", save_last=True),
)
trainer.fit(model, batches, ckpt_path="last")
tiny.say_weights(weight.detach().numpy() for weight in model.parameters())
