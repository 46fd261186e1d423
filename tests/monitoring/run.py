"""Installs psycopg and runs the tests of this folder.

run.py BUILD_FOLDER [-k NAME]      the folder with phantomd; ends with 77 where psycopg cannot be had
"""

import os
import pathlib
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
DRIVERS = HERE.parent / "drivers"
sys.path.insert(0, str(DRIVERS))

import toolchains  # noqa: E402


def main() -> int:
    build = pathlib.Path(sys.argv[1]).resolve()
    work = build / "monitoring"
    work.mkdir(exist_ok=True)
    shutil.copy(DRIVERS / "psycopg" / "requirements.txt", work)
    try:
        _, environment = toolchains.python(work, "requirements.txt")
    except toolchains.Missing as problem:
        print(f"skipped: {problem}")
        return 77
    environment["PYTHONPATH"] += f"{os.pathsep}{HERE.parent / 'support'}"
    environment["PHANTOMD"] = str(build / "phantomd")
    return subprocess.run([sys.executable, "-B", "-m", "unittest", *sys.argv[2:]], cwd=HERE, env=os.environ | environment).returncode


if __name__ == "__main__":
    sys.exit(main())
