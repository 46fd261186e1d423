"""Finds the programs and libraries that checks need, or installs them into BUILD/packaging, where they stay for the next run."""

from __future__ import annotations

import pathlib
import shutil
import sys

from commands import PROJECT, Missing, attempt, step


def python_packages(build: pathlib.Path, name: str) -> pathlib.Path:
    """The folder with what requirements/`name`.txt lists."""
    wanted = PROJECT / "tests/packaging/requirements" / f"{name}.txt"
    folder = build / "packaging" / name
    stamp = folder / "installed.txt"
    if not stamp.exists() or stamp.read_text() != wanted.read_text():
        step(f"installing {' '.join(wanted.read_text().split())}")
        shutil.rmtree(folder, ignore_errors=True)
        done = attempt(sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--target", folder, "-r", wanted)
        if done.returncode:
            raise Missing(f"pip cannot install {wanted.name}: {done.stderr.strip().splitlines()[-1]}")
        shutil.copy(wanted, stamp)
    return folder


def from_conda(build: pathlib.Path, package: str, program: str) -> pathlib.Path:
    """The prefix of an environment with `package`."""
    prefix = build / "packaging" / program
    if not (prefix / "bin" / program).exists():
        if not shutil.which("micromamba"):
            raise Missing(f"{program} is not installed, nor micromamba to fetch it")
        step(f"installing {package}")
        done = attempt("micromamba", "create", "--yes", "--quiet", "--prefix", prefix, "--channel", "conda-forge", package)
        if done.returncode:
            raise Missing(f"micromamba cannot install {package}: {' '.join(done.stderr.split()[-20:])}")
    return prefix


def helm(build: pathlib.Path) -> pathlib.Path:
    found = shutil.which("helm")
    if found and "--dry-run string" in attempt(found, "template", "--help").stdout:  # 3.13 or newer
        return pathlib.Path(found)
    return from_conda(build, "kubernetes-helm=4.2.0", "helm") / "bin/helm"
