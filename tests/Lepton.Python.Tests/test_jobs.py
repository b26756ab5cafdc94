import subprocess
from concurrent import futures
from unittest import mock

import steps
from support import LEPTON, LIMIT, FleetTest, eventually

import lepton_orleans as lp


class JobTests(FleetTest):
    def test_follows_the_log_of_every_attempt_and_gives_the_outputs_of_a_command(self) -> None:
        command = 'cd $LEPTON_OUTPUT_DIR; printf "ü $LEPTON_ATTEMPT\\r\\nend"; echo done >out; test $LEPTON_ATTEMPT = 2'
        run = lp.run(command, outputs="out", retry={"on": ["exitNonZero"]})
        self.assertEqual(["ü 1", "end", "ü 2", "end"], list(run.follow()))
        self.assertEqual("done\n", run.result(LIMIT)["out"].read_text())
        self.assertEqual("ü 1\r\nend", run.log(attempt=1))

    def test_downloads_a_checkpoint_of_a_running_task_and_cancels_it(self) -> None:
        run = steps.save_and_stay.submit()
        self.assertEqual("saved", next(run.follow()))
        newest = eventually("a checkpoint", run.checkpoints)[0]
        self.assertEqual((True, "epoch 3"), (run.running(), newest.files["state.txt"].read_text()))
        self.assertTrue(run.cancel())
        self.assertRaises(futures.CancelledError, run.result)
        self.assertEqual("Cancelled", lp.attach(run.id.split("/")[0]).wait(LIMIT))

    def test_a_wait_says_why_and_ends_when_another_process_cancels(self) -> None:
        with mock.patch("lepton_orleans._watch._EXPLAIN_SECONDS", 0):
            with lp.job("later", spec={"startAfter": "2099-01-01T00:00:00Z"}) as job:
                run = lp.run("true")
            eventually("the reason", lambda: "true/0 waits. NotBefore" in self.said.getvalue())
        self.assertEqual(("NotBefore", ""), (run.explain().reason, run.log()))
        self.assertRaises(futures.TimeoutError, job.wait, 0)
        with lp.job("second", after=job) as second:
            lp.run("true")
        self.assertEqual([job.id], second.info()["waitsFor"])
        self.assertTrue(lp.attach(job.id).cancel("enough"))
        self.assertRaises(futures.CancelledError, run.result, LIMIT)
        self.assertIn("which it waited for", str(second["true"][0].exception(LIMIT)))

    def test_updates_holds_and_releases_a_job(self) -> None:
        with lp.job("first", spec={"startAfter": "2099-01-01T00:00:00Z"}) as first:
            lp.run("true")
        with lp.job("held", spec={"after": {"jobs": [first.id], "when": "ended"}}) as job:
            run = lp.run("true")
        job.hold("not yet")
        job.update(priority=0, time_limit="90m")
        first.cancel()
        eventually("the end of the wait", lambda: "waitsFor" not in job.info())
        info = job.info()
        self.assertEqual(("OnHold", 0, "not yet"), (run.explain().reason, info["priority"], info["hold"]["reason"]))
        self.assertIn("timeLimit: 1h30m", info["spec"])
        self.assertRaisesRegex(lp.LeptonError, "no queue none", job.update, queue="none")
        self.assertRaisesRegex(lp.LeptonError, "no queue or cohort 'a b'", lp.Client().set_queue_state, "a b", "held")
        lp.Client().set_queue_state("default", "open")
        job.release()
        self.assertEqual("Succeeded", job.wait(LIMIT))

    def test_says_who_stores_how_much(self) -> None:
        lp.run('head -c 3000000 /dev/urandom >"$LEPTON_OUTPUT_DIR/model"', outputs="model").result(LIMIT)
        storage = lp.Client().storage()
        self.assertGreaterEqual(storage.teams[0].outputs, 3_000_000)
        self.assertGreaterEqual(storage.jobs[0].total, 3_000_000)
        self.assertGreater(min(storage.free.values()), 0)

    def test_retries_what_failed_with_a_change_and_keeps_the_job(self) -> None:
        with lp.job("twice") as job:
            steps.variable.submit("LEPTON_TASK_ID")
            steps.variable.options(name="mended").submit("FIX")
        self.assertEqual("Failed", job.wait(LIMIT))
        again = job.retry(failed=True, changes={"tasks.mended.run.env.FIX": "a=b, c"})
        self.assertEqual("a=b, c", again["mended"].result(LIMIT))
        self.assertEqual(f"{job.id}/0", again["variable"].result(LIMIT))
        self.assertGreater(job.goodput.redone, 0)
        self.assertAlmostEqual(job.goodput.kept / job.goodput.wall, job.goodput.ratio)
        job.retry(failed=True, resume=True).wait(LIMIT)
        self.assertIn("no task has a usable checkpoint", self.said.getvalue())
        again.keep()
        self.assertTrue(again.info()["kept"])
        again.wait(LIMIT)
        with self.refused("is kept"):
            again.delete()
        again.keep(False)
        self.assertFalse(again.info().get("kept"))
        self.assertEqual([again.id], [one.id for one in lp.Client().delete_jobs(again.id, dry_run=True)])
        self.assertIsNone(again.delete().earlier)
        with self.refused("was deleted by"):
            again.info()

    def test_keeps_the_working_files_of_a_failed_task_and_retries_only_that_task(self) -> None:
        with lp.job("two") as job:
            lp.run("true", name="first")
            second = lp.run('echo "$LEPTON_TASK_ID" >model.txt; test -n "$FIX"', name="second")
        self.assertEqual("Failed", job.wait(LIMIT))
        self.assertEqual(f"{job.id}/1\n", second.working_files["model.txt"].read_text())
        again = job.retry(task=1, changes={"tasks.second.run.env.FIX": "yes"})
        self.assertEqual("Succeeded", again.wait(LIMIT))
        self.assertRaisesRegex(KeyError, r"It has: second\.", lambda: again["first"])

    def test_a_function_runs_as_a_gang(self) -> None:
        with lp.job("gang") as job:
            first = steps.variable.options(spec={"gang": {"size": 2}}).submit("LEPTON_GANG_RANK")
        self.assertEqual(["0", "0", "1"], [run.result(LIMIT) for run in (first, *job["variable"])])

    def test_the_members_of_a_gang_are_found_by_their_roles(self) -> None:
        roles = [{"name": "learner"}, {"name": "sampler", "count": 2}]
        with lp.job("roles") as job:
            steps.variable.options(cpus=0.1, spec={"gang": {"roles": roles}}).submit("LEPTON_ROLE_RANK")
        samplers = [(run.result(LIMIT), run.role) for run in job.roles["sampler"]]
        self.assertEqual([("0", "sampler"), ("1", "sampler")], samplers)

    def test_a_gang_that_loses_a_member_has_failed(self) -> None:
        self.assertIsInstance(steps.lose_second_member.submit().exception(LIMIT), lp.TaskFailed)

    def test_tells_a_cancel_for_a_failure_from_one_that_was_asked(self) -> None:
        for message, is_asked in (("dependency upgrade", True), ("task 0: On 2 nodes, the set-up failed: x", False)):
            run: lp.Run[None] = lp.Run("step", 0)
            server = mock.Mock(get=lambda _, said=message: {"state": "Cancelled", "message": said})
            server.call.return_value = b""
            run._link = (server, "job/0")
            run._settle()
            self.assertEqual(is_asked, run.cancelled(), message)

    def test_a_retry_refuses_new_files_for_a_function_and_warns_for_a_command(self) -> None:
        function, command = (run.id.split("/")[0] for run in (steps.divide.submit(0), lp.run("false")))
        for job in (function, command):
            lp.attach(job).wait(LIMIT)
        refused, warned = (
            subprocess.run([LEPTON, "retry", job, "--files", "."], capture_output=True, text=True, check=False)
            for job in (function, command)
        )
        self.assertIn("divide is a function of the Python SDK", refused.stderr)
        self.assertEqual((0, True), (warned.returncode, "tasks cannot import it" in warned.stderr))
        lp.attach(function).retry()
        self.assertIn("run the script that submitted it again", self.said.getvalue())

    def test_the_same_key_gives_the_same_job(self) -> None:
        jobs = [lp.job("once", idempotency_key=self.home.name) for _ in range(2)]
        for job in jobs:
            with job:
                lp.run("true")
        self.assertEqual((jobs[0].id, "Succeeded"), (jobs[1].id, jobs[1].wait(LIMIT)))
        self.assertEqual((False, False), (jobs[0].cancel(), jobs[0]["true"][0].cancel()))

    def test_attaches_to_an_array_of_more_than_a_page(self) -> None:
        spec = {"apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "many", "run": {"handler": "noop"}}
        spec.update(array={"count": 501, "first": 1}, startAfter="2099-01-01T00:00:00Z")
        job = lp.attach(lp.Client().submit(spec).id)
        self.assertEqual(501, len({run.id for run in job["many"]}))
        self.assertRaisesRegex(KeyError, "It has: many", lambda: job["train"])
        job.cancel()
        self.assertEqual("Cancelled", job.wait(LIMIT))
        self.assertTrue(all(run.cancelled() for run in job["many"]))
