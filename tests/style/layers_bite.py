"""Proves that tools/check_layers names the includes it must, and only those: a small tree with planted offences."""
import pathlib
import re
import subprocess
import sys
import tempfile

TREE = {
    "base/config.hpp": "#include <vector>\n",
    "value/type.hpp": "#include <phantomdb/base/config.hpp>\n#include <phantomdb/value/other.hpp>\n",
    "value/other.hpp": "#ifndef _WIN32\n",
    "env/native.hpp": "#if defined(__APPLE__)\n",
    "cluster/groups/node.hpp": "#include <phantomdb/cluster/shards/legacy/map.hpp>\n",
    "cluster/shards/legacy/map.hpp": "#include <phantomdb/cluster/shards/up.hpp>\n",
    "cluster/shards/up.hpp": "#include <phantomdb/cluster/groups/node.hpp>\n",
    "codec/peer.hpp": "#include <phantomdb/sim/disk.hpp>\n",
    "sim/disk.hpp": "\n",
    "env/file.hpp": "// first\n#include <phantomdb/value/type.hpp>\n",
    "base/up.hpp": "#include <phantomdb/query/ir.hpp>\n",
    "query/ir.hpp": '#include "phantomdb/base/config.hpp"\n#  include <phantomdb/phantomdb.hpp>\n',
    "exec/gone.ipp": "#include <phantomdb/value/gone.hpp>\n",
    "exec/operators/up.hpp": "#include <phantomdb/exec/vector/chunk.hpp>\n",
    "exec/typed/peer.hpp": "#include <phantomdb/exec/operators/up.hpp>\n#include <phantomdb/exec/spread/part.hpp>\n",
    "exec/spread/part.hpp": "\n",
    "exec/unknown/x.hpp": "\n",
    "exec/vector/chunk.hpp": "#include <phantomdb/exec/gone.ipp>\n",
    "exec/vector/join/table.hpp": "#include <phantomdb/exec/vector/spill/up.hpp>\n#include <phantomdb/exec/operators/up.hpp>\n"
                                  "#include <phantomdb/exec/vector/chunk.hpp>\n",
    "exec/vector/spill/up.hpp": "#include <phantomdb/exec/vector/join/table.hpp>\n#include <phantomdb/exec/spread/part.hpp>\n",
    "exec/vector/unknown/x.hpp": "\n",
    "manager/x.hpp": "\n",
    "sql/parse/ast.hpp": "#include <phantomdb/sql/shared.hpp>\n",
    "sql/session/core.hpp": "#include <phantomdb/sql/shared.hpp>\n",
    "sql/shared.hpp": "#include <phantomdb/sql/session/core.hpp>\n",
    "phantomdb.hpp": "#include <phantomdb/query/ir.hpp>\n",
}
EXPECTED = [
    "include/phantomdb/base/up.hpp:1: 'base/up.hpp' (rank 0) includes 'query/ir.hpp' (rank 5)",
    "include/phantomdb/cluster/shards/up.hpp:1: 'cluster/shards/up.hpp' (subfolder rank 0) includes 'cluster/groups/node.hpp'"
    " (subfolder rank 1)",
    "include/phantomdb/codec/peer.hpp:1: 'codec/peer.hpp' (rank 3) includes 'sim/disk.hpp' (rank 3)",
    "include/phantomdb/env/file.hpp:2: 'env/file.hpp' (rank 1) includes 'value/type.hpp' (rank 2)",
    "include/phantomdb/exec/gone.ipp:1: 'exec/gone.ipp' includes 'value/gone.hpp', which does not exist",
    "include/phantomdb/exec/operators/up.hpp:1: 'exec/operators/up.hpp' (subfolder rank 0) includes 'exec/vector/chunk.hpp' (subfolder rank 1)",
    "include/phantomdb/exec/typed/peer.hpp:2: 'exec/typed/peer.hpp' (subfolder rank 2) includes 'exec/spread/part.hpp' (subfolder rank 2)",
    "include/phantomdb/exec/unknown/x.hpp:1: 'exec/unknown/x.hpp' is in a subfolder that has no rank",
    "include/phantomdb/exec/vector/spill/up.hpp:1: 'exec/vector/spill/up.hpp' (subfolder rank 2) includes 'exec/vector/join/table.hpp'"
    " (subfolder rank 3)",
    "include/phantomdb/exec/vector/spill/up.hpp:2: 'exec/vector/spill/up.hpp' (subfolder rank 1) includes 'exec/spread/part.hpp'"
    " (subfolder rank 2)",
    "include/phantomdb/exec/vector/unknown/x.hpp:1: 'exec/vector/unknown/x.hpp' is in a subfolder that has no rank",
    "include/phantomdb/manager/x.hpp:1: 'manager/x.hpp' is in a folder that no layer names",
    "include/phantomdb/query/ir.hpp:1: 'query/ir.hpp' includes \"phantomdb/base/config.hpp\"; say <phantomdb/layer/file.hpp>",
    "include/phantomdb/query/ir.hpp:2: 'query/ir.hpp' includes the umbrella 'phantomdb.hpp'",
    "include/phantomdb/sql/parse/ast.hpp:1: 'sql/parse/ast.hpp' (subfolder rank 0) includes 'sql/session/core.hpp' (subfolder rank 3)"
    " through 'sql/shared.hpp'",
    "include/phantomdb/value/other.hpp:1: a condition on the operating system belongs in env/, or in the program's platform.cpp",
    "16 line(s) against the layers",
]

checker = pathlib.Path(__file__).resolve().parents[2] / "tools" / "check_layers"
LIMIT = int(re.search(r"^MAX_SESSION_CORE_LINES = (\w+)", checker.read_text(), re.MULTILINE).group(1))


def check(tree, expected):
    with tempfile.TemporaryDirectory() as root:
        for name, text in tree.items():
            path = pathlib.Path(root, "include/phantomdb", name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        result = subprocess.run([sys.executable, checker, root], capture_output=True, text=True)
    print(result.stdout, result.stderr)
    status = 1 if expected else 0
    if result.returncode != status or result.stdout.splitlines() != expected:
        sys.exit(f"expected, with exit status {status}:\n" + "\n".join(expected))


def session_core_with(lines):
    """Returns a tree in which the session's core reaches so many lines. It reaches one header twice, and another not at all."""
    return {
        "sql/session/core.hpp": "#include <phantomdb/base/long.hpp>\n#include <phantomdb/value/type.hpp>\n",
        "value/type.hpp": "#include <phantomdb/base/long.hpp>\n#include <phantomdb/base/short.hpp>\n",
        "base/long.hpp": "\n" * (lines - 5),
        "base/short.hpp": "\n",
        "base/unused.hpp": "\n",
    }


check(TREE, EXPECTED)
check(session_core_with(LIMIT), [])
check(session_core_with(LIMIT + 1), [
    f"include/phantomdb/sql/session/core.hpp:1: 'sql/session/core.hpp' includes {LIMIT + 1} lines of headers, and the limit is {LIMIT};"
    " declare types instead of including them, or move bodies to .ipp files",
    "1 line(s) against the layers",
])
check({"base/config.hpp": "\n"}, [
    "include/phantomdb/sql/session/core.hpp:1: 'sql/session/core.hpp' does not exist; update SESSION_CORE in tools/check_layers",
    "1 line(s) against the layers",
])
