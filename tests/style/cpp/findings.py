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

    def check(file):
        result = subprocess.run([sys.executable, CHECK, folder, folder / file], capture_output=True, text=True)
        if result.returncode == 77:
            print(result.stdout)
            sys.exit(77)
        return result

    for file, finding in ("faulty.hpp", "bugprone-integer-division"), ("copies.cpp", "performance-unnecessary-value-param"):
        result = check(file)
        assert result.returncode == 1 and finding in result.stdout, result
    result = check("clean.cpp")
    assert result.returncode == 0, result
