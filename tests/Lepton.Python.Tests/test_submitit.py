import pickle
import random
import sys
import threading
import unittest
import zipfile
from importlib.util import find_spec
from unittest import mock

import steps
from support import FleetTest, eventually

import lepton_orleans as lp

if find_spec("submitit"):
    import submitit


@unittest.skipUnless(find_spec("submitit"), "This test needs submitit.")
class SubmititTests(FleetTest):
    def setUp(self) -> None:
        super().setUp()
        # submitit finds the plugin by the entry points of the wheel.
        with zipfile.ZipFile(self.wheel()) as wheel:
            wheel.extractall(self.home / "site")
        sys.path.append(str(self.home / "site"))
        self.addCleanup(sys.path.pop)
        self.executor = submitit.AutoExecutor("logs/%j", cluster="lepton")
        self.executor.update_parameters(lepton_python=sys.executable, slurm_partition="learn")

    def test_an_array_is_one_job_with_the_resources_that_were_asked(self) -> None:
        self.executor.update_parameters(cpus_per_task=2, mem_gb=0.25, timeout_min=5, lepton_array_parallelism=2)
        jobs = self.executor.map_array(steps.where, [3, 4])
        self.assertEqual([(8, jobs[0].job_id, 1), (16, jobs[1].job_id, 1)], [job.result() for job in jobs])
        self.assertEqual("COMPLETED", pickle.loads(pickle.dumps(jobs[1])).state)
        demand = lp.attach(jobs[0].job_id.split("_")[0])["call"][1].info()["demand"]
        self.assertEqual((2000, 256 << 20), (demand["milliCpu"], demand["memoryBytes"]))

    def test_an_array_warns_of_a_generator_that_its_calls_share(self) -> None:
        for dice, warns in ([random.Random(), random.Random()], False), ([random.Random()] * 2, True):
            draws = {job.result() for job in self.executor.map_array(lambda one: one.random(), dice)}
            self.assertEqual((warns, warns), (len(draws) == 1, "is a random generator" in self.said.getvalue()))

    def test_a_batch_runs_lambdas_and_raises_as_submitit_does(self) -> None:
        with self.executor.batch():
            good, bad = self.executor.submit(lambda: print("hello")), self.executor.submit(lambda: 1 / 0)
        self.assertIsNone(good.result())
        self.assertIn("hello", good.stdout())
        self.assertRaisesRegex(submitit.core.utils.FailedJobError, "ZeroDivisionError", bad.result)

    def test_a_callable_resumes_from_its_checkpoint(self) -> None:
        self.executor.update_parameters(lepton_options={"retry": {"on": ["exitNonZero"]}})
        self.assertEqual("resumed in attempt 2", self.executor.submit(steps.Resumable()).result())

    def test_a_wait_outlasts_an_outage(self) -> None:
        job = self.executor.submit(pow, 2, 3)
        with mock.patch.object(lp.Run, "info", side_effect=lp.LeptonError("Away.", code="Unreachable")):
            self.assertEqual([False, False], [job.done(), job.done()])
        self.assertEqual((8, 1), (job.result(), self.said.getvalue().count("still waiting")))

    def test_cancels_a_running_job(self) -> None:
        job = self.executor.submit(lambda: threading.Event().wait())
        eventually("its start", lambda: job.state == "RUNNING")
        job.cancel()
        self.assertRaisesRegex(submitit.core.utils.UncompletedJobError, "CANCELLED", job.result)

    def test_refuses_several_nodes_and_is_never_the_default(self) -> None:
        self.assertRaisesRegex(ValueError, "nodes must be 1", self.executor.update_parameters, nodes=2)
        self.assertNotEqual("lepton", submitit.AutoExecutor.which())
