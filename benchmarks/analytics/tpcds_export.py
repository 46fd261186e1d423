"""Writes the schema, the queries and the rows of TPC-DS. tpcds.py runs this script in the generator's environment.

tpcds_export.py FOLDER SCALE
"""

from __future__ import annotations

import importlib
import importlib.resources
import json
import os
import pathlib
import sys

COLUMNS = """
select table_name, string_agg(column_name || ' ' || data_type, ', ' order by column_index)
from duckdb_columns() where not internal group by table_name order by table_name
"""


def main(folder: str, scale: float) -> None:
    extension = next(pathlib.Path(str(importlib.resources.files("duckdb_extension_tpcds"))).rglob("tpcds.duckdb_extension"))
    os.chdir(folder)
    with importlib.import_module("duckdb").connect(config={"threads": 1, "autoinstall_known_extensions": False}) as connection:
        connection.load_extension(str(extension))
        connection.execute(f"call dsdgen(sf = {scale})")
        tables = dict(connection.execute(COLUMNS).fetchall())
        for table in tables:
            connection.execute(f"copy {table} to '{table}.csv' (header true)")
        queries = [text for (text,) in connection.execute("select query from tpcds_queries() order by query_nr").fetchall()]
    pathlib.Path("export.json").write_text(json.dumps({"tables": tables, "queries": queries}))  # last: it marks a complete export


if __name__ == "__main__":
    main(sys.argv[1], float(sys.argv[2]))
