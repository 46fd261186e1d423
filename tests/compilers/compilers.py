"""Finds the supported compilers, and installs a missing g++ from conda-forge."""

from __future__ import annotations

import dataclasses
import fcntl
import os
import pathlib
import platform
import shutil
import subprocess

SUPPORTED = ("g++-12", "g++-13", "g++-14", "g++-15", "g++-16", "clang++-16", "clang++-22")
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "phantomdb" / "compilers"
CONDA_PACKAGES = {"x86_64": "gxx_impl_linux-64", "aarch64": "gxx_impl_linux-aarch64"}


class Missing(Exception):
    """A compiler is not installed and cannot be downloaded."""


@dataclasses.dataclass(frozen=True)
class Compiler:
    name: str
    program: str
    compile_options: tuple[str, ...] = ()
    link_options: tuple[str, ...] = ()


def install(name: str) -> pathlib.Path:
    """Returns the path of conda-forge's g++. All clones share the installation, so a lock protects it."""
    machine, prefix = platform.machine(), CACHE / name
    marker = prefix / "installed"
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not marker.exists():
            if not shutil.which("micromamba") or machine not in CONDA_PACKAGES:
                raise Missing(f"{name} is not installed, and micromamba is not available to download it")
            shutil.rmtree(prefix, ignore_errors=True)  # An interrupted installation may have left files.
            package = f"{CONDA_PACKAGES[machine]}={name.removeprefix('g++-')}"
            command = ["micromamba", "create", "-qy", "-p", str(prefix), "--override-channels", "-c", "conda-forge", package]
            result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
            if result.returncode != 0:
                raise Missing(f"micromamba could not install {package}: {' '.join(result.stdout.split())[-300:]}")
            marker.touch()
    return prefix / "bin" / f"{machine}-conda-linux-gnu-g++"


def find(name: str) -> Compiler:
    """Prefers the distribution's compiler. Raises Missing if there is none and conda-forge cannot supply it."""
    if program := shutil.which(name):
        return Compiler(name, program, link_options=("-llz4", "-lzstd"))
    if not name.startswith("g++-"):
        raise Missing(f"{name} is not installed")
    # This compiler has its own C and C++ libraries. It takes only what those lack, such as Boost, from the system.
    triplet = f"{platform.machine()}-linux-gnu"
    headers = ("-idirafter", "/usr/include", "-idirafter", f"/usr/include/{triplet}")
    libraries = (f"/usr/lib/{triplet}/liblz4.so", f"/usr/lib/{triplet}/libzstd.so")
    return Compiler(name, str(install(name)), headers, (*libraries, "-Wl,--allow-shlib-undefined", "-static-libstdc++", "-static-libgcc"))
