"""What the packages of the server hold, without installing them; and what can be told of deploy/ by reading it."""

from __future__ import annotations

import json
import pathlib
import re
import shutil

from commands import PROJECT, Folders, attempt, need, run, step

SERVER_FILES = {"bin/phantomd", "bin/phantomsql", "lib/systemd/system/phantomdb.service", "lib/sysusers.d/phantomdb.conf",
                "share/doc/phantomdb/copyright", "share/doc/phantomdb/third-party"}


def files_in(folder: pathlib.Path) -> set[str]:
    return {str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()}


def files(folders: Folders) -> None:
    need("dpkg-deb", "dpkg-shlibdeps", "file")
    work = folders.work
    step("packing the server")
    run("cpack", "--config", folders.build / "CPackConfig.cmake", "-B", work, "-D", "CPACK_COMPONENTS_ALL=server",
        "-D", "CPACK_DEBIAN_COMPRESSION_TYPE=zstd", cwd=work)  # sooner done than gzip
    [deb], [tgz] = work.glob("phantomdb_*.deb"), work.glob("phantomdb-*.tar.gz")
    (work / "tgz").mkdir()
    run("tar", "-C", work / "tgz", "-xzf", tgz)
    run("dpkg-deb", "--extract", deb, work / "deb")
    for prefix in (work / "tgz", work / "deb/usr"):
        assert files_in(prefix) == SERVER_FILES, files_in(prefix)
        assert run(prefix / "bin/phantomsql", work / "store.phantom", "-qAt", "-c", "select 6 * 7").endswith("42\n")
        assert run(prefix / "bin/phantomd", "--version").split()[1] == run("dpkg-deb", "--field", deb, "Version").strip()
    depends = run("dpkg-deb", "--field", deb, "Depends")
    assert all(name in depends for name in ("libpq5", "libicu", "libedit", "tzdata")), depends
    assert "readline" not in depends, depends  # GNU Readline would put phantomsql under the GPL.
    notices = (work / "deb/usr/share/doc/phantomdb/third-party").read_text()
    assert all(f"==== {name} ====" in notices for name in ("preact", "libcli11-dev", "librange-v3-dev")), notices[:500]

    if not shutil.which("systemd-analyze"):
        print("skipped: the unit: systemd-analyze is not installed")
        return
    step("systemd understands every line of the unit")
    unit = work / "phantomdb.service"
    installed = (work / "deb/usr/lib/systemd/system/phantomdb.service").read_text()
    unit.write_text(installed.replace("ExecStart=phantomd", f"ExecStart={work}/deb/usr/bin/phantomd"))
    verdict = attempt("systemd-analyze", "verify", "--man=no", unit)
    assert verdict.returncode == 0 and unit.name not in verdict.stderr, verdict.stderr


def scripts(folders: Folders) -> None:
    step("the port and the chart have the version of the source")
    version = run(folders.build / "phantomd", "--version").split()[1]
    assert json.loads((PROJECT / "deploy/vcpkg/phantomdb/vcpkg.json").read_text())["version"] == version
    chart = (PROJECT / "deploy/helm/phantomdb/Chart.yaml").read_text()
    assert re.findall(r"^(?:version|appVersion): (.*)$", chart, re.M) == [version, version], chart

    need("shellcheck")
    step("shellcheck")
    found = [path for path in (PROJECT / "deploy").rglob("*") if path.is_file() and path.read_bytes().startswith(b"#!")]
    assert found
    older = {"bootstrap", "cluster", "platforms", "test"}  # These scripts are older than the check.
    tools = [path for path in (PROJECT / "tools").iterdir() if path.is_file() and path.name not in older]
    run("shellcheck", *found, *(path for path in tools if path.read_bytes().startswith(b"#!/usr/bin/env bash")))
