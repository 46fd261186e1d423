"""Importing this installs requirements.txt, and points servers at its runtimes. It ends with 77 if it cannot."""

import contextlib
import fcntl
import os
import pathlib
import shutil
import sys

from stage import PHANTOMD, Stage

HERE = pathlib.Path(__file__).resolve().parent
WORK = PHANTOMD.parent / "vectors"
sys.path.append(str(HERE.parent / "drivers"))

import toolchains  # noqa: E402

WORK.mkdir(exist_ok=True)
with (WORK / "lock").open("w") as lock:
    fcntl.flock(lock, fcntl.LOCK_EX)
    shutil.copy(HERE / "requirements.txt", WORK)
    try:
        toolchains.python(WORK, "requirements.txt")
    except toolchains.Missing as problem:
        print(f"skipped: {problem}")
        sys.exit(77)
sys.path.insert(0, str(WORK / "packages"))
os.environ.update(
    PHANTOMDB_ONNXRUNTIME=str(next(WORK.glob("packages/onnxruntime/capi/libonnxruntime.so*"))),
    PHANTOMDB_TREELITE=str(WORK / "packages/treelite/lib/libtreelite.so"),
    ORT_DISABLE_TELEMETRY="1",
    HF_HUB_DISABLE_TELEMETRY="1",
    OMP_NUM_THREADS="1",
    OPENBLAS_NUM_THREADS="1",
)

import psycopg  # noqa: E402


def address(server, database="postgres"):
    return f"postgresql://postgres@127.0.0.1:{server.port}/{database}"


def literal(numbers):
    return str([float(number) for number in numbers])


class Session(psycopg.Connection):
    def column(self, text, *parameters):
        return [row[0] for row in self.execute(text, parameters or None)]

    def load(self, target, rows):
        with self.cursor().copy(f"copy {target} from stdin") as stream:
            for row in rows:
                stream.write_row(row)


class VectorTest(Stage):
    def connect(self, server, database="postgres"):
        session = Session.connect(address(server, database), autocommit=True, cursor_factory=psycopg.RawCursor)
        return self.enterContext(contextlib.closing(session))

    def open(self, *options):
        self.server = self.start("server", *options)
        self.db = self.connect(self.server)
        self.db.execute("create extension vector")
        return self.db

    def fails(self, state, text, *parameters):
        with self.assertRaises(psycopg.Error, msg=text) as caught:
            self.db.execute(text, parameters or None)
        self.assertEqual(caught.exception.sqlstate, state, f"{text}: {caught.exception}")
        return str(caught.exception)
