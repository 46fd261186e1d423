"""The build backend (PEP 517) of the Python wheel that contains the engine.

    pip wheel . --no-deps -w dist                             builds the engine in build/run, as tools/run does
    pip wheel . --no-deps -w dist -C library=build/test       packages the libphantomdb.so of that build folder

1. hatchling builds the pure package of sdk/python.
2. CMake builds libphantomdb, and the C++ compiler builds the extension module of sdk/python/native.
3. auditwheel copies the shared libraries into the wheel, and the notices of their licences are added.

CMAKE_ARGS adds options for CMake, and CXX names the compiler.
"""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
PACKAGE = PROJECT / "sdk" / "python"

# These must equal the options of tools/run, so that both use the same objects.
RELEASE_OPTIONS = [
    "-DCMAKE_BUILD_TYPE=Release",
    "-DCMAKE_CXX_FLAGS_RELEASE=-O2 -DNDEBUG",
    "-DPHANTOMDB_TESTS=OFF",
    "-DPHANTOMDB_BUILD_ONCE=ON",
    "-DPHANTOMDB_TESTING_LIBRARY=OFF",
    "-DPHANTOMDB_EXAMPLES=ON",
]
# The wheel must work on a system without libpq and without time zone files.
ENGINE_REQUIREMENTS = ["psycopg[binary]", "tzdata"]


class UnsupportedOperation(Exception):  # noqa: N818 (PEP 517 chooses the name)
    """The backend builds no source distribution."""


def build_sdist(sdist_directory: str, config_settings: dict[str, str] | None = None) -> str:
    raise UnsupportedOperation("Use git archive for the source, and pip wheel for a wheel.")


def build_wheel(wheel_directory: str, config_settings: dict[str, str] | None = None, metadata_directory: str | None = None) -> str:
    if sys.platform != "linux":
        sys.exit("The engine's wheel needs Linux. For the client alone, install sdk/python.")
    settings = config_settings or {}
    build = PROJECT / settings["library"] if "library" in settings else build_library()
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        run_module("hatchling", "build", "-t", "wheel", "-d", work / "pure", cwd=PACKAGE)
        run_module("wheel", "unpack", "-d", work / "tree", only(work / "pure"))
        tree = only(work / "tree")
        extension = tree / "phantomdb" / "_native.abi3.so"
        compile_extension(build, extension, work)
        information = next(tree.glob("*.dist-info"))
        declare_engine(information)
        add_notices(information / "licenses", build, extension)
        (work / "linked").mkdir()
        run_module("wheel", "pack", "-d", work / "linked", tree)
        compression = ["--zip-compression-level", settings["compression"]] if "compression" in settings else []
        run_module("auditwheel", "repair", *compression, "-w", work / "repaired", only(work / "linked"))
        wheel = only(work / "repaired")
        shutil.move(wheel, Path(wheel_directory) / wheel.name)
        return wheel.name


def run(*command: str | Path, cwd: Path = PROJECT) -> None:
    subprocess.run(command, cwd=cwd, check=True)


def run_module(*arguments: str | Path, cwd: Path = PROJECT) -> None:
    run(sys.executable, "-m", *arguments, cwd=cwd)


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def only(folder: Path) -> Path:
    (entry,) = folder.iterdir()
    return entry


def build_library() -> Path:
    if missing := [program for program in ("cmake", "ninja") if not shutil.which(program)]:
        sys.exit(f"Building the engine needs {' and '.join(missing)}: run tools/bootstrap --run. For the client alone, install sdk/python.")
    build = PROJECT / "build" / "run"
    run("cmake", "-G", "Ninja", "-S", PROJECT, "-B", build, *RELEASE_OPTIONS, *shlex.split(os.environ.get("CMAKE_ARGS", "")))
    run("cmake", "--build", build, "-j", output_of(PROJECT / "tools" / "build_jobs").strip(), "--target", "phantomdb_c")
    return build


def compile_extension(build: Path, extension: Path, work: Path) -> None:
    unit = work / "native.cpp"
    unit.write_text("".join(f'#include "{source}"\n' for source in sorted((PACKAGE / "native").glob("*.cpp"))))
    options = ["-std=c++20", "-O2", "-Wall", "-Wextra", "-shared", "-fPIC", "-fvisibility=hidden", "-pthread", "-s"]
    includes = [f"-I{PROJECT / 'include'}", f"-I{PROJECT / 'tools'}", "-isystem", sysconfig.get_path("include")]
    library = [f"-L{build}", f"-Wl,-rpath,{build}", "-lphantomdb"]
    run(*shlex.split(os.environ.get("CXX", "c++")), *options, *includes, unit, *library, "-o", extension)


def declare_engine(information: Path) -> None:
    """Turns the metadata of the pure wheel into that of a wheel for the stable ABI of Python 3.10 and later."""
    platform = re.sub(r"[-.]", "_", sysconfig.get_platform())
    wheel, metadata = information / "WHEEL", information / "METADATA"
    text = wheel.read_text().replace("Root-Is-Purelib: true", "Root-Is-Purelib: false")
    wheel.write_text(text.replace("py3-none-any", f"cp310-abi3-{platform}"))
    requirements = "".join(f"Requires-Dist: {name}\n" for name in ENGINE_REQUIREMENTS)
    metadata.write_text(metadata.read_text().replace("Requires-Dist: ", f"{requirements}Requires-Dist: ", 1))


def add_notices(folder: Path, build: Path, extension: Path) -> None:
    """Copies the notices of the code in libphantomdb, and those of the packages whose libraries it loads."""
    folder.mkdir(exist_ok=True)
    shutil.copy(PROJECT / "LICENSE", folder)
    shutil.copy(build / "third-party", folder)
    for library in map(Path, re.findall(r"=> (/.+) \(0x", output_of("ldd", extension))):
        if library.name.startswith(("libphantomdb.", "libc.", "libm.", "libgcc_s.", "libstdc++.")):
            continue  # The wheel uses the system's C and C++ runtime.
        if notice := notice_of(library):
            shutil.copy(notice, folder / f"{notice.parent.name}.copyright")
            words = notice.read_text(errors="replace")
            cited = re.findall(r"/usr/share/common-licenses/([\w.-]*\w)", words)
            for name in {*cited, *(["LGPL-2.1"] if "Lesser General Public" in words else [])}:
                if (text := Path("/usr/share/common-licenses", name)).is_file():
                    shutil.copy(text, folder)
        else:
            print(f"No notice was found for {library}. Add one to the wheel before you distribute it.", file=sys.stderr)


def notice_of(library: Path) -> Path | None:
    if not shutil.which("dpkg-query"):
        return None
    search = subprocess.run(["dpkg-query", "--search", f"*/{library.resolve().name}"], capture_output=True, text=True)
    notice = Path("/usr/share/doc", search.stdout.partition(":")[0], "copyright")
    return notice if search.returncode == 0 and notice.is_file() else None
