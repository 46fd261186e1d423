"""Proves that tools/check_layers names the includes it must, and only those: a small tree with planted offences."""
import pathlib
import subprocess
import sys
import tempfile

TREE = {
    "base/config.hpp": "#include <vector>\n",
    "value/type.hpp": "#include <phantomdb/base/config.hpp>\n#include <phantomdb/value/other.hpp>\n",
    "value/other.hpp": "#ifndef _WIN32\n",
    "env/native.hpp": "#if defined(__APPLE__)\n",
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
    "manager/x.hpp": "\n",
    "sql/parse/ast.hpp": "#include <phantomdb/sql/shared.hpp>\n",
    "sql/session/core.hpp": "#include <phantomdb/sql/shared.hpp>\n",
    "sql/shared.hpp": "#include <phantomdb/sql/session/core.hpp>\n",
    "phantomdb.hpp": "#include <phantomdb/query/ir.hpp>\n",
}
EXPECTED = [
    "include/phantomdb/base/up.hpp:1: 'base/up.hpp' (rank 0) includes 'query/ir.hpp' (rank 5)",
    "include/phantomdb/codec/peer.hpp:1: 'codec/peer.hpp' (rank 3) includes 'sim/disk.hpp' (rank 3)",
    "include/phantomdb/env/file.hpp:2: 'env/file.hpp' (rank 1) includes 'value/type.hpp' (rank 2)",
    "include/phantomdb/exec/gone.ipp:1: 'exec/gone.ipp' includes 'value/gone.hpp', which does not exist",
    "include/phantomdb/exec/operators/up.hpp:1: 'exec/operators/up.hpp' (subfolder rank 0) includes 'exec/vector/chunk.hpp' (subfolder rank 1)",
    "include/phantomdb/exec/typed/peer.hpp:2: 'exec/typed/peer.hpp' (subfolder rank 2) includes 'exec/spread/part.hpp' (subfolder rank 2)",
    "include/phantomdb/exec/unknown/x.hpp:1: 'exec/unknown/x.hpp' is in a subfolder that has no rank",
    "include/phantomdb/manager/x.hpp:1: 'manager/x.hpp' is in a folder that no layer names",
    "include/phantomdb/query/ir.hpp:1: 'query/ir.hpp' includes \"phantomdb/base/config.hpp\"; say <phantomdb/layer/file.hpp>",
    "include/phantomdb/query/ir.hpp:2: 'query/ir.hpp' includes the umbrella 'phantomdb.hpp'",
    "include/phantomdb/sql/parse/ast.hpp:1: 'sql/parse/ast.hpp' (subfolder rank 0) includes 'sql/session/core.hpp' (subfolder rank 3)"
    " through 'sql/shared.hpp'",
    "include/phantomdb/value/other.hpp:1: a condition on the operating system belongs in env/, or in the program's platform.cpp",
    "12 line(s) against the layers",
]

checker = pathlib.Path(__file__).resolve().parents[2] / "tools" / "check_layers"
with tempfile.TemporaryDirectory() as root:
    for name, text in TREE.items():
        path = pathlib.Path(root, "include/phantomdb", name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    result = subprocess.run([sys.executable, checker, root], capture_output=True, text=True)
print(result.stdout, result.stderr)
if result.returncode != 1 or result.stdout.splitlines() != EXPECTED:
    sys.exit("expected, with exit status 1:\n" + "\n".join(EXPECTED))
