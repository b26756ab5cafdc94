"""What the tier's programs do on a GPU, written as users write it. stand_ins.py has the same functions."""

import hashlib
import os
from collections.abc import Callable
from typing import Any


def count_gpus() -> int:
    import torch

    return int(torch.cuda.device_count()) if torch.cuda.is_available() else 0


def allocate(size: int) -> object:
    import torch

    return torch.ones(size, dtype=torch.uint8, device="cuda")


def allocate_with_jax(size: int) -> object:
    import jax

    # In pieces, because JAX doubles its pool whenever that is full.
    with jax.default_device(jax.devices("gpu")[0]):
        return [jax.numpy.ones(size // 4 // 32).block_until_ready() for _ in range(32)]


def fault() -> None:
    import torch

    labels = torch.tensor([10], device="cuda")
    print(torch.nn.functional.cross_entropy(torch.ones(1, 10, device="cuda"), labels).item())


def _new_model() -> Any:
    import transformers

    transformers.set_seed(1)
    config = transformers.GPT2Config(n_layer=4, vocab_size=8192, bos_token_id=0, eos_token_id=0)
    return transformers.GPT2LMHeadModel(config)


def load_model() -> Callable[[int], int]:
    import torch

    model = _new_model().cuda().eval()
    return lambda token: int(model(torch.tensor([[token]], device="cuda")).logits.argmax())


def train(after_step: Callable[[int, Callable[[], object]], None]) -> str:
    """Trains for 60 steps, saves into `out` after each 20, and returns a hash of the weights."""
    import torch
    import transformers
    from transformers.trainer_utils import get_last_checkpoint

    transformers.enable_full_determinism(1)
    model, square = _new_model(), torch.ones(4096, 4096, device="cuda")
    texts = [{"input_ids": text, "labels": text} for text in torch.randint(8192, (1024, 256))]
    options = transformers.TrainingArguments("out", max_steps=60, save_steps=20, save_total_limit=1, report_to="none")

    class Steps(transformers.TrainerCallback):  # type: ignore[misc]
        def on_step_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
            after_step(state.global_step, lambda: (square @ square).sum().item())

    newest = get_last_checkpoint("out") if os.path.isdir("out") else None
    transformers.Trainer(model, options, train_dataset=texts, callbacks=[Steps()]).train(resume_from_checkpoint=newest)
    return hashlib.sha256(b"".join(part.detach().cpu().numpy().tobytes() for part in model.parameters())).hexdigest()
