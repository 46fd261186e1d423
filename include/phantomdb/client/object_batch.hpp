/// @file Defines `object_batch`, which writes any number of objects in one round trip. Private to the client.
///
/// The typed API passes objects one by one, and wants each result at once. But it allows its statement to be restarted.
/// So a first pass collects the objects, the server writes them, and a second pass returns the results.
#pragma once

#include <phantomdb/client/remote_table.hpp>
#include <phantomdb/database/untyped_work.hpp>

#include <array>
#include <optional>
#include <vector>

namespace phantomdb::client {

/// It serves one statement.
class object_batch final : public object_changes {
public:
    explicit object_batch(remote_table const& table) : table_(table), inserted_(table.shape) {}

    /// Sends what the first pass has collected. Returns whether the second pass is needed.
    bool write(server_connection& connection) {
        if (kind_ == kind::insert) {
            inserted_.append_values(calls_.emplace_back().values);
            calls_.back().sql = &written_[0].emplace(table_.insert(inserted_));
        }
        for (call const& next : calls_) connection.queue(*next.sql, next.values);
        bool const has_generated = !table_.shape.generated.empty();
        arena memory;
        connection.sync([&](description const& described, std::string_view fields) {
            if (!has_generated) return;
            member_shape const& member = table_.shape.record->members[generated_member()];
            message_reader in(fields);
            generated_.push_back(
                decode_field(take_field(in), described.columns.at(0).type, member.type.id, true, member.name, memory));
        });
        if (has_generated && generated_.size() < inserted_.size())
            throw error(errc::feature_not_supported,
                        "the generated values are not known, because a trigger has skipped a row");
        is_written_ = true;
        has_row_ = !calls_.empty() && connection.changed_rows() > 0;
        return has_generated || (kind_ != kind::insert && !written_[0] && !written_[1]);
    }

    void insert(array_view<nullable_datum> row) override {
        kind_ = kind::insert;
        if (!is_written_) inserted_.add(row);
    }
    datum insert_generated(array_view<nullable_datum> row, std::size_t) override {
        return insert(row), next_generated(row);
    }
    bool update(array_view<nullable_datum> row) override {
        if (!is_written_) add_call(row), calls_.back().sql = &table_.update;
        return has_row_;
    }
    bool erase(array_view<nullable_datum> key) override {
        if (bound_values values; !is_written_ && table_.bind_key(key, values))
            calls_.push_back({&table_.erase, std::move(values)});
        return has_row_;
    }
    datum save(array_view<nullable_datum> row, array_view<std::int16_t> members) override {
        if (!is_written_) {
            object_columns const object = add_call(row);
            std::optional<statement>& sql = written_[object.defaults()];
            if (!sql) sql = table_.save(object, members);
            calls_.back().sql = &*sql;
        }
        return next_generated(row);
    }
    /// The server fires them. The last call tells an empty insert from an empty save.
    void fire_statement_triggers(kind of, array_view<std::int16_t>) override { kind_ = of; }

private:
    struct call {
        statement const* sql = nullptr;
        bound_values values;
    };

    std::size_t generated_member() const { return static_cast<std::size_t>(table_.shape.generated[0].column); }

    object_columns add_call(array_view<nullable_datum> row) {
        object_columns object(table_.shape);
        object.add(row);
        object.append_values(calls_.emplace_back().values);
        return object;
    }

    datum next_generated(array_view<nullable_datum> row) {
        if (table_.shape.generated.empty()) return {};
        nullable_datum const value = returned_ < generated_.size() ? generated_[returned_++] : nullable_datum{};
        return value.null ? row[generated_member()].value : value.value;
    }

    remote_table const& table_;
    kind kind_ = kind::update;
    object_columns inserted_;
    std::array<std::optional<statement>, 2> written_;  // A save has one without a default, and one with it.
    std::vector<call> calls_;
    bool is_written_ = false, has_row_ = false;
    std::vector<nullable_datum> generated_;
    std::size_t returned_ = 0;
};

}  // namespace phantomdb::client
