import re

from support import ROOT, FleetTest

import lepton_orleans as lp

PAGE = (ROOT / "infra/docs/guides/schedules.md").read_text()


def block(language: str) -> str:
    return re.findall(f"```{language}\n(.*?)```", PAGE, re.DOTALL)[0]


class ScheduleTests(FleetTest):
    def test_the_manual_makes_a_schedule_that_a_spec_file_updates(self) -> None:
        self.put("report.sh", "echo first $SCHEDULED_AT")
        self.assertEqual(5, self.script(str(self.put("plan.py", block("python")))).count(", 2, 30, tzinfo"))
        nightly = lp.schedule("nightly")
        nightly.pause()
        first = nightly.run()
        first.wait()
        self.assertRegex(first["report"][0].log(), r"first 2.*\+00:00")

        self.put("report.sh", "exit 0")
        lp.apply_schedule(self.put("nightly.yaml", block("yaml")))
        second = nightly.run()
        second.wait()
        self.assertEqual("Succeeded", second.info()["state"])
        self.assertEqual([second.id, first.id], [job.id for job in nightly.jobs()[:2]])
        self.assertEqual(("Paused", []), (nightly.state, nightly.next_times))
        self.assertEqual(("local", "local"), (nightly.user, second.user))
        nightly.resume()
        self.assertIn(f"{nightly.next_times[0]:%z}", ("+0100", "+0200"))
        self.assertEqual(["nightly"], [one.name for one in lp.schedules()])
        nightly.remove()
        self.assertEqual([], lp.schedules())

    def test_a_scheduled_function_has_results_only_in_its_jobs(self) -> None:
        with lp.job("leap", schedule={"cron": "0 0 29 2 *", "overlap": "wait"}):
            step = lp.task(lambda x: x * x, name="square", cpus=0.1, memory="128MiB").submit(7)
        leap = lp.schedule("leap")
        self.addCleanup(leap.remove)

        with self.refused("schedule"):
            step.result(60)
        self.assertEqual(49, leap.run()["square"][0].result())
