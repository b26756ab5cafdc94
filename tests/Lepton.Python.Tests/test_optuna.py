import itertools
import unittest
from importlib.util import find_spec
from unittest import mock

import steps
from support import LIMIT, FleetTest

import lepton_orleans as lp

if find_spec("optuna"):
    import optuna

    from lepton_orleans.optuna import optimize

    optuna.logging.set_verbosity(optuna.logging.ERROR)


@unittest.skipUnless(find_spec("optuna"), "This test needs Optuna.")
class OptunaTests(FleetTest):
    def test_tells_the_study_of_values_and_failures(self) -> None:
        study = optuna.create_study()
        for x in range(4):
            study.enqueue_trial({"x": x})
        optimize(study, steps.score, lambda t: {"x": t.suggest_int("x", 0, 3), "fails": 1}, n_trials=4, parallel=3)
        self.assertEqual(([4, None, 0, 1], {"x": 2}), ([trial.value for trial in study.trials], study.best_params))
        self.assertIn("ValueError: 1 is bad", study.trials[1].user_attrs["lepton_error"])
        self.assertEqual(0, lp.attach(study.best_trial.user_attrs["lepton_job"])["score"].result(LIMIT))

    def test_the_pruner_cancels_a_bad_trial(self) -> None:
        study = optuna.create_study(pruner=optuna.pruners.MedianPruner(n_startup_trials=1))
        study.enqueue_trial({"loss": 0.5})
        study.enqueue_trial({"loss": 5})
        optimize(
            study, steps.train_until_stopped, lambda t: {"loss": t.suggest_float("loss", 0, 9)},
            n_trials=2, metric="loss",
        )
        self.assertEqual(["COMPLETE", "PRUNED"], [trial.state.name for trial in study.trials])
        self.assertEqual({1: 0.5, 2: 0.5}, study.trials[0].intermediate_values)
        self.assertEqual("Cancelled", lp.attach(study.trials[1].user_attrs["lepton_job"]).wait(LIMIT))

    def test_a_study_outlasts_an_outage(self) -> None:
        study = optuna.create_study()
        answers = itertools.chain([lp.LeptonError("Away.", code="Unreachable")], itertools.repeat([]))
        with mock.patch.object(lp.Run, "history", side_effect=answers):
            optimize(study, steps.score, lambda _: {"x": 3}, n_trials=1, metric="x")
        self.assertEqual(1, study.best_value)

    def test_an_interrupt_leaves_no_trial_running(self) -> None:
        def suggest(trial: "optuna.Trial") -> dict[str, object]:
            if trial.number:
                raise KeyboardInterrupt
            return {"loss": 5}

        study = optuna.create_study()
        with self.assertRaises(KeyboardInterrupt):
            optimize(study, steps.train_until_stopped, suggest, n_trials=2, parallel=2)
        self.assertEqual(["FAIL", "FAIL"], [trial.state.name for trial in study.trials])
        self.assertEqual("Cancelled", lp.attach(study.trials[0].user_attrs["lepton_job"]).wait(LIMIT))
