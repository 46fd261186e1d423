/// @file Defines `sampled_leaf`: the join columns of those rows of a table that pass its filters, to be found by their values.
#pragma once

#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/plan/costs.hpp>
#include <phantomdb/sql/statistics/row_sample.hpp>

#include <deque>
#include <map>
#include <unordered_map>
#include <vector>

namespace phantomdb::sql {

/// A value of a join column. Values with equal hashes count as equal.
struct join_value {
    nullable_datum cell;
    std::uint64_t hash = 0;
};
/// A joined row: a value for each class of equal columns, or null where none of its tables has that class.
using joined_row = join_value const* const*;
/// One bit for each class.
using class_set = std::uint64_t;

/// Borrows the context and the layout. Adds the nanoseconds of its work to `spent`.
class sampled_leaf {
public:
    struct key_column {
        query::node ordinal;
        std::size_t position;  ///< in the chunks that are read
        std::size_t equal_class;
    };
    struct partners {
        std::vector<std::uint32_t> rows;
        double weight = 1;  ///< how many rows of the table each stands for
    };

    sampled_leaf(exec::dynamic_context& context, schema::table_layout const& layout, std::vector<key_column> keys,
                 exec::stored_chunks decoder, exec::conjunction filter, double& spent)
        : context_(context),
          layout_(layout),
          keys_(std::move(keys)),
          decoder_(std::move(decoder)),
          filter_(std::move(filter)),
          spent_(spent) {
        for (key_column const& key : keys_) classes_ |= class_set{1} << key.equal_class;
    }

    /// Reads all rows by a scan that applies the filters. Returns false, with nothing kept, if there are more than `most`.
    bool load(exec::any_operator& scan, std::size_t most) {
        scan.run(context_, [&](exec::chunk& rows) {
            keep(rows, loaded_);
            return loaded_.rows.size() > most ? exec::flow_signal::stop : exec::flow_signal::more;
        });
        if (loaded_.rows.size() <= most) return true;
        loaded_ = {};
        return false;
    }
    void load(row_sample const& sample) {
        std::vector<storage::slice> rows;
        for (sampled_row const& row : sample.rows) {
            rows.push_back({{}, row.bytes});
            if (rows.size() == chunk_capacity || &row == &sample.rows.back()) filter(std::exchange(rows, {}), loaded_);
        }
        loaded_.weight = static_cast<double>(sample.table_rows + 1) / static_cast<double>(sample.rows.size() + 1);
    }

    class_set classes() const { return classes_; }
    partners const& loaded() const { return loaded_; }
    /// Whether `partners_of` reads an index for these classes.
    bool looks_up(class_set shared) const { return index_for(shared).key != nullptr; }

    /// Puts the values of one of its rows into a joined row.
    void fill(std::uint32_t row, join_value const** into) const {
        for (std::size_t k = 0; k < keys_.size(); ++k) into[keys_[k].equal_class] = &values_[row * keys_.size() + k];
    }

    /// The rows that equal `row` in the classes `shared`. Of an index about `most` entries are read.
    partners const& partners_of(joined_row row, class_set shared, std::size_t most) {
        auto const [place, is_new] = directories_.try_emplace(shared);
        directory& known = place->second;
        if (is_new) {
            known.way = index_for(shared);
            known.nobody.weight = known.way.key == nullptr ? loaded_.weight : 1;
            if (known.way.key == nullptr) list_loaded(known, shared);
        }
        spent_ += 2 * plan::costs::probed_row;
        std::uint64_t const hash = hash_of_row(row, shared);
        if (hash == 0) return known.nobody;
        if (auto const found = known.rows.find(hash); found != known.rows.end()) return found->second;
        if (known.way.key == nullptr) return known.nobody;
        partners found = look_up(known.way, row[known.way.key->equal_class]->cell, most);
        std::erase_if(found.rows, [&](std::uint32_t own) { return hash_of_own(own, shared) != hash; });
        return known.rows[hash] = std::move(found);
    }

private:
    struct index_way {
        int index = 0;
        key_column const* key = nullptr;
    };
    struct directory {
        index_way way;
        std::unordered_map<std::uint64_t, partners> rows;
        partners nobody;
    };

    /// 0 where a value is null.
    static std::uint64_t hash_of_row(joined_row row, class_set classes) {
        std::uint64_t hash = 0;
        for (; classes != 0; classes &= classes - 1) {
            join_value const& value = *row[std::countr_zero(classes)];
            if (value.cell.null) return 0;
            hash = exec::mix_hash(hash, value.hash) | 1;
        }
        return hash;
    }
    std::uint64_t hash_of_own(std::uint32_t row, class_set classes) const {
        join_value const* values[64];
        fill(row, values);
        return hash_of_row(values, classes);
    }

    void list_loaded(directory& into, class_set shared) {
        into.rows.reserve(loaded_.rows.size());
        for (std::uint32_t row : loaded_.rows) {
            partners& same = into.rows[hash_of_own(row, shared)];
            same.rows.push_back(row);
            same.weight = loaded_.weight;
        }
        spent_ += static_cast<double>(loaded_.rows.size()) * plan::costs::hashed_row;
    }

    index_way index_for(class_set shared) const {
        for (std::size_t i = 0; loaded_.weight > 1 && i < layout_.indexes.size(); ++i) {
            if (layout_.indexes[i].partial) continue;
            schema::key_part const& first = layout_.indexes[i].parts[0];
            for (key_column const& key : keys_) {
                // Keys of real and double precision differ, although their values hash alike.
                bool const fits = first.column == key.ordinal && physical_of(first.type) != physical::floating;
                if (fits && (shared >> key.equal_class & 1) != 0) return {static_cast<int>(i), &key};
            }
        }
        return {};
    }

    partners look_up(index_way way, nullable_datum const& value, std::size_t most) {
        exec::scan_bounds const bounds{{&value, 1}, {}, {}};
        auto& reader =
            readers_.try_emplace(way.index, layout_, plan::access::index_range, way.index, false).first->second;
        partners found;
        std::size_t read = 0;
        reader.read(context_.shared.view, bounds, [&](std::span<storage::slice const> rows) {
            filter(rows, found);
            return (read += rows.size()) < most ? exec::flow_signal::more : exec::flow_signal::stop;
        });
        spent_ += plan::costs::seek + static_cast<double>(read) * plan::costs::fetched_row;
        if (read < most) return found;
        exec::key_span const span =
            exec::make_key_span(layout_, layout_.indexes[static_cast<std::size_t>(way.index)], bounds);
        found.weight = std::max(
            1.0, static_cast<double>(context_.shared.view.estimate(span.from, span.to)) / static_cast<double>(read));
        return found;
    }

    void filter(std::span<storage::slice const> stored, partners& into) {
        check_cancelled();
        context_.call.memory.reset();
        auto sink = [&](exec::chunk& rows) {
            filter_.narrow(context_, rows);
            keep(rows, into);
            return exec::flow_signal::more;
        };
        decoder_.pass(context_, layout_, stored, sink);
        spent_ += static_cast<double>(stored.size()) * plan::costs::scanned_row;
    }

    void keep(exec::chunk const& rows, partners& into) {
        for (std::size_t i = 0; i < rows.count; ++i) {
            into.rows.push_back(row_count_++);
            for (key_column const& key : keys_) {
                type_id const type = rows.columns[key.position].type.id;
                nullable_datum cell = rows.at(key.position, rows.row(i));
                if (!cell.null) cell.value = kept_in(texts_, type, cell.value);
                values_.push_back({cell, exec::with_cell(exec::first_key_hash, type, cell)});
            }
        }
    }

    exec::dynamic_context& context_;
    schema::table_layout const& layout_;
    std::vector<key_column> keys_;
    exec::stored_chunks decoder_;
    exec::conjunction filter_;
    double& spent_;
    class_set classes_ = 0;
    std::deque<join_value> values_;  ///< row after row; joined rows point here
    std::uint32_t row_count_ = 0;
    arena texts_;
    partners loaded_;
    std::map<class_set, directory> directories_;
    std::map<int, exec::table_reader> readers_;
};

}  // namespace phantomdb::sql
