"""Servers of the tests' own on free loopback ports. They end with the process that has started them, however that ends."""
import contextlib
import os
import pathlib
import random
import shutil
import signal
import socket
import subprocess
import threading
import time

# With these options, a node that stalls for a second on a busy machine causes neither an election nor a read that times out.
STEADY = "--set", "phantomdb.election_timeout=2000", "--set", "phantomdb.cluster_timeout=60000"

running = []
reservations = []


@contextlib.contextmanager
def ending_all():
    try:
        yield
    finally:
        for process in running:
            process.kill()
            process.wait()


def free_port():
    """Below the ports that the system gives to clients: a server that restarts would find such a port taken.

    A node binds its port only seconds later, so the port stays bound until this process ends. That hides it from later calls and
    from other tests. A server can still listen there, because it sets SO_REUSEADDR.
    """
    while True:
        port = random.randint(10_000, 32_000)
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # only now, so that the bind fails on a reserved port
            reservations.append(probe.dup())
            return port


class Server:
    """Runs `command` and keeps what it writes in `folder`/log."""

    def __init__(self, folder, port, command):
        self.folder, self.port, self.command = folder, port, command
        folder.mkdir(exist_ok=True)
        self.launch()

    def launch(self):
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *self.command], stdout=log, stderr=log)
        running.append(self.process)

    def restart(self):
        self.process.send_signal(self.stop_signal)
        self.process.wait()
        running.remove(self.process)
        self.launch()
        self.wait_until_ready()

    def pause(self):
        """Returns when all threads have stopped. On a busy machine they keep answering for a while after SIGSTOP is sent."""
        self.process.send_signal(signal.SIGSTOP)
        if self.process.returncode is None:
            os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def log(self):
        return (self.folder / "log").read_text()

    def wait(self, is_ready):
        while not is_ready():
            if self.process.poll() is not None:
                raise RuntimeError(f"{self.command[0]} does not start: {self.log()}")
            time.sleep(0.01)


class Phantomd(Server):
    stop_signal = signal.SIGTERM

    def __init__(self, program, folder, *options):
        port = free_port()
        self.port_file = folder / "port"
        super().__init__(folder, port, [str(program), "--data", str(folder / "data"), "--listen", f"127.0.0.1:{port}",
                                        "--port-file", str(self.port_file), "--set", "fsync=off", *options])
        if not options:
            self.wait_until_ready()

    def launch(self):
        self.port_file.unlink(missing_ok=True)
        super().launch()

    def wait_until_ready(self):
        self.wait(self.port_file.exists)


def cluster(program, folder, *options):
    """Three nodes, ready for clients."""
    peers = ",".join(f"{number}=127.0.0.1:{free_port()}" for number in (1, 2, 3))
    nodes = [Phantomd(program, folder / f"node{number}", "--node-id", str(number), "--peers", peers, *options) for number in (1, 2, 3)]
    for node in nodes:
        node.wait_until_ready()
    return nodes


class Postgres(Server):
    """The newest PostgreSQL that Debian's packages have installed."""
    stop_signal = signal.SIGINT  # "fast": does not wait for clients to leave

    def __init__(self, folder):
        programs = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin"))
        other_user = ["runuser", "-u", "postgres", "--"] if os.getuid() == 0 else []
        if other_user:
            shutil.chown(folder, "postgres")
        data, port = folder / "data", free_port()
        subprocess.run([*other_user, programs / "initdb", "-U", "postgres", "-E", "UTF8", "--locale=C.UTF-8", "-A", "trust", "-N", data],
                       check=True, stdout=subprocess.DEVNULL)
        as_postgres = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "--pdeathsig", "KILL"] if other_user else []
        super().__init__(folder, port, [*as_postgres, str(programs / "postgres"), "-D", str(data), "-p", str(port), "-k", str(folder), "-F",
                                        "-h", "127.0.0.1"])
        self.wait_until_ready()

    def wait_until_ready(self):
        ready = ["pg_isready", "-q", "-U", "postgres", "-h", "127.0.0.1", "-p", str(self.port)]
        self.wait(lambda: subprocess.run(ready).returncode == 0)


def restart_on_request(server):
    """The port where a client has `server` restarted by connecting."""
    listener = socket.create_server(("127.0.0.1", 0))

    def serve():  # never ends: what a thread has started dies with it (--pdeathsig)
        while True:
            client, _ = listener.accept()
            with client:
                server.restart()

    threading.Thread(target=serve, daemon=True).start()
    return listener.getsockname()[1]
