"""The header of phantomsql --structs compiles, opens its database without changing it, and reads what SQL reads.

structs.py BUILD_FOLDER [options of unittest]     tests the scripts in structs/, and Chinook
structs.py BUILD_FOLDER SCRIPT.sql...             tests the databases that these scripts create instead

CXX and CXXFLAGS choose the compiler and add flags.
"""

from __future__ import annotations

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import unittest

from programs import BUILD, ShellTest

import servers  # The module programs extends the search path.

FILES = pathlib.Path(__file__).resolve().parent / "structs"
PROJECT = FILES.parents[2]
CHINOOK = pathlib.Path(os.environ.get("PHANTOMDB_CORPUS", PROJECT.parent / "shared/data")).resolve() / "chinook/chinook.sql"
FLAGS = "-std=gnu++20 -O0 -Wall -Wextra -Wpedantic -Wshadow -Werror -DPHANTOMDB_HAS_LZ4 -DPHANTOMDB_HAS_ZSTD"
LINKER = ["-fuse-ld=mold"] if shutil.which("mold") else []


def sql_name(hexadecimal: str) -> str:
    return '"' + bytes.fromhex(hexadecimal).decode().replace('"', '""') + '"'


class HeaderTest(ShellTest):
    def load(self, where: str, *scripts: pathlib.Path) -> str:
        """Returns the name of the database that the scripts are connected to at their end."""
        files = [*map(str, scripts), self.write("name.sql", "select current_database()")]
        return self.shell(where, "-qAt", "--stop-on-error", "-f", *files).stdout.splitlines()[-1]

    def execute(self, *command: str) -> str:
        result = subprocess.run(command, cwd=self.folder, capture_output=True, encoding="utf-8", check=False)
        self.assertEqual(result.returncode, 0, result.stderr[:5000])
        return result.stdout

    def compile(self, header: str, uses: str) -> None:
        """Builds a program that prints all tables of a database, or calls `use_tables` if no database is named."""
        spaces = re.findall(r"^inline constexpr char const\* schema_name = .*\n\n}  // namespace (.*)", header, re.M)
        calls = [f"structs_test::print_schema({space}::schema(), argv[1], argv[2], {space}::schema_name);" for space in spaces]
        lines = [f'#include "{self.write("tables.hpp", header)}"', '#include "print_tables.hpp"', uses,
                 "int main(int argc, char** argv) {", "if (argc == 2) return use_tables(argv[1]), 0;", *calls, "}\n"]
        self.execute(os.environ.get("CXX", "c++"), *shlex.split(f"{FLAGS} {os.environ.get('CXXFLAGS', '')}"),
                     f"-I{PROJECT / 'include'}", f"-I{FILES}", self.write("program.cpp", "\n".join(lines)), "-o", "program",
                     str(BUILD / "libphantomdb_engine.a"), "-llz4", "-lzstd", "-lstemmer", "-pthread", *LINKER)

    def check(self, *scripts: pathlib.Path, uses: str = "void use_tables(char const*) {}") -> tuple[list[int], str]:
        """Returns the number of rows in each declared table, and the warnings."""
        database = self.load("data", *scripts)
        where = "data", "-d", database
        dump = self.shell(*where, "--dump").stdout
        exported = self.shell(*where, "--structs")
        for warning in exported.stderr.splitlines():
            self.assertIn("// " + warning.split('": ', 1)[1], exported.stdout)
        self.compile(exported.stdout, uses)
        tables = [text.splitlines() for text in self.execute("./program", "data", database).split("table|")[1:]]
        self.assertEqual(self.shell(*where, "--dump").stdout, dump)

        script = "set timezone = 'UTC';"
        for heading, *_ in tables:
            schema, table, *columns = map(sql_name, heading.split("|"))
            fields = (f"case when {c} is null then 'null' else encode(convert_to(concat({c}), 'UTF8'), 'hex') end" for c in columns)
            script += f"select 'table'; select '', {', '.join(fields)} from {schema}.{table};\n"
        answers = self.shell(*where, "-qAt", given=script).stdout.split("table\n")[1:]
        for (heading, *rows), answer in zip(tables, answers, strict=True):
            self.assertCountEqual(rows, answer.splitlines(), sql_name(heading.split("|")[1]))
        return [len(lines) - 1 for lines in tables], exported.stderr


class Structs(HeaderTest):
    def test_awkward_schema(self) -> None:
        counts, warnings = self.check(FILES / "awkward.sql", FILES / "engines.sql", uses='#include "awkward.cpp.in"')
        self.assertEqual(warnings, (FILES / "warnings.expected").read_text(encoding="utf-8"))
        self.assertEqual((len(counts), sum(counts)), (16, 16))
        self.execute("./program", "data")

    @unittest.skipUnless(CHINOOK.exists(), "the corpus has no Chinook")
    def test_chinook(self) -> None:
        counts, warnings = self.check(CHINOOK)
        self.assertEqual((len(counts), sum(counts), warnings), (11, 15607, ""))

    def awkward_header(self, where: str) -> str:
        self.load(where, FILES / "awkward.sql")
        return self.shell(where, "--structs").stdout

    def test_phantomd(self) -> None:
        url = self.server()
        self.assertEqual(self.awkward_header(url), self.awkward_header("data"))
        self.shell(url, "-c", "create role guest login")
        self.assertIn("this role may not read them", self.shell(url.replace("postgres@", "guest@"), "--structs").stderr)

    @unittest.skipUnless(servers.POSTGRES_15.exists(), "PostgreSQL 15 is not installed")
    def test_postgres(self) -> None:
        self.folder.chmod(0o755)
        server = servers.Postgres(self.folder / "postgres", programs=servers.POSTGRES_15)
        url = f"postgresql://postgres@127.0.0.1:{server.port}/postgres"
        self.assertEqual(self.awkward_header(url), self.awkward_header("data"))
        self.shell(url, "-c", "create table log (day int) partition by list (day); create table rest partition of log default")
        exported = self.shell(url, "--structs")
        self.assertIn('"log" is left out, because it is partitioned', exported.stderr)
        self.assertIn("struct rest_row", exported.stdout)

    def test_limits_are_reported(self) -> None:
        columns = ", ".join(f"c{number} int" for number in range(1, 252))
        self.shell("data", "-c", f"""create table wide ({columns} primary key);
            create table many (_id text primary key, doc jsonb not null);
            insert into many select i::text, jsonb_build_object('n', i) from generate_series(1, 10001) i""")
        sample, width = self.shell("data", "--structs").stderr.splitlines()
        self.assertIn("the first 10000 documents", sample)
        self.assertIn('Column "c250" is left out', width)

    def test_command_line(self) -> None:
        self.assertIn("there is no database", self.shell("data", "--structs", status=2).stderr)
        self.assertFalse((self.folder / "data").exists())
        for options in ("--dump", "--facts", "status", "--namespace class", "--namespace pdb", "--namespace a;b"):
            self.shell("data", "--structs", *options.split(), status=1)
        self.shell("data", "--namespace", "shop", status=1)
        self.shell(self.write("cities.csv", "name,size\nOslo,7\n"), "--structs", "--namespace", "shop", "-o", "shop.hpp")
        self.assertIn("namespace shop {", self.read("shop.hpp"))
        self.assertIn("using schema = pdb::schema_of<cities>;", self.read("shop.hpp"))


def case_for(script: pathlib.Path) -> unittest.TestCase:
    class Script(HeaderTest):
        def runTest(self) -> None:
            print(script.name, flush=True)
            counts, warnings = self.check(script)
            self.assertTrue(counts, "the header declares no table")
            print(f"{warnings}{len(counts)} tables, {sum(counts)} rows")

    return Script()


if __name__ == "__main__":
    if cases := [case_for(pathlib.Path(name).resolve()) for name in sys.argv[1:] if name.endswith(".sql")]:
        sys.exit(not unittest.TextTestRunner().run(unittest.TestSuite(cases)).wasSuccessful())
    unittest.main()
