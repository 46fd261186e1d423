/// @file Converts between SQL values and the rows of a model.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/exec/typed/model_call.hpp>
#include <phantomdb/functions/single_row.hpp>
#include <phantomdb/sql/models/prediction.hpp>
#include <phantomdb/table/statement_view.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cmath>
#include <deque>

namespace phantomdb::sql {

namespace {

[[noreturn]] void throw_model_mismatch(std::string const& what) {
    throw error(errc::datatype_mismatch, "the model " + what);
}

bool is_feature_type(type_id type) { return is_number(type) || type == type_id::boolean; }
bool is_feature_list(type_id type) { return is_vector(type) || (is_array(type) && is_feature_type(element_of(type))); }

void check_model_inputs(models::model const& model, std::span<sql_type const> types) {
    if (model.features() == 0) {
        auto const is_text = [](sql_type type) { return is_string(type.id) || type.id == type_id::unknown; };
        if (types.empty() || types.size() > 2 || !std::ranges::all_of(types, is_text))
            throw_model_mismatch("takes one or two texts");
        return;
    }
    for (sql_type const type : types) {
        if (!is_feature_type(type.id) && !is_feature_list(type.id))
            throw_model_mismatch("takes numbers, not " + phantomdb::name_of(type));
    }
    if (types.size() != model.features() && std::ranges::none_of(types, is_feature_list, &sql_type::id))
        throw_model_mismatch("takes " + std::to_string(model.features()) + " numbers, not " +
                             std::to_string(types.size()));
}

void add_features(std::vector<double>& out, type_id type, nullable_datum cell, arena& memory) {
    if (cell.null) {
        out.push_back(NAN);
    } else if (physical_of(type) == physical::floating) {
        out.push_back(cell.value.d);
    } else if (physical_of(type) == physical::integer) {
        out.push_back(static_cast<double>(cell.value.i));
    } else if (type == type_id::numeric) {
        out.push_back(cast(cell.value, {type}, {type_id::float8}, memory, format_settings()).d);
    } else if (is_vector(type)) {
        if (packed::dimensions_of(type, cell.value.t) > models::max_features)
            throw error(errc::data_exception, "the vector has too many dimensions for a model");
        for (float const element : packed::elements_of(type, cell.value.t)) out.push_back(element);
    } else {
        array_value const array(cell.value.t);
        for (std::size_t i = 0; i < array.size(); ++i) add_features(out, element_of(type), array[i], memory);
    }
}

datum result_of_model(models::model const& model, std::span<double const> numbers, sql_type type, arena& memory) {
    auto const refuse = [&] {
        throw_model_mismatch("returns " + std::to_string(numbers.size()) + " numbers, which do not fit type " +
                             phantomdb::name_of(type));
    };
    auto const rounded = [](type_id as, double number) {
        return datum{as == type_id::float4 ? static_cast<float>(number) : number};
    };
    if (std::ranges::any_of(numbers, [](double number) { return std::isnan(number); }))
        throw error(errc::data_exception, "the model returned NaN");
    if (is_vector(type.id)) {
        if (type.modifier >= 0 && type.modifier != std::ssize(numbers)) refuse();
        return memory.copy(packed::make_vector(type.id, std::vector<float>(numbers.begin(), numbers.end())));
    }
    if (physical_of(element_of(type.id)) == physical::floating) {
        array_builder array(element_of(type.id));
        for (double const number : numbers) array.add(rounded(element_of(type.id), number));
        return memory.copy(array.take());
    }
    if (physical_of(type.id) == physical::floating && numbers.size() == 1) return rounded(type.id, numbers[0]);
    if (numbers.size() == 1 || (type.id != type_id::int4 && type.id != type_id::int8 && type.id != type_id::text))
        refuse();
    std::int64_t const best = std::ranges::max_element(numbers) - numbers.begin();
    if (type.id != type_id::text) return best;
    if (model.labels.size() != numbers.size()) throw_model_mismatch("has no label for each output in its config.json");
    return memory.copy(model.labels[static_cast<std::size_t>(best)]);
}

/// Plans compute a constant call for each chunk or row, so each thread remembers its last few single texts.
models::output_rows run_or_recall(shared_model const& model, models::input_rows const& rows) {
    constexpr std::size_t capacity = 8, max_bytes = 1 << 20;
    struct memory {
        std::weak_ptr<models::model const> model;
        std::vector<std::string> texts;
        models::output_rows result;
    };
    if (rows.count != 1 || rows.texts.empty() || rows.texts.front().size() + rows.texts.back().size() > max_bytes)
        return model->run(rows);
    auto& recent = per_thread<std::deque<memory>, memory>();
    for (memory const& known : recent) {
        if (std::ranges::equal(known.texts, rows.texts) && known.model.lock() == model) return known.result;
    }
    models::output_rows result = model->run(rows);
    recent.push_front({model, {rows.texts.begin(), rows.texts.end()}, result});
    if (recent.size() > capacity) recent.pop_back();
    return result;
}

}  // namespace

void predict(shared_model const& model, bool is_strict, arena& memory, exec::kernel_arguments const& work) {
    constexpr std::size_t max_numbers = 1 << 20;
    auto const inputs = work.inputs.subspan(1);
    std::vector<sql_type> types;
    for (exec::kernel_input const& input : inputs) types.push_back(input.type);
    check_model_inputs(*model, types);
    bool const takes_text = model->features() == 0, allows_missing = !is_strict && model->language() == "trees";
    models::input_rows batch{0, takes_text ? inputs.size() : model->features(), {}, {}};
    std::vector<std::size_t> rows;
    auto const flush = [&] {
        batch.count = rows.size();
        models::output_rows const results = run_or_recall(model, batch);
        for (std::size_t i = 0; i < rows.size(); ++i)
            work.results[rows[i]] = result_of_model(
                *model, std::span(results.numbers).subspan(i * results.width, results.width), work.result_type, memory);
        rows.clear();
        batch.numbers.clear();
    };
    exec::detail::each_row(work.selection, work.count, [&](std::size_t row) {
        auto const cell = [row](exec::kernel_input const& input) {
            return exec::detail::column_reader{input}.get<nullable_datum>(row);
        };
        work.results[row] = datum();
        work.nulls[row] = std::ranges::any_of(inputs, [&](exec::kernel_input const& input) {
            return cell(input).null && !(allows_missing && is_feature_type(input.type.id));
        });
        if (work.nulls[row] != 0) return;
        for (exec::kernel_input const& input : inputs) {
            if (takes_text) batch.texts.push_back(cell(input).value.t);
            else add_features(batch.numbers, input.type.id, cell(input), memory);
        }
        if (std::size_t const given = batch.numbers.size() - rows.size() * batch.width;
            !takes_text && given != batch.width)
            throw error(errc::data_exception,
                        "the model takes " + std::to_string(batch.width) + " numbers, not " + std::to_string(given));
        rows.push_back(row);
        if (batch.numbers.size() > max_numbers) flush();
    });
    if (!rows.empty()) flush();
}

void check_model_signature(models::model const& model, std::span<sql_type const> inputs, sql_type result) {
    check_model_inputs(model, inputs);
    models::input_rows trial{1, model.features(), {}, std::vector<double>(model.features())};
    if (trial.width == 0) trial.texts.resize(trial.width = inputs.size());
    arena memory;
    result_of_model(model, std::vector<double>(model.run(trial).width), result, memory);
}

}  // namespace phantomdb::sql

namespace phantomdb::exec {

nullable_datum call_model(statement_view const& view, call_context& context, call_arguments const& arguments,
                          sql_type result) {
    if (arguments[0].null) return {};
    sql::shared_model const model =
        sql::find_model(context.models != nullptr ? *context.models : model_tables(), view, arguments[0].value.t);
    return call_for_one_row(arguments, result,
                            [&](kernel_arguments const& work) { sql::predict(model, false, context.memory, work); });
}

}  // namespace phantomdb::exec
