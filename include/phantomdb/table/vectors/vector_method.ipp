/// @file Defines the index method of `hnsw` and `ivfflat`. Sparse vectors are stored as postings, and all others in trees.
#pragma once

#include <phantomdb/table/vectors/builder.hpp>
#include <phantomdb/table/vectors/packer.hpp>
#include <phantomdb/table/vectors/sparse_search.hpp>
#include <phantomdb/table/vectors/tree_check.hpp>
#include <phantomdb/table/vectors/tree_search.hpp>
#include <phantomdb/value/float_text.hpp>

namespace phantomdb::vectors {

namespace {

bool is_sparse_index(exec::index_reference target) { return vector_type_of(target).id == type_id::sparsevec; }

search_effort effort_of(exec::search_request const& request, schema::index_descriptor const& index) {
    constexpr double default_ef_search = 40;
    search_effort effort;
    if (exec::call_context& context = *request.context; context.services != nullptr) {
        auto const setting = [&](std::string_view name) {
            nullable_datum const argument{datum{name}};
            return parse_float8(context.services->ask(function_id::current_setting, context, {&argument, 1}).value.t);
        };
        effort.recall = setting("phantomdb.vector_recall");
        if (index.search_method == "hnsw")
            effort.budget_factor = std::max(setting("hnsw.ef_search") / default_ef_search, 1.0);
        else effort.least_share = setting("ivfflat.probes") / parse_float8(index.option("lists").value_or("100"));
    }
    if (auto const least = index.option("recall")) effort.recall = std::max(effort.recall, parse_float8(*least));
    if (effort.least_share >= 1) effort.recall = 1;  // With all lists, pgvector is exact too.
    return effort;
}

/// Returns the query for the prefix that the scan's equalities name: a key, nothing or everything.
search::key_query prefix_query(exec::search_predicates& predicates) {
    auto const tests = predicates.conjuncts();
    std::string prefix;
    for (plan::node column = 0; column < tests[0]->key; ++column) {
        search::key_query field = predicates.query_of(**std::ranges::find(tests, column, &plan::search_step::key));
        if (field.what != search::key_query::kind::key) return field;
        postings::append_field(prefix, field.from);
    }
    return search::key_query::key(std::move(prefix));
}

bool read_whole_tree(postings::posting_source const& source, tree_keys const& keys, exec::row_fetcher& output) {
    std::set<std::string, std::less<>> overridden;
    auto const add = [&](std::string_view row, std::string_view) { return output.add(postings::row_id::of(row)); };
    auto const add_recent = [&](std::string_view row, std::string_view coarse) {
        overridden.emplace(row);
        return coarse.empty() || add(row, {});
    };
    auto const add_packed = [&](std::string_view row, std::string_view) {
        return overridden.contains(row) || add(row, {});
    };
    return keys.scan(source.view, section::inbox, add_recent) &&
           keys.scan(source.untracked, section::locators, add_packed) &&
           keys.scan(source.view, section::outliers, add) && keys.scan(source.view, section::undefined, add) &&
           output.flush();
}

/// The plan repeats all predicates, and sorts. Returning the whole table is therefore always right.
bool read_candidates(exec::search_predicates& predicates, exec::search_request const& request,
                     exec::stored_row_sink sink) {
    constexpr std::int64_t most_wanted = 100'000;
    exec::row_fetcher output(predicates, sink);

    plan::search_step const& order = *predicates.conjuncts()[0];
    nullable_datum const operand = predicates.operand_of(order);
    sql_type const type = vector_type_of(predicates.target);
    exec::top_k_feedback* const sort = request.feedback;
    if (sort != nullptr) output.filter_early(sort->filter);
    search::key_query const prefix = prefix_query(predicates);
    if (prefix.what == search::key_query::kind::any_of || (sort != nullptr && sort->wanted == 0)) return true;
    tree_keys const keys(predicates.target.index.id, prefix.what == search::key_query::kind::key ? prefix.from : "");
    auto const read_all = [&] {
        if (!keys.prefix().empty()) return read_whole_tree(predicates.source, keys, output);
        return output.scan_table([](storage::slice const&) { return true; });
    };
    if (sort == nullptr || sort->wanted < 0 || sort->wanted > most_wanted ||
        prefix.what != search::key_query::kind::key || operand.null ||
        packed::dimensions_of(type.id, operand.value.t) != static_cast<std::size_t>(type.modifier))
        return read_all();

    if (type.id == type_id::sparsevec) {
        auto const is_null = [&](storage::slice const& row) {
            return predicates.load(row.value) && predicates.key_of(order).null;
        };
        return sparse_search(predicates.source, metric_of(predicates.index), packed::sparse_view(operand.value.t))
                   .run(output, *sort) &&
               (sort->is_full() || output.scan_table(is_null));
    }
    space const points(metric_of(predicates.index), type);
    search_effort const effort = effort_of(request, predicates.index.descriptor);
    point query;
    if (effort.recall >= 1 || points.project(operand, query) != section::inbox) return read_all();

    return tree_search(predicates.source, keys, points, query, effort, output, *sort).run();
}

std::size_t change_inbox(exec::index_reference target, exec::index_write const& write, exec::keyed_row const* before,
                         exec::keyed_row const* after) {
    auto const& rows = write.rows.state_of<indexed_rows>(target.layout, target.index.id, target);
    auto old_key = before != nullptr ? rows.key_of(target, write.rows, before->cells) : std::nullopt;
    std::string old_value;
    if (old_key && !old_key->value.null) old_key->value = datum{std::string_view(old_value = old_key->value.value.t)};
    auto const new_key = after != nullptr ? rows.key_of(target, write.rows, after->cells) : std::nullopt;
    if (old_key && new_key && before->key == after->key && old_key->prefix == new_key->prefix &&
        old_value == (new_key->value.null ? std::string_view() : std::string_view(new_key->value.value.t)))
        return 0;

    point position;
    std::string key, coarse;
    if (old_key) {
        section const part = rows.points.project(old_key->value, position);
        key = tree_keys(target.index.id, old_key->prefix).row(part, before->key.substr(schema::id_bytes));
        if (part == section::inbox) write.transaction.put(key, {});
        else write.transaction.erase(key);
    }
    if (new_key) {
        section const part = rows.points.project(new_key->value, position);
        key = tree_keys(target.index.id, new_key->prefix).row(part, after->key.substr(schema::id_bytes));
        if (part == section::inbox) coarse = make_coarse(position);
        write.transaction.put(key, coarse);
    }
    if (write.locks && !key.empty())
        postings::throttle(write.transaction, target.index.id, key, 1, postings::inbox_entry_weight);
    return key.size() + coarse.size();
}

class vector_index_method final : public exec::index_method {
public:
    std::size_t change(exec::index_reference target, exec::index_write const& write, exec::keyed_row const* before,
                       exec::keyed_row const* after) const override {
        if (is_sparse_index(target)) return exec::search_method().change(target, write, before, after);
        return change_inbox(target, write, before, after);
    }
    std::unique_ptr<exec::index_builder> make_builder(exec::index_reference target) const override {
        if (is_sparse_index(target)) return exec::search_method().make_builder(target);
        return std::make_unique<tree_builder>(target);
    }
    std::shared_ptr<postings::packer> make_packer(exec::index_reference target) const override {
        if (is_sparse_index(target)) return exec::search_method().make_packer(target);
        return std::make_shared<tree_packer>(target);
    }
    exec::flow_signal read(exec::index_reference target, exec::index_scan const& scan,
                           exec::stored_row_sink sink) const override {
        if (scan.bounds.search == nullptr) return exec::flow_signal::more;
        exec::search_predicates predicates(target, scan.view, scan.bounds);
        return read_candidates(predicates, *scan.bounds.search, sink) ? exec::flow_signal::more
                                                                      : exec::flow_signal::stop;
    }
    bool verify(exec::index_reference target, exec::index_check const& check) const override {
        if (is_sparse_index(target)) return exec::search_method().verify(target, check);
        tree_check(target, check).run();
        return true;
    }
};

}  // namespace

}  // namespace phantomdb::vectors

namespace phantomdb::exec {

index_method const& vector_method() {
    static vectors::vector_index_method const method;
    return method;
}

}  // namespace phantomdb::exec
