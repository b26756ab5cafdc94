import os
from pathlib import Path

from support import LEPTON, FolderTest, reserved_port, start

import lepton_orleans as lp
from lepton_orleans._settings import Settings, load

FILE = 'current: "lab"\ncontexts:\n  "lab":\n    server: "https://lab.example:8443"\n    token: "k1"\n  "bare": {}\n'


def loaded(server: str | None = None, context: str | None = None) -> Settings:
    return load(server, None, context, None)


class SettingsTests(FolderTest):
    def settings(self, content: str | bytes) -> Path:
        path = self.put("../lepton/config.yaml", content)
        path.chmod(0o600)
        return path

    def test_reads_the_file_however_an_editor_wrote_it(self) -> None:
        by_hand = "---\n# mine\ncontexts:\n  lab:  # here\n    server: https://lab.example:8443\n    token: 'k1'\n"
        flow = "current: lab\ncontexts: {lab: {server: https://lab.example:8443, token: k1}, other: {}}"
        windows = FILE.replace("\n", "\r\n")
        for content in (FILE, by_hand + "  empty:\ncurrent: lab", flow, "\ufeff" + windows, windows.encode("utf-16")):
            with self.subTest(content):
                self.settings(content)
                self.assertEqual(Settings("https://lab.example:8443", "k1", None), loaded())

    def test_the_key_of_the_file_goes_to_its_own_server_only(self) -> None:
        self.settings(FILE)
        self.assertEqual("k1", loaded("https://LAB.example:8443/").token)
        self.assertIsNone(loaded("https://lab.example:8444").token)
        self.assertEqual(Settings("http://127.0.0.1:8080", None, None), loaded(context="bare"))
        self.assertNotIn("k1", repr(loaded()))

    def test_the_environment_goes_before_the_file(self) -> None:
        self.settings("not: [settings")
        os.environ.update(LEPTON_SERVER="https://other.example", LEPTON_TOKEN="k2\n")
        self.assertEqual(Settings("https://other.example", "k2", None), loaded())

    def test_refuses_to_send_a_key_unencrypted(self) -> None:
        os.environ["LEPTON_TOKEN"] = "k2"
        with self.refused("unencrypted"):
            loaded("http://lab.example")
        self.assertEqual("k2", loaded("http://[::1]:8080").token)

    def test_names_what_is_wrong(self) -> None:
        for content, words in (("a: b\nc: [1]", "line 2"), ("curent: a", "'curent'"), ("current: x", "no context 'x'")):
            self.settings(content)
            with self.subTest(content), self.refused(words):
                loaded()
        self.settings(FILE).chmod(0o644)
        with self.refused("chmod 600"):
            loaded()
        with self.refused("not a server address"):
            loaded("lab:8080")

    def test_uses_the_sign_in_and_the_authority_of_the_command_line(self) -> None:
        port, server = reserved_port(), f"https://127.0.0.1:{reserved_port()}"
        region = self.put("../region/us-east.yaml", f"""
            region: us-east
            dataFolder: data
            siloPort: {reserved_port()}
            https: {{listen: "{server.removeprefix('https://')}"}}
            signIn: {{required: true}}
            fleet:
              - region: us-east
                https: "{server}/"
                http: "http://127.0.0.1:{port}/"
                gateway: "127.0.0.1:{reserved_port()}"
        """.rstrip(" ")).resolve()
        data, plain = region.parent / "data", lp.Client(f"http://127.0.0.1:{port}", retry_seconds=0)._connection
        self.addCleanup(start(
            region.parent, ["region", "start", region], lambda: plain.call("GET", "/readyz", lambda _: True)
        ))
        key = self.call(LEPTON, "key", "create", "--role", "submitter", "--name", "sdk", "--data", data).strip()
        with self.refused("SSL_CERT_FILE"):
            lp.Client(server, token=key).attach("any")
        os.environ["SSL_CERT_FILE"] = str(data / "identity" / "authority.pem")
        with self.assertRaises(lp.LeptonError) as unknown:
            lp.Client(server).attach("any")
        self.assertEqual("NotSignedIn", unknown.exception.code)

        self.call(LEPTON, "login", "--server", server, typed=key + "\n")
        self.put("a.txt")
        with lp.job("signed") as job:
            lp.run("cat a.txt")
        self.assertIn(job.id, self.call(LEPTON, "jobs", "-o", "name"))
        self.assertTrue(job.cancel())
        self.assertEqual("Cancelled", job.wait())
