"""What the tests of this folder share. Each of them is run as `NAME.py BUILD_FOLDER [TEST…]`, and ends with 77 where psql is missing."""

import itertools
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import servers  # noqa: E402
from tiers import scaled  # noqa: E402

PHANTOMD = pathlib.Path(sys.argv.pop(1)).resolve() / "phantomd"


def psql(server, text, database="postgres", user="postgres"):
    address = f"postgresql://{user}@127.0.0.1:{server.port}/{database}"
    command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=verbose", address]
    return subprocess.run(command, input=text, capture_output=True, text=True, check=False, timeout=scaled(200))


class Client:
    """A session that stays. A call gives the lines of the answers, with the SQLSTATE in the place of one that is an error."""

    def __init__(self, server, user="postgres", options=""):
        address = f"host=127.0.0.1 port={server.port} dbname=postgres user='{user}'" + (f" options='{options}'" if options else "")
        command = ["psql", "-XAtq", "-v", "VERBOSITY=sqlstate", address]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def __call__(self, text):
        self.send(text)
        return self.receive()

    def send(self, text):
        self.process.stdin.write(f"{text};\n\\echo .\n".encode())

    def receive(self):
        """Raises ConnectionError if the server has gone."""
        lines = []
        while (line := self.process.stdout.readline().decode()) != ".\n":
            if not line:
                raise ConnectionError(lines)
            lines.append(line.rstrip("\n").rpartition("ERROR:  ")[2])
        return lines


def kill(server):
    server.process.kill()
    server.process.wait()


def crash(server):
    kill(server)
    server.launch()
    server.wait_until_ready()


class Stage(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(servers.ending_all())

    def start(self, name, *options):
        server = servers.Phantomd(PHANTOMD, self.folder / name, "--http", "", *options)
        server.wait_until_ready()
        return server

    def cluster(self):
        return servers.cluster(PHANTOMD, self.folder, *servers.STEADY)

    def sql(self, server, text, **who):
        done = psql(server, text, **who)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.splitlines()

    def refused(self, server, text, state, **who):
        self.assertIn(f"ERROR:  {state}", psql(server, text, **who).stderr)

    def eventually(self, server, text, wanted, **who):
        deadline = time.monotonic() + scaled(100)
        while (seen := psql(server, text, **who).stdout.splitlines()) != wanted and time.monotonic() < deadline:
            time.sleep(0.03)
        self.assertEqual(seen, wanted, server.log()[-1500:])

    def leader_of(self, nodes):
        deadline = time.monotonic() + scaled(60)
        for node in itertools.takewhile(lambda _: time.monotonic() < deadline, itertools.cycle(nodes)):
            if psql(node, "show in_hot_standby").stdout.strip() == "off":
                return node
        self.fail("nobody leads")


def main():
    if shutil.which("psql") is None:
        print("skipped: psql is not installed")
        sys.exit(77)
    unittest.main()
