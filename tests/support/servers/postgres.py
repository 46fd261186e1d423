"""Private PostgreSQL servers."""

from __future__ import annotations

import os
import pathlib
import shutil
import signal
import subprocess
from collections.abc import Sequence

from .ports import free_port
from .process import Server

INSTALLATIONS = pathlib.Path("/usr/lib/postgresql")
POSTGRES_15 = INSTALLATIONS / "15" / "bin"
# A change of user clears the signal, so it is set again.
AS_POSTGRES = "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "--pdeathsig", "KILL"


class Postgres(Server):
    """Ready on return, over TCP alone. Under root it runs as the user postgres, who must be able to reach `folder`.

    `programs` defaults to the newest PostgreSQL that Debian's packages have installed. `initdb` has the options with which
    `folder`/data is created, unless it exists.
    """

    stop_signal = signal.SIGINT  # "fast": does not wait for clients to leave

    def __init__(
        self,
        folder: pathlib.Path,
        *options: str,
        fsync: bool = False,
        programs: pathlib.Path | None = None,
        initdb: Sequence[str] = ("-E", "UTF8", "--locale=C.UTF-8", "-N"),
    ) -> None:
        self.programs = programs or max(INSTALLATIONS.glob("*/bin"))
        user = AS_POSTGRES if os.geteuid() == 0 else ()
        folder.mkdir(exist_ok=True)
        if user:
            shutil.chown(folder, "postgres")
        data, port = folder.absolute() / "data", free_port()
        if not data.exists():
            create = [*user, str(self.programs / "initdb"), "-U", "postgres", "-A", "trust", *initdb, str(data)]
            subprocess.run(create, check=True, stdout=subprocess.DEVNULL, cwd="/")
        command = [*user, str(self.programs / "postgres"), "-D", str(data), "-h", "127.0.0.1", "-p", str(port), "-k", ""]
        super().__init__(folder, port, [*command, *([] if fsync else ["-F"]), *options], cwd="/")
        self.wait_until_ready()

    def is_ready(self) -> bool:
        ask = [str(self.programs / "pg_isready"), "-q", "-U", "postgres", "-h", "127.0.0.1", "-p", str(self.port)]
        return subprocess.run(ask).returncode == 0
