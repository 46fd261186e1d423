"""Every test file belongs to a tier. Otherwise it would never run, and nobody would notice.

    files_in_tiers.py BUILD_FOLDER
"""

from __future__ import annotations

import ast
import json
import pathlib
import re
import sys
import tempfile
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "runner"))

import selection  # noqa: E402

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()

# No test names these files in its command. Each pattern has the file that runs them.
RUN_BY = {
    "docs/extract.py": "docs/CMakeLists.txt",
    "drivers/*/test.py": "drivers/toolchains.py",
    "generated_queries/generate.py": "generated_queries/CMakeLists.txt",
    "monitoring/test_*.py": "monitoring/run.py",
    "platforms/arm64.py": "../tools/platforms",
    "platforms/conda.py": "../tools/platforms",
    "platforms/foreign_programs.py": "platforms/foreign_build.py",
    "platforms/smoke.py": "platforms/foreign_build.py",
    "platforms/windows/*.cpp": "platforms/windows_build.py",
    "platforms/windows_build.py": "../tools/platforms",
    "platforms/windows_programs.py": "../tools/platforms",
    "python/test_*.py": "python/run.py",
    "runner/main.py": "../tools/test",
}


def is_python_test(path: pathlib.Path) -> bool:
    """Returns whether the file is a program or defines test cases. Other files are modules that tests import."""
    for node in ast.walk(module := ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ClassDef) and any(getattr(member, "name", "").startswith("test_") for member in node.body):
            return True
    statements = [ast.unparse(node) for node in module.body if isinstance(node, ast.If | ast.Expr | ast.With | ast.Assert)]
    return any(re.search(r"^if __name__ ==|^[\w.(]*main\(|\bassert ", statement) for statement in statements)


def files_in_no_tier(folder: pathlib.Path, commands: list[list[str]], compiled: str) -> list[str]:
    """`compiled` is a text that names every C++ file that the build compiles."""
    words = {word for command in commands for word in command}
    indirect = {path for pattern in RUN_BY for path in folder.glob(pattern)}
    missing = []
    for path in sorted(folder.rglob("*.py")):
        if str(path) not in words and path not in indirect and not path.is_relative_to(folder / "promises") and is_python_test(path):
            missing.append(path)
    for path in sorted(folder.rglob("*.cpp")):
        if path not in indirect and re.search(r"^(TEMPLATE_)?TEST_CASE", path.read_text(encoding="utf-8"), re.MULTILINE):
            program, tag = f"/test_{path.parent.name}", f"[#{path.stem}]"
            has_test = any(any(word.endswith(program) for word in command) and command[-1].startswith(tag) for command in commands)
            if not has_test or str(path.relative_to(folder)) not in compiled:
                missing.append(path)
    return [str(path.relative_to(folder)) for path in missing]


class Tiers(unittest.TestCase):
    def test_every_test_file_has_a_tier(self):
        tests = selection.registered_tests(BUILD)
        if not any(test.name == "python.embedded" for test in tests):
            self.skipTest("this build leaves out some suites")
        units = [pathlib.Path(entry["file"]) for entry in json.loads((BUILD / "compile_commands.json").read_text())]
        compiled = " ".join(unit.read_text() if unit.parent.name == "joined" else str(unit) for unit in units)
        missing = files_in_no_tier(TESTS, [test.command for test in tests], compiled)
        self.assertEqual(missing, [], "Register these with add_suite, or list the file that runs them in RUN_BY.")

    def test_the_list_of_indirect_tests_is_current(self):
        for pattern, caller in RUN_BY.items():
            self.assertTrue(list(TESTS.glob(pattern)), pattern)
            name = pathlib.Path(pattern).stem
            self.assertTrue(re.search("unittest|glob" if "*" in name else name, (TESTS / caller).read_text()), pattern)

    def test_a_forgotten_file_is_found(self):
        files = {
            "program.py": 'if __name__ == "__main__":\n    pass\n',
            "cases.py": "class Cases:\n    def test_one(self): pass\n",
            "script.py": "import unittest\nunittest.main()\n",
            "module.py": "def helper(): pass\n",
            "listed.py": "main()\n",
            "layer/listed.cpp": 'TEST_CASE("one") {}\n',
            "layer/nested/cases.cpp": 'TEST_CASE("two") {}\n',
        }
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
        commands = [["python3", str(folder / "listed.py")], ["/build/test_layer", "[#listed]"]]
        forgotten = ["cases.py", "program.py", "script.py", "layer/nested/cases.cpp"]
        self.assertEqual(files_in_no_tier(folder, commands, "layer/listed.cpp"), forgotten)


if __name__ == "__main__":
    unittest.main()
