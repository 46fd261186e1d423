"""Converts an Arrow table to pandas without losing values."""

from typing import Any

import pandas
import pyarrow

# By default, an integer column with a NULL would become floats, which round beyond 2**53.
_NULLABLE_DTYPES = {
    pyarrow.bool_(): pandas.BooleanDtype(),
    pyarrow.int16(): pandas.Int16Dtype(),
    pyarrow.int32(): pandas.Int32Dtype(),
    pyarrow.int64(): pandas.Int64Dtype(),
    pyarrow.uint32(): pandas.UInt32Dtype(),
}


def data_frame(table: Any) -> Any:
    columns = {number: _series(column) for number, column in enumerate(table.columns)}
    frame = pandas.DataFrame(columns, index=pandas.RangeIndex(table.num_rows), copy=False)
    frame.columns = table.column_names  # These need not be unique.
    return frame


def _series(column: Any) -> Any:
    if pyarrow.types.is_large_list(column.type):
        return pandas.Series(column.to_pylist(), dtype=object)
    series = column.to_pandas(date_as_object=False, types_mapper=_NULLABLE_DTYPES.get if column.null_count else None)
    # A view of Arrow's memory would be read-only. Copying any other kind of column costs little or nothing.
    return series.copy()
