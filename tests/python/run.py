"""Tests the Python package with the engine. Ends with 77 where the tools cannot be installed.

run.py BUILD_FOLDER [TEST...]      packages that build's library, and runs the tests (names as for unittest) on the wheel
run.py --release                   builds the release wheel, and runs the tutorial on it and on an install from git
"""

from __future__ import annotations

import fcntl
import os
import pathlib
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = HERE.parents[1]
sys.path.insert(0, str(PROJECT / "tests" / "drivers"))

import toolchains  # noqa: E402

SYSTEM_LIBRARIES = re.compile(r"lib(c|m|gcc_s|stdc\+\+|z|expat|pthread|dl|rt)\.so")  # The manylinux standard requires these.


def run(*command: object, cwd: pathlib.Path = PROJECT, **variables: str) -> str:
    done = subprocess.run([str(word) for word in command], cwd=cwd, env=os.environ | variables, capture_output=True, text=True)
    assert done.returncode == 0, f"{command}\n{done.stdout[-8000:]}{done.stderr[-8000:]}"
    return done.stdout


def check_self_contained(site: pathlib.Path) -> None:
    for name, path in re.findall(r"(\S+) => (.+?)(?: \(0x\w+\))?$", run("ldd", site / "phantomdb/_native.abi3.so"), re.M):
        assert pathlib.Path(path).resolve().is_relative_to(site.resolve()) or SYSTEM_LIBRARIES.match(name), f"{name} => {path}"
    notices = " ".join(path.name for path in site.glob("phantomdb-*.dist-info/licenses/*"))
    assert all(name in notices for name in ("LICENSE", "third-party", "libicu", "libssl", "libstemmer")), notices


def install_packages(build: pathlib.Path) -> pathlib.Path:
    """Installs requirements.txt once, and returns the packages' folder. Raises `toolchains.Missing`."""
    if sys.version_info < (3, 11) or not pathlib.Path(sysconfig.get_path("include"), "Python.h").exists():
        raise toolchains.Missing("the tests need Python 3.11 or later with its header files (python3-dev)")
    cache = build / "python"
    cache.mkdir(exist_ok=True)
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    with (cache / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # tests/promises/check_python can run at the same time.
        shutil.copy(HERE / "requirements.txt", cache)
        toolchains.python(cache, "requirements.txt")
    return cache / "packages"


def test_build(build: pathlib.Path, tests: list[str]) -> int:
    try:
        packages = install_packages(build)
    except toolchains.Missing as problem:
        print(f"skipped: {problem}")
        return 77
    variables = {"PYTHONPATH": str(packages), "PATH": f"{packages / 'bin'}:{os.environ['PATH']}"}
    with tempfile.TemporaryDirectory() as folder:
        work, pip = pathlib.Path(folder), [sys.executable, "-m", "pip"]
        settings = [f"--config-settings=library={build}", "--config-settings=compression=0"]
        run(*pip, "wheel", "--no-index", "--no-deps", "--no-build-isolation", *settings, "-w", work, PROJECT, **variables)
        run(*pip, "install", "--no-index", "--no-deps", "--target", work / "site", *work.glob("*.whl"))
        check_self_contained(work / "site")
        path = ":".join(map(str, [work / "site", packages, HERE, PROJECT / "tests" / "support"]))
        environment = {name: value for name, value in os.environ.items() if not name.startswith("PG")}
        environment |= {"PYTHONPATH": path, "PHANTOMD": str(build / "phantomd")}
        modules = tests or sorted(module.stem for module in HERE.glob("test_*.py"))
        return subprocess.run([sys.executable, "-m", "unittest", *modules], cwd=work, env=environment).returncode


def test_release() -> int:
    page = (PROJECT / "docs/start/python.md").read_text().partition("\n## Use an ORM")[0]
    program, output = ("".join(re.findall(rf"^```{kind}\n(.*?)^```$", page, re.M | re.S)) for kind in ("python", "text"))
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        run(sys.executable, "-m", "pip", "wheel", "--no-deps", "-w", work, PROJECT)
        for number, source in enumerate([*work.glob("*.whl"), f"git+{PROJECT.as_uri()}"]):
            home = work / f"venv{number}"
            run(sys.executable, "-m", "venv", home)
            run(home / "bin/pip", "install", "--no-compile", source, "pandas", "pyarrow", cwd=home)
            check_self_contained(next(home.glob("lib/python*/site-packages")))
            printed = run(home / "bin/python", "-I", "-c", program, cwd=home)
            assert printed == output, printed
            print(f"the tutorial runs on {source}", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(test_release() if sys.argv[1] == "--release" else test_build(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:]))
