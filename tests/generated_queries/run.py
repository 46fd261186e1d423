"""Compares many generated constant queries with their SQL. The tests run those of seed 1.

    run.py BUILD FIRST_SEED PROGRAMS

BUILD is a configured build folder. Each program has 24 queries, and takes about a minute to compile.
"""

import subprocess
import sys

if __name__ == "__main__":
    build, first, count = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    failed = []
    try:
        for seed in range(first, first + count):
            subprocess.run(["cmake", build, f"-DPHANTOMDB_QUERY_SEED={seed}"], check=True, capture_output=True)
            built = subprocess.run(["cmake", "--build", build, "--target", "generated_queries"], check=False, capture_output=True, text=True)
            if built.returncode:
                print(built.stdout[-5000:])
            print(f"seed {seed}: ", end="", flush=True)
            if built.returncode or subprocess.run([f"{build}/tests/generated_queries/generated_queries"], check=False).returncode:
                failed.append(seed)
    finally:
        subprocess.run(["cmake", build, "-DPHANTOMDB_QUERY_SEED=1"], check=True, capture_output=True)
    sys.exit(f"these seeds failed: {failed}" if failed else 0)
