// Results as a Parquet file.

#include "table_writer.hpp"

#include <phantomdb/formats/parquet/writer.hpp>

#include <utility>

namespace phantomsql {
namespace {

class parquet_export final : public table_writer {
public:
    explicit parquet_export(text_sink write) : write_(std::move(write)) {}

    void begin(table_heading const& heading) override {
        if (writer_) {
            throw phantomdb::error(phantomdb::errc::feature_not_supported, "a Parquet file holds only one result")
                .with_hint("End each query with \\g FILE, combine them with UNION ALL, or write an .xlsx file.");
        }
        std::vector<phantomdb::formats::file_column> columns;
        columns.reserve(heading.columns.size());
        for (result_column const& column : heading.columns) columns.push_back({column.name, column.type});
        writer_ = std::make_unique<phantomdb::formats::parquet_writer>(std::move(columns), write_);
    }
    void row(std::span<phantomdb::nullable_datum const> values) override { writer_->add_row(values); }
    std::vector<std::string> end() override {
        writer_->finish();
        return writer_->notes();
    }
    void finish() override {}

private:
    text_sink write_;
    std::unique_ptr<phantomdb::formats::parquet_writer> writer_;
};

}  // namespace

std::unique_ptr<table_writer> make_parquet_writer(text_sink write) {
    return std::make_unique<parquet_export>(std::move(write));
}

}  // namespace phantomsql
