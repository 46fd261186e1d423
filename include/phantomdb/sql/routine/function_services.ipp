/// @file Lets built-in functions, such as `ts_stat`, run a query and send notices.
#pragma once

#include <phantomdb/sql/routine/frame.hpp>

namespace phantomdb::sql {

/// The query runs in a stable routine, which gives it the caller's snapshot, privileges and limit of recursion.
bool session_core::query_rows(std::string_view text, std::span<type_id const> columns, row_visitor const& visit) {
    auto entry = std::make_shared<schema::routine_descriptor>();
    entry->name = "query_argument";
    entry->language = "plpgsql";
    entry->body = "begin return query execute $1; end";
    entry->changes = 's';
    entry->returns_set = true;
    entry->parameters.push_back({"", 'i', {{type_id::text}}, ""});
    for (type_id const type : columns) entry->parameters.push_back({"", 'o', {{type}}, ""});
    if (columns.size() == 1) entry->result.type = {columns[0]};
    else entry->result.pseudo = schema::pseudo_type::record;

    pl::invocation invoked(*this, pl::compile_routine(*this, entry, {}, 0));
    std::vector<nullable_datum> cells(columns.size());
    invoked->on_row = [&] {
        for (std::size_t c = 0; c < cells.size(); ++c)
            cells[c] = cells.size() == 1 ? invoked->returned_value() : invoked->returned_record().fields[c].get();
        visit(cells);
    };
    nullable_datum const argument{datum{text}};
    invoked.pass({&argument, 1});
    try {
        invoked->run();
    } catch (error const& failure) {
        if (failure.code == errc::datatype_mismatch && failure.message.starts_with("structure of query")) return false;
        throw;
    }
    return true;
}

void session_core::run_block(std::string body, std::vector<value> const& arguments, std::string const& search_path,
                             schema::object_id as_role) {
    auto entry = std::make_shared<schema::routine_descriptor>();
    entry->name = "inline_code_block";
    entry->language = "plpgsql";
    entry->body = std::move(body);
    entry->result = {{type_id::void_}};
    entry->settings = {"search_path=" + search_path, "DateStyle=ISO", "IntervalStyle=postgres", "extra_float_digits=1",
                       "standard_conforming_strings=on"};
    entry->security_definer = as_role != 0;
    entry->access.owner = as_role;
    std::vector<nullable_datum> cells;
    for (value const& argument : arguments) {
        entry->parameters.push_back({"", 'i', {argument.type()}, ""});
        cells.push_back(argument.get());
    }
    pl::routine_surroundings const inside(*this, *entry);
    pl::invocation invoked(*this, pl::compile_routine(*this, entry, {}, 0));
    invoked.pass(cells);
    invoked->run();
}

void session_core::send_notice(error const& report) {
    note(severity::notice, report.code, report.message, report.detail);
}

}  // namespace phantomdb::sql
