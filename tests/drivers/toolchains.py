"""Installs and builds the tests of a driver with the toolchain that its manifest belongs to."""
import fcntl
import hashlib
import importlib.util
import os
import pathlib
import shutil
import subprocess
import sys


class Missing(Exception):
    """The machine has not got what the tests need, or cannot fetch it."""


def user_cache():
    """Returns the folder in which all clones of a user keep compiled dependencies."""
    return pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "phantomdb")


def prepare(work):
    """What runs the tests in the folder `work`: a command, and environment variables for it."""
    for manifest, toolchain in TOOLCHAINS.items():
        if (work / manifest).exists():
            return toolchain(work, manifest)
    raise AssertionError(f"no manifest in {work}")


def psql(work, _):
    need("psql")
    return [sys.executable, "test.py"], {}


def python(work, manifest):
    """Makes `work`/packages a link to the packages of the manifest. All clones and build folders share one installation."""
    requirements = (work / manifest).read_bytes()
    shared = user_cache() / "python" / hashlib.sha256(f"{sys.executable} {sys.version}".encode() + requirements).hexdigest()[:16]
    shared.mkdir(parents=True, exist_ok=True)
    with (shared / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        (shared / manifest).write_bytes(requirements)
        if is_new(shared, manifest):
            if not importlib.util.find_spec("pip"):
                raise Missing("Python has no pip")
            shutil.rmtree(shared / "packages", ignore_errors=True)
            # Most modules are never imported, so Python compiles each one at its first use.
            fetch(shared, [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--root-user-action=ignore",
                           "--no-compile", "--only-binary=:all:", "--target", "packages", "-r", manifest])
            remember(shared, manifest)
        link = work / "packages"
        if link.resolve() != (shared / "packages").resolve():
            shutil.rmtree(link, ignore_errors=True)  # This removes only a real folder.
            link.unlink(missing_ok=True)
            link.symlink_to(shared / "packages")
    return [sys.executable, "test.py"], {"PYTHONPATH": str(work / "packages")}


def node(work, _):
    need("node", "npm")
    if is_new(work, "package-lock.json"):
        fetch(work, ["npm", "ci", "--silent", "--no-audit", "--no-fund", "--ignore-scripts"])
        remember(work, "package-lock.json")
    return ["node", "--test", "test.js"], {}


def go(work, _):
    need("go")
    fetch(work, ["go", "mod", "download"])
    build(work, ["go", "test", "-c", "-o", "tests"], CGO_ENABLED="0")
    return ["./tests", "-test.v"], {}


def rust(work, manifest):
    need("cargo")
    if is_new(work, manifest):
        fetch(work, ["cargo", "fetch", "--quiet"])
        remember(work, manifest)
    target = {"CARGO_TARGET_DIR": str(user_cache() / "cargo")}
    build(work, ["cargo", "test", "--quiet", "--offline", "--no-run"], **target)
    return ["cargo", "test", "--quiet", "--offline", "--", "--test-threads=1"], target  # one of them restarts the server


def java(work, manifest):
    need("java", "javac", "mvn")
    if is_new(work, manifest):
        fetch(work, ["mvn", "--batch-mode", "--quiet", "dependency:copy-dependencies", "-DoutputDirectory=jars"])
        remember(work, manifest)
    build(work, ["javac", "-Xlint:all", "-cp", "jars/*", "-d", "classes", *(path.name for path in work.glob("*.java"))])
    return ["java", "-cp", "classes:jars/*", "org.junit.platform.console.ConsoleLauncher", "execute", "--disable-banner",
            "--disable-ansi-colors", "--scan-classpath=classes"], {}


TOOLCHAINS = {"requirements.txt": python, "package.json": node, "go.mod": go, "Cargo.toml": rust, "pom.xml": java, "test.py": psql}


def need(*programs):
    for program in programs:
        if not shutil.which(program):
            raise Missing(f"{program} is not installed")


def is_new(work, manifest):
    stamp = work / f"{manifest}.installed"
    return not stamp.exists() or stamp.read_bytes() != (work / manifest).read_bytes()


def remember(work, manifest):
    shutil.copy(work / manifest, work / f"{manifest}.installed")


def fetch(work, command):
    done = subprocess.run(command, cwd=work, capture_output=True, text=True)
    if done.returncode:
        said = (done.stderr + done.stdout).strip().splitlines() or ["it says nothing"]
        raise Missing(f"'{' '.join(command[:3])} …' cannot install the driver: {said[-1]}")


def build(work, command, **environment):
    subprocess.run(command, cwd=work, env=os.environ | environment, check=True)
