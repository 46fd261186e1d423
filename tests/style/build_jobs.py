"""tools/build_jobs allows only as many compilers as the cores and the memory can hold."""
import os
import pathlib
import subprocess
import tempfile
import unittest

BUILD_JOBS = pathlib.Path(__file__).resolve().parents[2] / "tools" / "build_jobs"
GIGABYTE = 1 << 30


def jobs(available, files=None, **environment):
    """Runs the tool as if the machine had eight cores, `available` bytes of memory, and these files in /sys/fs/cgroup."""
    contents = {f"sys/fs/cgroup/{name}": text for name, text in (files or {}).items()}
    contents["proc/meminfo"] = f"MemTotal: 999999999 kB\nMemAvailable: {available // 1024} kB"
    with tempfile.TemporaryDirectory() as root:
        for name, text in contents.items():
            path = pathlib.Path(root, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f"{text}\n")
        # nproc prints the value of OMP_NUM_THREADS.
        environment = {"PATH": os.environ["PATH"], "OMP_NUM_THREADS": "8", **environment}
        result = subprocess.run([BUILD_JOBS, root], capture_output=True, text=True, env=environment, check=True)
    return int(result.stdout), result.stderr


class Jobs(unittest.TestCase):
    def test_cores_limit_a_large_machine(self):
        self.assertEqual(jobs(256 * GIGABYTE, {"memory.max": "max"}), (8, ""))

    def test_memory_limits_a_small_machine(self):
        self.assertEqual(jobs(5 * GIGABYTE), (3, ""))

    def test_a_container_has_its_own_limit(self):
        self.assertEqual(jobs(256 * GIGABYTE, {"memory.max": 4 * GIGABYTE}), (2, ""))
        self.assertEqual(jobs(256 * GIGABYTE, {"memory/memory.limit_in_bytes": 4 * GIGABYTE}), (2, ""))
        self.assertEqual(jobs(5 * GIGABYTE, {"memory/memory.limit_in_bytes": 9223372036854771712}), (3, ""))

    def test_too_little_memory_gives_one_job_and_a_warning(self):
        count, warning = jobs(GIGABYTE)
        self.assertEqual(count, 1)
        self.assertIn("Only 1024 MB", warning)

    def test_the_user_can_choose(self):
        self.assertEqual(jobs(GIGABYTE, CMAKE_BUILD_PARALLEL_LEVEL="5"), (5, ""))


unittest.main()
