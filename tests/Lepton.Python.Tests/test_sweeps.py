import math
import random
from http import HTTPStatus

import steps
from support import LIMIT, FleetTest

import lepton_orleans as lp


class SweepTests(FleetTest):
    def test_parameters_keep_their_types(self) -> None:
        values = [1e-05, "1", "${index} a", None, (64, True), ""]
        runs = steps.echo.sweep({"opt.lr": values}, parameters=[{"n": 2}], fixed=(1, 2))
        expected = [{"opt.lr": value, "n": 2} for value in values]
        self.assertEqual([{**one, "fixed": (1, 2)} for one in expected], [run.result(LIMIT)[1] for run in runs])
        self.assertEqual(expected, [run.params for run in runs])

    def test_a_generator_that_runs_share_is_warned_of(self) -> None:
        with lp.job("dice", dry_run=True):
            steps.echo.submit(random.Random())
            steps.echo.sweep(dice=[random.Random(1), random.Random(2)])
            self.assertNotIn("random generator", self.said.getvalue())
            steps.echo.sweep(n=[1, 2], dice=random.Random())
        self.assertIn("is a random generator. Each task gets a copy", self.said.getvalue())

    def test_names_that_differ_in_case_have_their_own_values(self) -> None:
        self.assertEqual(((), {"t": 10, "T": 1000}), steps.echo.sweep(t=[10], T=[1000]).result(LIMIT))
        with self.refused("would both be LEPTON_GRID_T"):
            lp.sweep("echo $LEPTON_GRID_T", {"t": [10], "T": [1000]})

    def test_an_axis_holds_any_values_and_the_server_shows_labels(self) -> None:
        values = [HTTPStatus.OK, "HTTPStatus.OK", {1}, "long" * 300]
        with lp.job("labels") as job:
            runs = steps.echo.sweep(x=values)
            later = lp.task(lambda runs: [run.params["x"] for run in runs]).submit(runs)
        again = lp.Client().attach(job.id)["echo"]
        for found in (
            [run.params["x"] for run in runs],
            [run.result(LIMIT)[1]["x"] for run in again],
            [run.params["x"] for run in again],
            later.result(LIMIT),
        ):
            self.assertEqual(repr(values), repr(found))
        labels = [run.info()["parameters"]["x"] for run in runs]
        self.assertEqual(["HTTPStatus.OK #1", "HTTPStatus.OK", "{1}"], labels[:3])

    def test_the_driver_and_a_later_step_pass_over_a_run_that_has_diverged(self) -> None:
        report = lp.task(lambda acc, name: lp.log({"acc": acc, name: math.nan}), cpus=0.1)
        sets = [{"acc": 0.9, "name": "valLoss"}, {"acc": 0.5, "name": "glossary"}]
        with lp.job("diverged"):
            runs = report.sweep(parameters=sets, maximize="acc")
            picked = steps.pick.submit(runs)
            other = report.sweep(parameters=[{"acc": 1, "name": "loss"}], maximize="acc")
            report.submit(2, "other")
        self.assertEqual((sets[1], sets[1]), (runs.best(timeout=LIMIT).params, picked.result(LIMIT)[1]))
        with self.refused("has diverged"):
            other.best(timeout=LIMIT)

    def test_the_same_seed_gives_the_same_draws(self) -> None:
        def draws(seed: int) -> list[dict]:
            space = {"lr": lp.loguniform(1e-5, 0.1), "p": lp.uniform(2, 3), "n": lp.randint(1, 2), "w": ["a", 8]}
            with lp.job("draws", spec={"startAfter": "2099-01-01T00:00:00Z"}) as job:
                runs = steps.echo.sweep(**space, samples=30, sample_seed=seed)
            job.cancel()
            job.wait(LIMIT)
            return [run.params for run in runs]

        first = draws(1)
        self.assertEqual(first, draws(1))
        self.assertNotEqual(first, draws(2))
        self.assertEqual(({1, 2}, {"a", 8}), ({one["n"] for one in first}, {one["w"] for one in first}))
        self.assertTrue(all(1e-5 <= one["lr"] <= 0.1 and 2 <= one["p"] <= 3 for one in first))
        self.assertGreater(sum(one["lr"] < 1e-3 for one in first), 5)

    def test_a_later_step_takes_a_sweep_of_which_some_failed(self) -> None:
        with lp.job("partly") as job:
            runs = steps.score.sweep(x=[-1, 0, 2, 3], fails=2, minimize="val/loss", min_succeeded=2)
            picked = steps.pick.submit(runs)
        self.assertEqual((["Succeeded", "Succeeded", "Failed", "Succeeded"], {"x": 3}, 1, 3), picked.result(LIMIT))
        again = lp.attach(job.id)["score"]
        self.assertEqual((3, 1), (again.best().index, again.best(maximize="val/loss").index))
        row = {"index": 3, "state": "Succeeded", "stopped_early": False, "x": 3, "metric.x": 7, "val/loss": 1}
        self.assertEqual(row, again.rows()[3])
        self.assertTrue(math.isnan(again[0].metrics["val/loss"]))
        self.assertEqual([(1, 4)], again[1].history("val/loss"))
        with self.refused("reported metrics are: val/loss, x"):
            again.best(minimize="acc")

    def test_a_run_that_is_stopped_early_is_no_failure(self) -> None:
        with lp.job("halving") as job:
            runs = steps.train_until_stopped.sweep(
                loss=[0.1, 0.2, 0.3, 5], parallel=1, minimize="loss", early_stopping=lp.Halving(reduction=2)
            )
        self.assertEqual("Succeeded", job.wait(LIMIT))
        self.assertEqual((True, None), (runs[3].stopped_early, runs[3].result()))
        self.assertEqual(("so far", 0.1), (runs[3].outputs["partial"].read_text(), runs.best().result()))
        self.assertEqual("cleaned up", runs[3].outputs["finally"].read_text())

    def test_sweeps_a_command_that_imports_the_sdk(self) -> None:
        self.put("bin/t.py", "import sys, lepton_orleans as lp\nlp.log({'acc': len(sys.argv[1])})")
        runs = lp.sweep(["python3", "bin/t.py", "${grid.name}"], {"name": ["1", "long"]}, maximize="acc")
        self.assertEqual(({"name": "long"}, {"acc": 1}), (runs.best(timeout=LIMIT).params, runs[0].metrics))

    def test_refuses_what_is_no_sweep(self) -> None:
        for keywords, words in (
            ({"x": lp.uniform(0, 1)}, "samples=N"),
            ({"x": 1}, "no runs"),
            ({"x": []}, "no runs"),
            ({"x": [1], "early_stopping": True}, "needs a metric"),
            ({"x": [1], "minimize": "a", "maximize": "b"}, "one goal"),
            ({"x": [1], "parameters": [{"x": 2}]}, "both by itself"),
        ):
            with self.subTest(keywords), self.refused(words):
                steps.score.sweep(**keywords)
        with self.assertRaisesRegex(TypeError, "cannot vary File"):
            lp.sweep("true", {"x": [lp.File("steps.py")]})
        with self.refused("both a setting of a sweep and a parameter"):
            lp.task(lambda samples: 1).sweep(samples=[1, 2])
        with self.refused("whole sweep"), lp.job("one"):
            steps.double.submit(steps.score.sweep(x=[1, 2])[0])
