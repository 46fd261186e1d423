/// @file Defines `chunk_flow`: the words operators are written in (exec/flow.hpp), for chunks and dynamic expressions.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/chunk_joiner.hpp>
#include <phantomdb/exec/vector/datum_key.hpp>
#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/exec/vector/spill/deferred_rows.hpp>
#include <phantomdb/query/ir.hpp>

#include <numeric>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// A kept row, to be paired with a row in flight.
struct kept_row {
    tuple_store const* rows;
    std::size_t number;
    nullable_datum at(std::size_t column) const { return rows->at(number, column); }
};

struct chunk_flow {
    using unit = chunk;
    using row = chunk_row;
    using context = dynamic_context;

    template <class Sink>
    static flow_signal keep_if(context& c, chunk& unit, conjunction& predicate, Sink& sink) {
        auto const* const selection = unit.selection;
        std::size_t const count = unit.count;
        try {
            predicate.narrow(c, unit);
        } catch (error const& wrong) {
            if (predicate.is_volatile || count == 1 || !is_of_one_row(wrong)) throw;
            unit.selection = selection;
            unit.count = count;
            return pass_until_failure(unit, [&](chunk part) {
                predicate.narrow(c, part);
                return [&sink, part]() mutable { return part.count == 0 ? flow_signal::more : sink(part); };
            });
        }
        return unit.count == 0 ? flow_signal::more : sink(unit);
    }

    /// Passes on the vectors of `projection`, one per expression.
    template <class Sink>
    static flow_signal transform(context& c, chunk& unit, expression_row& projection, Sink& sink) {
        auto const pass = [&](chunk const& rows) {
            chunk made;
            made.columns = projection.inputs();
            made.selection = rows.selection;
            made.count = rows.count;
            return sink(made);
        };
        try {
            projection.prepare(c, unit);
        } catch (error const& wrong) {
            if (projection.is_volatile || unit.count == 1 || !is_of_one_row(wrong)) throw;
            return pass_until_failure(unit, [&](chunk const& part) {
                projection.prepare(c, part);
                return [&pass, &part] { return pass(part); };
            });
        }
        return pass(unit);
    }

    /// Whether an error comes from the values of a row, and not from what the statement is run in.
    static bool is_of_one_row(error const& wrong) {
        std::string_view const code = wrong.code.view();
        // Classes 23 and P0 are those of domains and of RAISE.
        return code.starts_with("22") || code.starts_with("21") || code.starts_with("23") || code.starts_with("P0");
    }

    /// For a unit with a row that fails: passes on what comes of the rows before it, as if rows went one by one, and raises the
    /// error of that row unless the sink has had enough. `evaluate(part)` computes and gives what passes the result on.
    /// To be called while the first error is handled.
    template <class Evaluate>
    static flow_signal pass_until_failure(chunk const& unit, Evaluate const& evaluate) {
        std::size_t sound = 0,
                    failing = unit.count;  // the first `sound` rows can be evaluated, the first `failing` can't
        chunk part = unit;
        while (failing - sound > 1) {
            part.count = sound + (failing - sound) / 2;
            try {
                evaluate(part);
                sound = part.count;
            } catch (error const&) {
                failing = part.count;
            }
        }
        part.count = sound;
        if (sound > 0 && evaluate(part)() == flow_signal::stop) return flow_signal::stop;
        part.count = failing;
        evaluate(part);
        throw;  // it did not fail again
    }

    template <class F>
    static void for_each(chunk const& unit, F&& f) {
        for (std::size_t i = 0; i < unit.count; ++i) f(chunk_row{&unit, unit.row(i)});
    }

    /// Passes on the rows for which `keep(row)`.
    template <class Keep, class Sink>
    static flow_signal keep_rows(chunk& unit, Keep&& keep, Sink& sink) {
        std::vector<std::uint16_t> kept;
        for_each(unit, [&](chunk_row const& r) {
            if (keep(r)) kept.push_back(static_cast<std::uint16_t>(r.number));
        });
        return pass(unit, kept, sink);
    }

    /// Rows of a unit from number `skip` on, at most `most` of them.
    template <class Sink>
    static flow_signal cut(chunk& unit, std::uint64_t skip, std::uint64_t most, Sink& sink) {
        std::vector<std::uint16_t> kept;
        for (std::uint64_t i = skip; i < unit.count && i - skip < most; ++i) {
            kept.push_back(static_cast<std::uint16_t>(unit.row(i)));
        }
        return pass(unit, kept, sink);
    }
    static std::uint64_t size(chunk const& unit) { return unit.count; }

    /// Passes on `unit` with another selection.
    template <class Sink>
    static flow_signal pass(chunk const& unit, std::vector<std::uint16_t> const& selection, Sink& sink) {
        if (selection.empty()) return flow_signal::more;
        chunk part;
        part.columns = unit.columns;
        part.selection = selection.data();
        part.count = selection.size();
        return sink(part);
    }

    /// Group and join keys.
    class key_reader {
    public:
        key_reader() = default;
        key_reader(expression_row expressions, std::vector<sql_type> types)
            : expressions_(std::move(expressions)), types_(std::move(types)) {}
        void prepare(context& c, chunk const& unit) {
            evaluate(c, unit);
            hash(unit);
        }
        /// These are the two steps of `prepare`.
        std::span<column_vector const> evaluate(context& c, chunk const& unit) {
            expressions_.prepare(c, unit);
            return expressions_.inputs();
        }
        void hash(chunk const& unit) { hash_keys(expressions_.inputs(), types_, unit, hashes_); }
        void prefetch(group_table<datum_keys> const& table, chunk const& unit) const {
            prefetch_groups(table, hashes_, unit);
        }
        hashed_key get(context&, chunk_row const& r) const {
            return {expressions_.inputs(), r.number, hashes_[r.number]};
        }
        keyed_chunk keyed(chunk const& unit) const { return {unit, expressions_.inputs(), hashes_}; }
        std::vector<sql_type> const& types() const { return types_; }
        group_table<datum_keys> make_table() const { return group_table<datum_keys>(datum_keys(types_)); }
        std::size_t size() const { return types_.size(); }
        static bool is_null(hashed_key const& key) {
            for (column_vector const& column : key.columns) {
                if (is_null_at(column, key.row)) return true;
            }
            return false;
        }

    private:
        expression_row expressions_;
        std::vector<sql_type> types_;
        std::vector<std::uint64_t> hashes_;  ///< by row
    };

    /// Sort keys as bytes that memcmp orders.
    class order_reader {
    public:
        order_reader(expression_row expressions, std::vector<std::pair<type_id, codec::key_order>> parts)
            : expressions_(std::move(expressions)), parts_(std::move(parts)) {}
        void prepare(context& c, chunk const& unit) { expressions_.prepare(c, unit); }
        void append(context&, std::string& out, chunk_row const& r) {
            auto cells = expressions_.get(r.number);
            for (std::size_t i = 0; i < parts_.size(); ++i) {
                codec::append_key(out, parts_[i].first, cells[i], parts_[i].second);
            }
        }

    private:
        expression_row expressions_;
        std::vector<std::pair<type_id, codec::key_order>> parts_;
    };

    /// Keeps the columns of rows that are at `positions`; without any, the first ones.
    class row_store {
    public:
        row_store(std::vector<sql_type> types, std::span<std::size_t const> positions)
            : kept_(std::move(types)), positions_(positions) {}
        std::size_t push(context&, chunk_row const& r) {
            return kept_.push_cells([&](std::size_t i) { return r.at(positions_.empty() ? i : positions_[i]); });
        }
        std::size_t size() const { return kept_.size(); }
        kept_row operator[](std::size_t number) const { return {&kept_, number}; }
        void clear() { kept_.clear(); }
        tuple_store const& tuples() const { return kept_; }

    private:
        tuple_store kept_;
        std::span<std::size_t const> positions_;
    };

    /// Passes kept rows on, 2048 at a time.
    class emitter {
    public:
        explicit emitter(std::vector<sql_type> types) : out_(std::move(types)) {}

        template <class Row, class Sink>
        flow_signal put(context& c, Row const& r, Sink& sink) {
            for (std::size_t i = 0; i < out_.width(); ++i) out_.put(i, r.at(i));
            out_.next_row();
            if (!out_.full()) return flow_signal::more;
            c.call.check_cancelled();
            flow_signal signal = flush(sink);
            c.call.memory.reset();
            return signal;
        }
        template <class Sink>
        flow_signal flush(Sink& sink) {
            if (out_.size() == 0) return flow_signal::more;
            flow_signal signal = sink(out_.take());
            out_.clear();
            return signal;
        }

    private:
        chunk_builder out_;
    };

    // What operators keep between runs: recipes that `make` the above anew for each run.

    struct row_stores {
        std::vector<sql_type> types;
        std::vector<std::size_t> positions{};
        row_store make() const { return row_store(types, positions); }
    };
    struct emitters {
        using flow = chunk_flow;
        std::vector<sql_type> types;
        emitter make() const { return emitter(types); }
    };
    struct joiners : join_recipe {
        using flow = chunk_flow;
        chunk_joiner make() { return chunk_joiner(*this); }
    };

    /// The columns of a project.
    struct projection : expression_row {
        using expression_row::expression_row;
        template <class>
        using flow_after = chunk_flow;
    };

    /// A row count of LIMIT or OFFSET: null means none, negative numbers are refused.
    struct row_count {
        any_expression expression;  ///< int8; empty: none
        bool offset = false;

        std::int64_t count(context& c) {
            if (!expression) return -1;
            chunk one;
            one.count = 1;
            nullable_datum n = cell_at(expression->evaluate(c, one), 0);
            if (n.null) return -1;
            if (n.value.i < 0) {
                throw offset ? error(errc::invalid_offset, "OFFSET must not be negative")
                             : error(errc::invalid_limit, "LIMIT must not be negative");
            }
            return n.value.i;
        }
    };
    /// LIMIT plus OFFSET: how many rows a sort below has to deliver.
    struct row_bound {
        row_count limit, offset;
        std::int64_t count(context& c) {
            std::int64_t most = limit.count(c), skipped = offset.count(c);
            if (most < 0) return -1;
            if (skipped < 0) return most;
            std::int64_t sum;
            return __builtin_add_overflow(most, skipped, &sum) ? -1 : sum;
        }
    };
};

}  // namespace phantomdb::exec
