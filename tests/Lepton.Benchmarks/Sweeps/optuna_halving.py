"""Replays sweeps under Optuna's SuccessiveHalvingPruner. The benchmark `sweep --optuna PYTHON` runs it.

Reads {"minSteps", "reduction", "sweeps"} as JSON, where a sweep is a list of curves.
Prints {"version", "epochs"}: how many epochs each run of each sweep got.
"""

import json
import sys

import optuna


def epochs_of(study: optuna.Study, curve: list[float]) -> int:
    trial = study.ask()
    for epoch, value in enumerate(curve[:-1], start=1):
        trial.report(value, epoch)
        if trial.should_prune():
            study.tell(trial, state=optuna.trial.TrialState.PRUNED)
            return epoch
    study.tell(trial, curve[-1])
    return len(curve)


def main() -> None:
    optuna.logging.set_verbosity(optuna.logging.WARNING)
    asked = json.load(sys.stdin)
    epochs = []
    for sweep in asked["sweeps"]:
        pruner = optuna.pruners.SuccessiveHalvingPruner(
            min_resource=asked["minSteps"], reduction_factor=asked["reduction"]
        )
        study = optuna.create_study(sampler=optuna.samplers.RandomSampler(), pruner=pruner)
        epochs.append([epochs_of(study, curve) for curve in sweep])
    json.dump({"version": optuna.__version__, "epochs": epochs}, sys.stdout)


if __name__ == "__main__":
    main()
