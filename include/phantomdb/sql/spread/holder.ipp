/// @file Defines what sql/spread/holder.hpp declares.
#pragma once

#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/exec/spread/fragment_operators.hpp>
#include <phantomdb/sql/spread/holder.hpp>
#include <phantomdb/table/writer.hpp>
#include <phantomdb/value/named_time_zone.hpp>

namespace phantomdb::sql {

namespace {

/// A fragment, with all that its operators borrow.
class received_fragment {
public:
    explicit received_fragment(exec::fragment_request const& request)
        : request_(request), code_(codec::unpack<exec::fragment_code>(request.code)), formats_(request.formats) {
        code_.image.restore(query_, plan_);
        for (auto& [ordinal, table] : code_.tables) {
            tables_.resize(static_cast<std::size_t>(ordinal) + 1);
            tables_.back().layout = std::make_shared<schema::table_layout const>(
                std::make_shared<schema::table_descriptor const>(std::move(table)));
        }
        std::string_view cells = request.parameters;
        for (auto const& [ordinal, type] : code_.parameters) {
            parameters_.resize(static_cast<std::size_t>(ordinal) + 1);
            parameters_.back() = exec::take_cell(cells, type);
        }
        formats_.find_zone = &find_named_time_zone;
        formats_.zone = find_named_time_zone(request.zone);
        if (formats_.zone == nullptr) raise(errc::invalid_parameter_value, "this node does not know the time zone");
    }

    exec::fragment_page run(exec::sql_transaction& transaction, exec::sql_view const& view,
                            cluster::key_filter const& owns, mvcc::interrupt const& cancel) {
        exec::plan_compiler compiler(query_.view(), plan_.view(), tables_);
        exec::fragment_operators operators = compiler.operators_of(code_.fragment, &code_.columns);

        // Operators expect all of these. A fragment writes nothing, and calls no function that asks for a session or a clock.
        schema::catalog const catalog;
        exec::layout_cache layouts;
        exec::row_numbers numbers;
        exec::constraint_checks checks;
        exec::table_writer writer({transaction, catalog, layouts, numbers, checks, formats_, nullptr, {}});
        exec::session_facts const session;
        exec::random_stream random(0);
        auto const clock = [&] { return request_.statement_timestamp; };

        exec::statement_state state{transaction, view, writer, parameters_, {}, {}, {}};
        std::vector<exec::operator_counters> counters(plan_.nodes.size());
        exec::usage_counters usage;
        state.execution = 1;
        state.usage = &usage;
        if (request_.timing) state.counters = &counters, state.timing = *request_.timing;
        arena memory;
        exec::dynamic_context context{state,
                                      {memory, formats_, session, random, clock, request_.transaction_timestamp,
                                       request_.statement_timestamp, &cancel.flag()}};
        exec::fragment_page page = operators.run_page(context, request_.order, owns);

        for (std::size_t i = 0; i < counters.size(); ++i) {
            if (counters[i].loops != 0) page.operators.push_back({static_cast<query::node>(i), counters[i]});
        }
        usage.take([&](auto const& all) {
            for (auto const& [relation, counted] : all) page.relations.push_back({relation, counted});
        });
        return page;
    }

private:
    exec::fragment_request const& request_;
    exec::fragment_code code_;
    format_settings formats_;
    query::query_builder query_;
    plan::plan plan_;
    std::vector<exec::table_binding> tables_;
    std::vector<nullable_datum> parameters_;
};

}  // namespace

std::string answer_fragment(mvcc::local_shard& shard, std::string_view question, exec::sql_view const& view,
                            cluster::key_filter const& owns, mvcc::interrupt const& cancel) {
    constexpr std::size_t head = sizeof(std::uint64_t);
    if (question.size() < head || codec::load_fixed<std::uint64_t>(question.data()) != exec::build_fingerprint())
        return {};
    exec::sql_transaction unused = shard.begin();
    std::string answer;
    try {
        env::memory_gauge::exemption const afterwards;  // restores the worker's exemption from the limit
        env::memory_gauge::begin_statement();
        cancellable const here(&cancel.flag());
        auto const request = codec::unpack<exec::fragment_request>(question.substr(head));
        answer = codec::pack(received_fragment(request).run(unused, view, owns, cancel));
    } catch (std::exception const&) {
        // It may be this node's trouble alone, as a lack of memory is. If not, the asker meets it again, with a session to tell of it.
    }
    unused.commit();
    cancel.check();
    return answer;
}

}  // namespace phantomdb::sql
