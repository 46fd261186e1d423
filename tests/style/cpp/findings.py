"""check.py reports a finding in a file that it checks, and none in the other files that this file includes.

findings.py BUILD_FOLDER
"""
import pathlib
import shutil
import subprocess
import sys
import tempfile

CHECK = pathlib.Path(__file__).resolve().parent / "check.py"

with tempfile.TemporaryDirectory() as name:
    folder = pathlib.Path(name).resolve()
    shutil.copy(pathlib.Path(sys.argv[1], "compile_commands.json"), folder)
    (folder / "faulty.hpp").write_text("inline double half(int n) { return n / 2 * 1.0; }\n")
    (folder / "clean.cpp").write_text('#include "faulty.hpp"\ndouble quarter(int n) { return half(n) / 2; }\n')
    (folder / "copies.cpp").write_text("struct big { big(big const&); int n; };\nint read(big const b) { return b.n; }\n")

    def check(*files):
        result = subprocess.run([sys.executable, CHECK, folder, *(folder / file for file in files)], capture_output=True, text=True)
        if result.returncode == 77:
            print(result.stdout)
            sys.exit(77)
        return result

    for file, finding in ("faulty.hpp", "bugprone-integer-division"), ("copies.cpp", "performance-unnecessary-value-param"):
        result = check(file)
        assert result.returncode == 1 and finding in result.stdout, result
    result = check("clean.cpp")
    assert result.returncode == 0, result

    # Tests of two folders share a unit, unless their helpers collide. Either way, the finding in each file is reported.
    tests = ["one/a.cpp", "two/b.cpp"]
    (folder / "tests" / "joined").mkdir(parents=True)
    (folder / "tests" / "joined" / "all.cpp").write_text("".join(f"#include <{folder / file}>\n" for file in tests))
    for helpers, units in (("first", "second"), 1), (("same", "same"), 3):
        for file, helper in zip(tests, helpers, strict=True):
            path = folder / file
            path.parent.mkdir(exist_ok=True)
            path.with_name("helper.hpp").write_text(f"#pragma once\nstruct {helper} {{ int {path.stem}; }};\n")
            path.write_text('#include "helper.hpp"\ndouble half(int n) { return n / 2 * 1.0; }\n')
        result = check(*tests)
        assert result.returncode == 1 and result.stdout.count("checking ") == units, result
        assert all(f"{file}:2:" in result.stdout for file in tests) and "clang-diagnostic-error" not in result.stdout, result
