"""Compiles a program twice. With PHANTOMDB_CONTROL it must compile, and without that macro it must fail.

    expect_failure.py COMPILER PRECOMPILED_HEADER SOURCE

The first error must contain the expected sentence, because it is the only line that many users read. After `expect alone:`,
there is no other error. After `expect warning:`, the program compiles even with -Werror, and a warning has the sentence.
"""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import sys

PROJECT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(PROJECT / "tests" / "support"))

from result_cache import CachedCheck  # noqa: E402


def compile_program(command: list[str]) -> tuple[bool, str]:
    """Returns whether the program compiles, and the diagnostics. Clang's adjacent string literals are joined."""
    result = subprocess.run(command, env=os.environ | {"LC_ALL": "C"}, capture_output=True, text=True, errors="replace", check=False)
    return result.returncode == 0, result.stderr.replace('", "', "")


def problem_of(kind: str, sentence: str, compiles: bool, errors: str) -> str | None:
    if kind == " warning":
        return None if compiles and sentence in errors else f"this must compile, with the warning: {sentence}"
    if compiles:
        return f"this compiles, but must fail with: {sentence}"
    first_error = re.search(r"error: .*", errors)
    if not first_error or sentence not in first_error[0]:
        return f"the first error is not the sentence: {sentence}"
    if kind == " alone" and errors.count(": error: ") != 1:
        return "there is more than one error"
    return None


def main(compiler: str, precompiled: str, source: str) -> None:
    expectation = re.match(r"// expect( alone| warning|): (.+)", pathlib.Path(source).read_text(encoding="utf-8"))
    if not expectation:
        sys.exit(f"the first line of {source} is not '// expect: <sentence>'")
    kind, sentence = expectation.groups()
    command = [compiler, "-std=c++20", "-fsyntax-only", f"-I{PROJECT / 'include'}", source]
    # g++ forgets pragmas in a precompiled header, so warnings are tested without it.
    command += ["-Werror"] if kind == " warning" else ["-include", os.path.splitext(precompiled)[0]]

    with CachedCheck(compiler, [source], [pathlib.Path(__file__), pathlib.Path(f"{precompiled}.sum")]) as check:
        if check.has_passed():
            print("this passed before with the same inputs")
            return
        compiles, errors = compile_program([*command, "-DPHANTOMDB_CONTROL", "-MD", "-MF", str(check.new_depfile())])
        if not compiles or (kind == " warning" and errors):
            sys.exit(f"{errors}\nwith PHANTOMDB_CONTROL this must compile, but does not")
        compiles, errors = compile_program([*command, "-MD", "-MF", str(check.new_depfile())])
        if problem := problem_of(kind, sentence, compiles, errors):
            sys.exit(f"{errors}\n{problem}")
        check.record_pass()
    print(f"fails as expected, in {len(errors)} characters: {sentence}")


if __name__ == "__main__":
    main(*sys.argv[1:])
