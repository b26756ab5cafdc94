import json

import steps
from support import LIMIT, FleetTest

import lepton_orleans as lp

SERVER = "cp -r $LEPTON_INPUT_TOOL $LEPTON_INPUT_DATA $LEPTON_INPUT_ALL .; python3 -m http.server -b 127.0.0.1 $PORT"


class ServiceInputTests(FleetTest):
    def test_serves_the_results_of_a_function(self) -> None:
        run = steps.write_files.submit(lp.File(self.put("source.txt", "words")))
        inputs = {"all": run, "tool": run.result(LIMIT)["tool"], "data": run.result()["shards"]}
        served = lp.serve("model", SERVER, inputs=inputs, cpus=0.1, folder=None, spec={"update": {"steady": "0s"}})
        self.addCleanup(lambda: served.remove().wait(LIMIT))
        served.wait(LIMIT)
        for path, content in {"tool.sh": b"beside the code", "data/.hidden": b"h", "all/shards/.hidden": b"h"}.items():
            with served.request("GET", path) as answer:
                self.assertEqual(content, answer.read())
        with self.refused("inputs.model.*is not an output of a job"):
            lp.serve("model", SERVER, inputs={"model": lp.File("source.txt")})

    def test_the_spec_file_is_no_part_of_a_revision(self) -> None:
        def revision(most: int) -> int:
            spec = {"apiVersion": "lepton.dev/v1", "kind": "Service", "name": "idle", "files": ".", "run": "sleep 600"}
            text = json.dumps({**spec, "replicas": {"min": 0, "max": most}})
            return lp.deploy(self.put("app/idle.json", text)).status().revision

        self.addCleanup(lambda: lp.service("idle").remove())
        self.assertEqual([1, 1], [revision(1), revision(2)])
        self.put("app/code.py", "")
        self.assertEqual(2, revision(2))
