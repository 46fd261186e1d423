/// @file Defines `column_format`, the Parquet type of a written column, and `format_chooser`, which selects it.
#pragma once

#include <phantomdb/formats/parquet/metadata.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats::parquet {

struct column_format {
    sql_type source;  ///< It is the type of the column, or of its elements if the column is a list.
    bool is_list = false;
    physical_type stored = physical_type::bytes;
    int fixed_length = 0;
    annotation logical{};
    std::string remark{};  ///< Unless it is empty, it completes a note that starts with the column.

    /// Appends the value in the PLAIN encoding, but without the length of a byte array and with a byte for a boolean.
    /// Throws an `error` of class 22 if the Parquet type cannot hold the value.
    void append_value(std::string& out, datum value) const;
    /// Appends the elements that describe the column.
    void append_schema(std::vector<schema_element>& schema, std::string const& name) const;
};

/// Selects a format that holds all values of a column exactly. Text is the last resort.
class format_chooser {
public:
    explicit format_chooser(sql_type type);

    /// Returns whether `choose` can be called only after all values of the column. Otherwise, they affect only the remark.
    bool depends_on_values() const { return depends_on_values_; }
    /// The caller passes each value that is not NULL.
    void observe(datum value) {
        if (is_list_) observe_array(value.t);
        else if (can_be_unusual_) observe_scalar(value);
    }
    column_format choose() const;

private:
    void observe_array(std::string_view bytes);
    void observe_scalar(datum value);
    void observe_number(numeric number);
    column_format choose_scalar() const;
    column_format choose_decimal() const;

    sql_type type_;
    bool is_list_;
    sql_type scalar_;
    bool depends_on_values_;
    bool can_be_unusual_;  ///< If it is false, no scalar affects the format.
    bool has_unusual_array_ = false;
    bool has_unusual_scalar_ = false;
    int integer_digits_ = 0;
    int scale_ = 0;
    int significant_scale_ = 0;  ///< It does not count trailing zeros.
};

}  // namespace phantomdb::formats::parquet
