/// @file Defines the index method of GIN, GiST and BM25 indexes. Writers neither read nor lock the index.
#pragma once

#include <phantomdb/table/postings/packer.hpp>
#include <phantomdb/table/search/inverted_scan.hpp>
#include <phantomdb/table/search/nearest_scan.hpp>
#include <phantomdb/table/search/search_builder.hpp>
#include <phantomdb/table/search/search_check.hpp>

namespace phantomdb::exec {

namespace {

/// Writes the terms in which two versions of a row differ.
class search_writer {
public:
    explicit search_writer(index_reference target) : old_terms_(target), new_terms_(target) {
        add_inputs(target.descriptor().predicate_code);
        for (schema::index_key const& key : target.descriptor().keys) {
            if (key.column >= 0) inputs_.push_back(static_cast<std::size_t>(key.column));
            add_inputs(key.code);
        }
    }

    /// Returns the bytes that it has added.
    std::size_t change(index_reference target, index_write const& write, keyed_row const* before,
                       keyed_row const* after) {
        bool const stays = before != nullptr && after != nullptr && before->key == after->key;
        if (stays && has_same_inputs(*target.layout.table, before->cells, after->cells)) return 0;
        auto const old_terms = old_terms_.of(target, write.rows, before),
                   new_terms = new_terms_.of(target, write.rows, after);
        for (row_terms::term const& term : old_terms) {
            if (stays && find(new_terms, term) != nullptr) continue;
            key_.assign(term.key).append(before->key.substr(schema::id_bytes));
            if (term.is_entry()) write.transaction.erase(key_);
            else write.transaction.put(key_, {});
        }
        std::size_t bytes = 0;
        for (row_terms::term const& term : new_terms) {
            auto const* const old = stays ? find(old_terms, term) : nullptr;
            if (old != nullptr && old->payload == term.payload) continue;
            std::string value;
            if (!term.is_entry()) codec::append_varint(value, term.payload);
            write.transaction.put(key_.assign(term.key).append(after->key.substr(schema::id_bytes)), value);
            bytes += key_.size() + value.size();
        }
        if (std::size_t const terms = old_terms.size() + new_terms.size(); write.locks && terms > 0)
            postings::throttle(write.transaction, target.index.id, key_, terms, 1);
        return bytes;
    }

private:
    static row_terms::term const* find(std::span<row_terms::term const> sorted, row_terms::term const& term) {
        auto const position = std::ranges::lower_bound(sorted, term.key, {}, &row_terms::term::key);
        return position != sorted.end() && position->key == term.key ? &*position : nullptr;
    }

    void add_inputs(schema::expression_code const& code) {
        for (auto const& part : code.parts) {
            if (part.what == schema::expression_code::step::column)
                inputs_.push_back(static_cast<std::size_t>(part.number));
        }
    }
    bool has_same_inputs(schema::table_descriptor const& table, schema::row_reference a,
                         schema::row_reference b) const {
        return std::ranges::all_of(inputs_, [&](std::size_t i) {
            if (a.nulls[i] != 0 || b.nulls[i] != 0) return a.nulls[i] != 0 && b.nulls[i] != 0;
            physical const form = physical_of(table.columns[i].type.id);
            if (form == physical::text) return std::string_view(a.values[i].t) == std::string_view(b.values[i].t);
            return form == physical::integer && a.values[i].i == b.values[i].i;
        });
    }

    row_terms old_terms_, new_terms_;
    std::vector<std::size_t> inputs_;
    std::string key_;
};

class search_index_method final : public index_method {
public:
    std::size_t change(index_reference target, index_write const& write, keyed_row const* before,
                       keyed_row const* after) const override {
        return write.rows.state_of<search_writer>(target.layout, target.index.id, target)
            .change(target, write, before, after);
    }
    std::unique_ptr<index_builder> make_builder(index_reference target) const override {
        return std::make_unique<search_builder>(target);
    }
    std::shared_ptr<postings::packer> make_packer(index_reference target) const override {
        return std::make_shared<postings::packer>(target.layout.table->id, target.descriptor());
    }

    flow_signal read(index_reference target, index_scan const& scan, stored_row_sink sink) const override {
        if (scan.bounds.search == nullptr) return flow_signal::more;
        search_predicates predicates(target, scan.view, scan.bounds);
        if (scan.access == plan::access::nearest) return read_nearest(predicates, sink);
        return read_matches(predicates, *scan.bounds.search, sink);
    }

    bool verify(index_reference target, index_check const& check) const override {
        search_check(target, check).run();
        return true;
    }
};

}  // namespace

index_method const& search_method() {
    static search_index_method const method;
    return method;
}

}  // namespace phantomdb::exec
