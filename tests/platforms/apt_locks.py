"""Checks that tools/bootstrap and tools/platforms wait for apt's locks.

The real apt-get runs with all its files in a temporary folder. It has no sources, and its package database already lists
the packages that the tools request, so it takes its locks and installs nothing. Scripts stand in for the other programs.
"""

from __future__ import annotations

import fcntl
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

PROJECT = pathlib.Path(__file__).resolve().parents[2]
MISSING = ("ninja-build", "qemu-user")
LISTS, FRONTEND, DOWNLOADS = "var/lib/apt/lists/lock", "var/lib/dpkg/lock-frontend", "var/cache/apt/archives/lock"
BOOTSTRAP, PLATFORMS = ("bootstrap", "--run"), ("platforms", "arm64")


class AptLocks(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in "etc/apt/apt.conf.d", "etc/apt/preferences.d", "etc/apt/sources.list.d", "var/lib/apt/lists", "var/cache/apt/archives":
            (self.root / folder).mkdir(parents=True)
        entry = "Package: {}\nStatus: install ok installed\nArchitecture: all\nVersion: 1\n\n"
        self.write("var/lib/dpkg/status", "".join(map(entry.format, MISSING)))
        self.write("apt.conf", f'Dir "{self.root}/"; Dir::State::status "{self.root}/var/lib/dpkg/status"; Dir::Bin::dpkg "/bin/false";\n')
        self.write("build/dependencies/libpg_query-15/lib/libpg_query.a", "")
        (self.root / "tools").mkdir()
        for name in "apt_get", "bootstrap", "platforms":
            shutil.copy(PROJECT / "tools" / name, self.root / "tools")
        self.stand_in("bin/id", "echo 0")
        self.stand_in("bin/dpkg-query", f'case "$4" in {"|".join(MISSING)}) ;; *) echo installed ;; esac')
        self.stand_in("bin/apt-cache", "echo '  Candidate: 1'")
        self.stand_in("bin/python3", "true")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def stand_in(self, name, script):
        self.write(name, f"#!/bin/sh\n{script}\n")
        (self.root / name).chmod(0o755)

    def hold(self, lock):
        file = self.enterContext((self.root / lock).open("w"))
        fcntl.lockf(file, fcntl.LOCK_EX)
        return file

    def start(self, tool, *arguments, limit_s="20"):
        if tool == "platforms":
            self.stand_in("tools/bootstrap", "true")
        environment = {"PATH": f"{self.root}/bin:{os.defpath}", "APT_CONFIG": f"{self.root}/apt.conf", "PHANTOMDB_APT_WAIT_SECONDS": limit_s}
        command = [self.root / "tools" / tool, *arguments]
        return self.enterContext(subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True))

    def check_waits_for_each_lock(self, command):
        held = {lock: self.hold(lock) for lock in (LISTS, FRONTEND)}
        process = self.start(*command)
        for lock, file in held.items():
            self.assertIn(f"waiting up to 20 s for the lock {self.root / lock}. It is held by process {os.getpid()}", process.stderr.readline())
            file.close()
        self.assertEqual((process.stderr.read(), process.wait()), ("", 0))

    def check_fails(self, process, message):
        output = process.stderr.read()
        self.assertIn(message, output)
        self.assertEqual(process.wait(), 1)
        return output

    def test_bootstrap_waits(self):
        self.check_waits_for_each_lock(BOOTSTRAP)

    def test_platforms_waits(self):
        self.check_waits_for_each_lock(PLATFORMS)

    def test_each_lock_fails_at_the_limit(self):
        for command in BOOTSTRAP, PLATFORMS:
            for lock in LISTS, FRONTEND, DOWNLOADS:
                with self.subTest(command=command, lock=lock), self.hold(lock):
                    self.check_fails(self.start(*command, limit_s="0"), f"gave up after 0 s of waiting for the lock {self.root / lock}")

    def test_the_wait_lasts_until_the_limit_and_is_announced_once(self):
        self.hold(LISTS)
        started = time.monotonic()
        output = self.check_fails(self.start("apt_get", "update", limit_s="3"), "gave up after 3 s")
        self.assertGreaterEqual(time.monotonic() - started, 2)  # Bash counts whole seconds.
        self.assertEqual(output.count("waiting up to"), 1)

    def test_another_error_is_not_retried(self):
        output = self.check_fails(self.start("apt_get", "install", "unknown"), "Unable to locate package unknown")
        self.assertNotIn("waiting", output)

    def test_a_failed_update_is_only_a_warning(self):
        self.write("etc/apt/sources.list", "malformed\n")
        process = self.start("apt_get", "update")
        self.assertIn("continuing with the existing package lists", process.stderr.read())
        self.assertEqual(process.wait(), 0)

    def test_other_users_go_through_sudo(self):
        self.stand_in("bin/id", "echo 1000")
        self.stand_in("bin/sudo", 'echo "sudo $*"; exit 1')
        self.assertRegex(self.check_fails(self.start("apt_get", "install", "one"), "could not install: one"), "sudo env .* apt-get .* one")

    def test_an_invalid_limit_is_an_error(self):
        self.check_fails(self.start("apt_get", "update", limit_s="5m"), "must be a number of seconds, not '5m'")


if __name__ == "__main__":
    if not shutil.which("apt-get", path=os.defpath):
        print("skipped: apt-get is not installed")
        sys.exit(77)
    unittest.main()
