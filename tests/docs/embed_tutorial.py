"""embed_tutorial.py BINARY_FOLDER: installs the build into a temporary folder, and follows the C++ tutorial as a reader would.

`sh` blocks are run, `cmake` and `cpp` blocks are saved, and the commands of a `console` block must print its other lines.
"""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
import tempfile

import pages

PAGE = "docs/start/embed.md"
FILE_NAMES = {"cmake": "CMakeLists.txt", "cpp": "main.cpp"}


def run(script: str, folder: pathlib.Path, environment: dict[str, str]) -> list[str]:
    done = subprocess.run(
        ["bash", "-ec", script], cwd=folder, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )
    if done.returncode != 0:
        raise SystemExit(f"{script}\nfailed with status {done.returncode}:\n{done.stdout}")
    return done.stdout.splitlines()


def follow(folder: pathlib.Path, environment: dict[str, str]) -> None:
    for block in pages.blocks(PAGE):
        if block.language in FILE_NAMES:
            (folder / FILE_NAMES[block.language]).write_text(block.text, encoding="utf-8")
        elif block.language == "sh":
            folder = pathlib.Path(run(block.text + "pwd", folder, environment)[-1])
        elif block.language == "console":
            transcript: list[str] = []
            for line in block.lines:
                if line.startswith("$ "):
                    transcript += [line, *run(line[2:], folder, environment)]
            if transcript != block.lines:
                raise SystemExit("\n".join([f"{PAGE}:{block.line} shows:", *block.lines, "but the commands printed:", *transcript]))
        else:
            raise SystemExit(f"{PAGE}:{block.line}: a block of '{block.language}' is not checked")


def main() -> None:
    with tempfile.TemporaryDirectory() as temporary:
        prefix = pathlib.Path(temporary, "installed")
        subprocess.run(["cmake", "--install", sys.argv[1], "--prefix", prefix], check=True, stdout=subprocess.DEVNULL)
        path = f"{prefix / 'bin'}{os.pathsep}{os.environ['PATH']}"
        follow(pathlib.Path(temporary), dict(os.environ, CMAKE_PREFIX_PATH=str(prefix), PATH=path))


if __name__ == "__main__":
    main()
