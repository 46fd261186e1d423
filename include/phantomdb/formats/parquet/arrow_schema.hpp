/// @file Defines `annotate_arrow_durations`, which recovers a type that Parquet lacks from the Arrow schema of a file.
#pragma once

#include <phantomdb/formats/parquet/metadata.hpp>

namespace phantomdb::formats::parquet {

/// Arrow, pandas and Polars store durations as plain integers, and record their unit only in the Arrow schema.
/// This function annotates those leaves. It ignores an Arrow schema that is malformed or has other leaves than the file.
void annotate_arrow_durations(file_metadata& metadata);

}  // namespace phantomdb::formats::parquet
