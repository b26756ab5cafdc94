"""Trains a small GPT-2 with Hugging Face's Trainer, with dropout, evaluations and event files."""

import os
import sys

import tiny
import torch
import transformers
from transformers.trainer_utils import get_last_checkpoint

transformers.set_seed(1)
shape = transformers.GPT2Config(vocab_size=32, n_positions=8, n_embd=8, n_layer=1, n_head=1)
model = transformers.GPT2LMHeadModel(shape)
model.register_forward_pre_hook(lambda module, _: tiny.compute() if module.training else None)
texts = [{"input_ids": tokens, "labels": tokens} for tokens in torch.randint(32, (1024, 8))]
loads_best = "--load_best_model_at_end" in sys.argv
options = transformers.TrainingArguments(
    "out", max_steps=tiny.STEPS, save_steps=tiny.SAVE_EVERY, save_total_limit=2, logging_steps=5,
    eval_strategy="steps", eval_steps=tiny.SAVE_EVERY if loads_best else 50, load_best_model_at_end=loads_best,
    report_to="tensorboard", use_cpu=True, ddp_backend="gloo",
)
newest = get_last_checkpoint("out") if os.path.isdir("out") else None
tiny.say_start(newest.rpartition("-")[2] if newest else 0, options.world_size)
trainer = transformers.Trainer(model, options, train_dataset=texts, eval_dataset=texts[:64])
trainer.train(resume_from_checkpoint=newest)
trainer.save_model()
tiny.say_weights(weight.detach().numpy() for weight in model.parameters())
