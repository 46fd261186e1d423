#!/usr/bin/env python3
"""Plants each omission of omissions.py, and requires the simulation of Raft groups to detect it.

    find_omissions.py BUILD [--seeds N] [--only NAME...]     BUILD is a Ninja build that has simulate_groups
    find_omissions.py --check                                only checks that all edits still apply

It builds one program from an edited copy of the source. An environment variable chooses the omission.
"""
import argparse
import json
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from omissions import OMISSIONS, REBUILD_OMISSIONS

LIBRARY = Path(__file__).resolve().parents[3] / "include" / "phantomdb"
SWITCH = """#include <cstdlib>
#include <string_view>
inline bool is_planted(std::string_view name) {
    static char const* const planted = std::getenv("PHANTOMDB_OMISSION");
    return planted != nullptr && name == planted;
}
"""
# These have the callers of the edited headers.
HEADER_USERS = ["mvcc/local_shard.ipp", "cluster/groups/transaction_commit.ipp"]


def edited_files() -> dict[str, str]:
    """Returns the new text of each edited file. Exits if an edit does not apply."""
    texts: dict[str, str] = {}
    for name, edits in OMISSIONS.items():
        for file, old, new in edits:
            text = texts.get(file) or (LIBRARY / file).read_text()
            if text.count(old) != 1:
                sys.exit(f"{name}: {file} has this text {text.count(old)} times. Update omissions.py.\n    {old}")
            texts[file] = text.replace(old, new.replace("OMIT", f'::is_planted("{name}")'))
    return texts


def write_edited_files(folder: Path) -> None:
    for file, text in edited_files().items():
        path = folder / "phantomdb" / file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    (folder / "planted.hpp").write_text(SWITCH)


def build_program(build: Path) -> Path:
    """Compiles the edited units again, and links them ahead of the libraries."""
    folder = build / "omissions"
    shutil.rmtree(folder, ignore_errors=True)
    write_edited_files(folder)
    includes = [f"<phantomdb/{file}>" for file in [*edited_files(), *HEADER_USERS]]
    objects: dict[Path, str] = {}
    for unit in json.loads((build / "compile_commands.json").read_text()):
        source = Path(unit["file"])
        is_simulation = source.parts[-2:] == ("groups_simulation", "joined.cpp")  # It inlines edited headers too.
        is_edited = source.parent.parent == build / "generated" and any(include in source.read_text() for include in includes)
        if source in objects or not (is_simulation or is_edited):
            continue
        print(f"Compiling {source.name}", flush=True)
        compiler, *options = shlex.split(unit["command"])
        if "-include-pch" in options:  # The precompiled header has the unedited files.
            place = options.index("-include-pch")
            del options[place : place + 2]
        objects[source] = options[options.index("-o") + 1] = str(folder / f"{source.parent.name}_{source.stem}.o")
        subprocess.run([compiler, f"-I{folder}", "-include", "planted.hpp", *options, "-w"], cwd=build, check=True)
    commands = subprocess.check_output(["ninja", "-t", "commands", "-s", "simulate_groups"], cwd=build, text=True)
    linker, *options = (word for word in shlex.split(commands) if word not in (":", "&&") and not word.endswith("joined.cpp.o"))
    program = folder / "simulate_groups"
    options[options.index("-o") + 1] = str(program)
    subprocess.run([linker, *objects.values(), *options], cwd=build, check=True)
    return program


def first_failure(command: list[str], omission: str, seeds: int) -> str | None:
    result = subprocess.run([*command, "--seeds", str(seeds)], env={**os.environ, "PHANTOMDB_OMISSION": omission},
                            capture_output=True, text=True, check=False)
    return next((line for line in result.stdout.splitlines() if line.startswith("seed ")), None)


def find_omissions(program: Path, names: list[str], seeds: int) -> bool:
    """A failure counts only if the same seed holds without the omission."""
    missed = 0
    for name in names:
        command = [str(program), *(["--rebuilds"] if name in REBUILD_OMISSIONS else [])]
        failure = first_failure(command, name, seeds)
        if failure is not None:
            seed = failure.split()[1].rstrip(":")
            control = subprocess.run([*command, "--start", seed, "--seeds", "1"], capture_output=True, check=False)
            if control.returncode != 0:
                sys.exit(f"Seed {seed} fails without any omission.")
        missed += failure is None
        print(f"{name:36} {(failure or 'NOT DETECTED')[:110]}", flush=True)
    print(f"{len(names) - missed} of {len(names)} omissions were detected.")
    return missed == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, nargs="?")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--seeds", type=int, default=20_000)
    parser.add_argument("--only", nargs="+", choices=OMISSIONS, default=list(OMISSIONS), metavar="NAME")
    arguments = parser.parse_args()
    if arguments.check:
        print(f"The {len(OMISSIONS)} omissions apply to {len(edited_files())} files.")
        return 0
    if arguments.build is None:
        parser.error("BUILD is missing")
    program = build_program(arguments.build.resolve())
    return 0 if find_omissions(program, arguments.only, arguments.seeds) else 1


if __name__ == "__main__":
    sys.exit(main())
