"""A COMMIT whose sync fails may still count after a restart, so until then nobody is told that it was aborted.

outcomes.py PHANTOMD STALLING_DISK      ends with 77 where psql is missing
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import servers  # noqa: E402

if shutil.which("psql") is None:
    print("skipped: psql is not installed")
    sys.exit(77)

with tempfile.TemporaryDirectory() as name, servers.ending_all():
    sign = pathlib.Path(name) / "failing"
    os.environ |= {"LD_PRELOAD": sys.argv[2], "PHANTOMDB_FAIL_SYNC": str(sign)}
    server = servers.Phantomd(sys.argv[1], pathlib.Path(name) / "server", "--set", "fsync=on")
    del os.environ["LD_PRELOAD"]
    server.wait_until_ready()

    def sql(text, fails=False):
        command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", f"postgresql://postgres@127.0.0.1:{server.port}/postgres"]
        done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
        assert (done.returncode != 0) == fails, done.stderr
        return done.stdout.strip()

    def status(transaction):
        return sql(f"select phantom.transaction_status('{transaction}')")

    sql("create table t (id int primary key)")
    work = "begin; select phantom.transaction_id(); insert into t values (1); "
    assert status(sql(work + "rollback")) == "aborted"
    sign.touch()
    in_doubt = sql(work + "commit", fails=True)
    sign.unlink()
    assert status(in_doubt) == ""
    server.restart()
    assert (status(in_doubt), sql("select count(*) from t")) == ("committed", "1")
