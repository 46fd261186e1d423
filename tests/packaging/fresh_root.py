"""Machines as they come: a minimal Debian 12 with the packages under test in /root/dist. Only for checks that run in namespaces of their own."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
from collections.abc import Iterator

from commands import Folders, Missing, attempt, child_of, need, run, step, wait_until
from page import repository_url, section, shell_in

CLEAN = ["env", "-i", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive"]


def packages(folders: Folders) -> pathlib.Path:
    """The folder in which linux.md's packages were made: it has `dist`, and the clone `phantomdb`."""
    need("dpkg-shlibdeps", "file")
    folder = folders.shared / "packages"
    if not (folder / "dist").exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        make = section("linux.md", "Make them", URL_OF_PHANTOMDB=repository_url(folders))
        make.follow(folder, shell_in(folder, {"PHANTOMDB_BUILD": str(folders.build)}))
    return folder


def base_archive(folders: Folders) -> pathlib.Path:
    need("mmdebstrap")
    if "VERSION_CODENAME=bookworm" not in pathlib.Path("/etc/os-release").read_text():
        raise Missing("fresh roots are Debian 12, and packages are for the distribution that makes them")
    archive = folders.shared / "base.tar"
    if not archive.exists():
        # A fresh root reaches the archive as this machine does.
        settings = folders.work / "apt.conf"
        settings.write_text("".join(re.findall(r"^Acquire::(?:https?::Proxy|Check-).*\n", run("apt-config", "dump"), re.M)))
        with_settings = f'mmdebstrap() {{ command mmdebstrap --aptopt={settings} "$@"; }}\n'
        section("image.md", "A base without a registry").follow(folders.work, lambda script: shell_in(folders.work)(with_settings + script))
        shutil.move(folders.work / "base.tar", archive)
    return archive


def mount_kernel_folders(root: pathlib.Path) -> None:
    """/proc, and a /dev with only the harmless devices."""
    run("mount", "-t", "proc", "proc", root / "proc")
    run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", root / "dev")
    run("cp", "-a", "/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", root / "dev")
    (root / "dev/fd").symlink_to("/proc/self/fd")
    (root / "dev/shm").mkdir()
    (root / "dev/shm").chmod(0o1777)


class FreshRoot:
    def __init__(self, folders: Folders) -> None:
        self.path = folders.work / "root"
        self.home = self.path / "root"
        self.log = folders.work / "boot.log"
        archive, dist = base_archive(folders), packages(folders) / "dist"
        self.path.mkdir()
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", self.path)  # dpkg syncs every file
        run("tar", "-C", self.path, "-xf", archive)
        shutil.copytree(dist, self.home / "dist")
        for name in ("resolv.conf", "hosts"):
            shutil.copy(f"/etc/{name}", self.path / "etc")
        mount_kernel_folders(self.path)
        self.enter = ["chroot", str(self.path)]
        self.shell("apt-get update")

    def shell(self, script: str) -> str:
        return run(*self.enter, *CLEAN, "bash", "-euo", "pipefail", "-c", "cd\n" + script)

    def follow(self, heading: str) -> str:
        return section("linux.md", heading).follow(self.home, self.shell)

    @contextlib.contextmanager
    def booted(self, heading: str) -> Iterator[None]:
        """Runs systemd in it, without a network: what apt would fetch under `heading` is fetched before."""
        need("systemd-nspawn")
        step("installing systemd")
        self.shell("apt-get install -y --no-install-recommends systemd")
        for line in re.findall(r"^apt-get install .*$", section("linux.md", heading).text_of("sh"), re.M):
            self.shell(line + " --download-only")
        run("umount", self.path / "proc", self.path / "dev")
        run("mount", "-t", "tmpfs", "tmpfs", "/run")  # for the files of systemd-nspawn
        step("booting")
        with self.log.open("w") as log:
            machine = subprocess.Popen(["systemd-nspawn", "--directory", self.path, "--boot", "--private-network", "--register=no", "--keep-unit",
                                        "--link-journal=no", "--console=read-only"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

        def is_up() -> bool:
            assert machine.poll() is None, self.log.read_text()
            self.enter = ["nsenter", "--target", str(child_of(machine.pid)), "--mount", "--uts", "--ipc", "--net", "--pid", "--root", "--wd"]
            return attempt(*self.enter, "systemctl", "is-system-running").stdout in ("running\n", "degraded\n")

        try:
            wait_until("systemd has booted", is_up)
            yield
        except AssertionError:
            print(self.log.read_text()[-2000:], attempt(*self.enter, "journalctl", "--lines=40", "--unit=phantomdb").stdout)
            raise
        finally:
            if first := child_of(machine.pid):
                os.kill(first, signal.SIGRTMIN + 4)  # systemd's "power off"
            machine.wait(180)
