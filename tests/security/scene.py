"""What the tests of this folder share."""

import secrets
import subprocess
import unittest

import programs
import stage

MARK = "planted-text"


def from_conda(package, program):
    try:
        return programs.from_conda(stage.PHANTOMD.parent, package, program)
    except programs.Missing as reason:
        raise unittest.SkipTest(str(reason)) from None


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class Scene(stage.Stage):
    def new_key(self, name="key"):
        (self.folder / name).write_text(secrets.token_hex(32) + "\n")
        return "--key-file", str(self.folder / name)

    def phantomd(self, *arguments, fails=None):
        done = subprocess.run([stage.PHANTOMD, *arguments], capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode != 0, fails is not None, done.stdout + done.stderr)
        self.assertRegex(done.stdout + done.stderr, fails or ".*")

    def shell(self, directory, text, *options):
        command = [stage.PHANTOMD.with_name("phantomsql"), directory, "-Atq", "-c", text, *options]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return (done.stdout + done.stderr).splitlines()

    def files_with_mark(self, folder):
        return [str(path) for path, content in contents(folder).items() if MARK.encode() in content]
