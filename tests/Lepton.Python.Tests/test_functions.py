import json
import math
import os
import threading
from concurrent import futures

import steps
from support import LEPTON, LIMIT, FleetTest, FolderTest

import lepton_orleans as lp


class FunctionTests(FleetTest):
    def test_arguments_and_results_arrive_as_they_were(self) -> None:
        values = (None, True, 2**70, math.inf, "${index} $${a} $HOME 'ü\"\n\0", b"\xff", [(1,)], {1: 2, "$lepton": 3})
        run = steps.echo.submit(*values, key={"a": []})
        self.assertEqual((values, {"key": {"a": []}}), run.result(LIMIT))

    def test_a_run_has_its_progress(self) -> None:
        run = lp.run('echo loss 1 40 >"$LEPTON_METRICS_FILE"', estimate={"steps": 50}, optimize="cost")
        run.result(LIMIT)
        self.assertEqual(lp.Progress(40, 50, None, None), run.progress)

    def test_a_pipeline_is_one_job_that_the_command_line_takes_too(self) -> None:
        with lp.job("chain") as job:
            last = steps.double.submit(steps.double.submit(3))
            with self.refused("not submitted yet"):
                last.result()
        self.assertEqual({last}, futures.wait([last], LIMIT).done)
        self.assertEqual((12, 6), (last.result(), lp.attach(job.id)["double"].result(LIMIT)))
        self.assertEqual([None, ["double"]], [task.get("dependsOn") for task in job.spec()["tasks"]])
        self.call(LEPTON, "validate", self.put("../spec.json", json.dumps(job.spec())))

    def test_files_and_folders_pass_between_steps_and_home(self) -> None:
        self.put(".gitignore", "*.csv")
        with lp.job("files"):
            written = steps.write_files.submit(lp.File(self.put("data/in.csv", "rows")))
            read = steps.read_files.submit(written)
        self.assertEqual([[".hidden", "deep/a b#%ü?.txt"], "beside the code"], read.result(LIMIT))
        self.assertEqual("rows", (written.result()["shards"].download("got") / "deep/a b#%ü?.txt").read_text())
        self.assertTrue(os.access(written.result()["tool"].download("got"), os.X_OK))

    def test_a_failure_raises_with_traceback_and_log_also_for_the_step_after_it(self) -> None:
        with lp.job("fails"):
            first = steps.divide.submit(0)
            second = steps.double.submit(first)
        with self.assertRaisesRegex(lp.TaskFailed, r"(?s)in divide\n.*ZeroDivisionError.*about to divide") as caught:
            first.result(LIMIT)
        self.assertNotIn("_worker", caught.exception.traceback)
        with self.assertRaisesRegex(lp.TaskFailed, "dependency divide"):
            second.result(LIMIT)

    def test_runs_a_function_of_a_script_and_of_a_package(self) -> None:
        text = "import lepton_orleans as lp\n{}\n@lp.task\ndef f(): return N\n"
        text += "if __name__ == '__main__': print(f.submit().result())"
        self.put("tools/near.py", "N = 5")
        self.put("tools/my-script.py", text.format("from near import N"))
        self.put("tools/main.py", text.format("from .near import N"))
        self.assertEqual("5\n5\n", self.script("tools/my-script.py") + self.script("-m", "tools.main"))

    def test_a_module_without_a_guard_submits_no_job_from_its_task(self) -> None:
        self.put("bare.py", "import lepton_orleans as lp\n@lp.task\ndef f(): pass\nrun = f.submit()")
        said = self.script("-c", "import bare; print(bare.run.exception())")
        self.assertIn('under: if __name__ == "__main__"', said)

    def test_finds_the_set_up_says_so_and_reports_its_failure(self) -> None:
        self.put("setup.sh", "echo no compiler here; exit 3")
        run = steps.double.submit(1)
        self.assertEqual(1, self.said.getvalue().count("the environment is built from setup.sh"))
        with self.assertRaisesRegex(lp.TaskFailed, "no compiler here"):
            run.result(LIMIT)

    def test_every_run_of_a_sweep_reports_a_set_up_that_failed(self) -> None:
        self.put("setup.sh", "echo no linker here; exit 3")
        for run in steps.double.sweep(number=range(4)):
            self.assertIsInstance(run.exception(LIMIT), lp.TaskFailed)

    def test_a_program_that_a_function_starts_elsewhere_finds_the_sdk(self) -> None:
        self.assertEqual(0, steps.import_elsewhere.submit().result(LIMIT))

    def test_the_sources_of_a_uv_project_stay_on_the_path(self) -> None:
        self.put("uv.lock")
        self.put("src/mine/__init__.py")
        with lp.job("uv", dry_run=True) as job:
            lp.run("true")
        self.assertEqual(".lepton-sdk:src", job.spec()["tasks"][0]["run"]["env"]["PYTHONPATH"])

    def test_no_field_of_spec_is_dropped(self) -> None:
        self.put("requirements.txt")
        with lp.job("own", dry_run=True, spec={"setup": {"script": "true"}}) as job:
            lp.run("true", name="a")
            steps.double.options(spec={"dependsOn": ["a"], "outputs": "x"}).submit(steps.echo.submit())
        last = job.spec()["tasks"][2]
        self.assertEqual({"script": "true"}, job.spec()["setup"])
        self.assertEqual((["a", "echo"], ["**", "x"]), (last["dependsOn"], last["outputs"]))
        for field in ("files", "tasks"):
            with self.refused(f"spec cannot hold '{field}'"):
                lp.job("own", spec={field: []})
        with self.refused("spec cannot hold 'name'"):
            lp.run("true", spec={"name": "other"})

    def test_takes_the_first_set_up_file_or_none(self) -> None:
        for name in ("setup.sh", "environment.yml", "requirements.txt", "uv.lock"):
            self.put(name)
            self.assertEqual(name, lp.job("a").spec()["setup"])
        self.assertNotIn("setup", lp.job("a", setup=None).spec())

    def test_options_become_fields_that_the_server_takes(self) -> None:
        with lp.job("dry", dry_run=True, priority=70) as job:
            steps.echo.options(gpus="H100:2", time_limit="1h", retry=1, spec={"preemption": {"maxMoves": 1}}).submit()
            lp.run("python3 tools/Eval_all.py", gpus=1, gpu_memory="8GiB", env={"PYTHONPATH": "src"}, regions=["a"])
        first, second = job.spec()["tasks"]
        self.assertEqual({"cpus": 0.1, "memory": "128MiB", "accelerators": "H100:2"}, first["resources"])
        self.assertEqual(("eval-all", ".lepton-sdk:src"), (second["name"], second["run"]["env"]["PYTHONPATH"]))
        self.assertEqual("", self.said.getvalue())
        second["placement"]["regions"] = ["us-east"]
        spec = {**job.spec(), "tasks": [first, second]}
        self.assertEqual(2, job._connection.send("POST", "/api/v1/tasks:validate", spec)["tasks"])

    def test_refuses_before_it_submits(self) -> None:
        with self.assertRaisesRegex(TypeError, "double.*missing.*number"):
            steps.double.submit()
        with self.assertRaisesRegex(TypeError, "The argument 'number' cannot be pickled.*lock.*lp.File"):
            steps.double.submit(number=[threading.Lock()])
        with self.assertRaisesRegex(TypeError, "no option 'gpu'"):
            steps.double.options(gpu=1)
        with self.refused("outside the folder"):
            steps.double.submit(lp.File(self.put("../other")))
        with self.refused("folder that travels"):
            lp.run("true", spec={"run": {"workdir": "/srv"}})
        with self.refused("no steps"), lp.job("empty"):
            pass
        with self.assertRaises(KeyError), lp.job("broken"):
            steps.double.submit({}[steps.double.submit(1)])
        self.assertEqual("", self.said.getvalue())
        with self.refused("resources.memory") as caught:
            steps.double.options(memory="much").submit(1)
        self.assertEqual(1, str(caught.exception).count("resources.memory"))


class OutsideTests(FolderTest):
    def test_a_function_and_what_it_calls_work_without_a_fleet(self) -> None:
        self.assertEqual(0.5, steps.train_until_stopped(0.5))
        self.assertEqual(("so far", []), ((lp.output_dir() / "partial").read_text(), os.listdir()))
        with self.assertRaisesRegex(TypeError, "'loss' must be one number"):
            lp.log({"loss": [1, 2]})
