/// @file Defines `columnar_database`, an LSM store that writes the values of the workloads as column groups.
#pragma once

#include "database.hpp"

#include <phantomdb/storage/columnar/group_format.hpp>
#include <phantomdb/storage/lsm/lsm_store.hpp>

namespace phantomdb::torture {

/// Each value becomes a row with one text column.
class columnar_database final : public database {
public:
    explicit columnar_database(sim::environment world) : rows_(std::move(world)) {}

    void commit(changes const& all, commit_options options) override {
        changes encoded = all;
        for (change& one : encoded) {
            if (one.what != change::kind::put) continue;
            std::string const text = std::exchange(one.value, {});
            datum const value{std::string_view(text)};
            std::uint8_t const is_null = 0;
            layout_.encode(one.value, &value, &is_null);
        }
        rows_.commit(encoded, options);
    }
    void sync() override { rows_.sync(); }
    void checkpoint() override { rows_.checkpoint(); }
    void maintain() override { rows_.maintain(); }
    void verify() override { rows_.verify(); }
    void read(reader const& to) override {
        rows_.read([&](std::string_view key, std::string_view row) { to(key, value_of(row)); });
    }
    std::optional<std::string> get(std::string_view key) override {
        auto const row = rows_.get(key);
        return row ? std::optional<std::string>(value_of(*row)) : std::nullopt;
    }

private:
    static constexpr std::string_view shape = "t";

    struct shaped_store : storage::lsm_store<sim::environment> {
        shaped_store(sim::environment& world, std::string const& folder, storage::store_options const& options)
            : lsm_store(world, folder, options) {
            set_shape(storage::object_of("row/"), shape);
        }
    };

    std::string_view value_of(std::string_view row) const { return layout_.read(row, 0, {}).value.t; }

    codec::row_layout layout_ = storage::columnar::layout_of_shape(shape);
    store_database<shaped_store> rows_;
};

}  // namespace phantomdb::torture
