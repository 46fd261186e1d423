"""tools/count_tests counts what a test left out as skipped, not as passed."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

COUNT_TESTS = pathlib.Path(__file__).resolve().parents[2] / "tools" / "count_tests"


def summary_of(status, output):
    """Returns the last line that the tool prints for a report of one test."""
    with tempfile.TemporaryDirectory() as folder:
        report = pathlib.Path(folder) / "report.xml"
        report.write_text(f'<testsuite><testcase name="t" status="{status}"><system-out>{output}</system-out></testcase></testsuite>')
        return subprocess.run([sys.executable, COUNT_TESTS, report], capture_output=True, text=True).stdout.splitlines()[-1]


def unittest_output(*cases):
    """Returns what unittest prints for test cases with these bodies."""
    methods = "".join(f"    def test_{number}(self): {body}\n" for number, body in enumerate(cases))
    program = f"import unittest\nclass Cases(unittest.TestCase):\n{methods}unittest.main()"
    return subprocess.run([sys.executable, "-c", program], capture_output=True, text=True).stderr


class Skips(unittest.TestCase):
    def test_cases_of_catch(self):
        output = "skipped: a: no corpus\ncases: 2 passed, 0 failed, 1 skipped\n"
        self.assertEqual(summary_of("run", output), "2 passed, 0 failed, 1 skipped")

    def test_whole_script(self):
        self.assertEqual(summary_of("notrun", "skipped: no psql\n"), "0 passed, 0 failed, 1 skipped")

    def test_part_of_a_script(self):
        self.assertEqual(summary_of("run", "skipped: the unit: no systemd\n"), "1 passed, 0 failed, 1 skipped")

    def test_cases_of_unittest(self):
        skip = "self.skipTest('no root')"
        self.assertEqual(summary_of("run", unittest_output("pass")), "1 passed, 0 failed")
        self.assertEqual(summary_of("run", unittest_output("pass", skip)), "1 passed, 0 failed, 1 skipped")
        self.assertEqual(summary_of("run", unittest_output(skip, skip)), "0 passed, 0 failed, 2 skipped")

    def test_a_report_of_a_sanitizer_fails_the_run(self):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "test.1").write_text("WARNING: data race")
            result = subprocess.run([sys.executable, COUNT_TESTS, folder], capture_output=True, text=True)
        self.assertIn("data race", result.stdout)
        self.assertEqual((result.returncode, result.stdout.splitlines()[-1]), (1, "0 passed, 1 failed"))

    def test_slowest_tests_come_first(self):
        with tempfile.NamedTemporaryFile("w") as report:
            cases = "".join(f'<testcase name="t{seconds}" status="run" time="{seconds}.2"/>' for seconds in range(30))
            report.write(f"<testsuite>{cases}</testsuite>")
            report.flush()
            printed = subprocess.run([sys.executable, COUNT_TESTS, report.name], capture_output=True, text=True).stdout
        self.assertEqual([line.split()[-1] for line in printed.splitlines() if " s  " in line], [f"t{n}" for n in range(29, 9, -1)])


if __name__ == "__main__":
    unittest.main()
