import ast
import graphlib
import sys

from support import ROOT, FolderTest

import lepton_orleans as lp


class ImportTests(FolderTest):
    def test_a_task_does_not_load_the_client(self) -> None:
        program = (
            "import sys; sys.path.insert(0, sys.argv[1]); import lepton_orleans._worker, lepton_orleans as lp; "
            "lp.log, lp.output_dir, lp.File; print(*sys.modules)"
        )
        loaded = set(self.call(sys.executable, "-BS", "-c", program, ROOT / "src/python").split())
        self.assertIn("lepton_orleans._worker", loaded)
        self.assertEqual(set(), loaded & {"lepton_orleans._http", "lepton_orleans._archive", "http.client", "ssl"})

    def test_maps_and_values_are_in_no_cycle_of_imports(self) -> None:
        graph, due = {}, ["_job", "_values"]
        while due:
            tree = ast.parse((ROOT / f"src/python/lepton_orleans/{(name := due.pop())}.py").read_text())
            found = [node for node in ast.walk(tree) if isinstance(node, ast.ImportFrom) and node.level]
            graph[name] = {node.module or one.name for node in found for one in node.names}
            due += graph[name] - graph.keys()
        order = list(graphlib.TopologicalSorter(graph).static_order())
        self.assertLess(order.index("_map"), order.index("_job"))

    def test_every_name_is_listed_and_loads(self) -> None:
        self.assertLessEqual(set(lp.__all__), set(dir(lp)))
        self.assertEqual(set(lp.__all__) - {"job"}, {getattr(lp, name).__name__ for name in lp.__all__})
        self.assertFalse(hasattr(lp, "nothing"))
