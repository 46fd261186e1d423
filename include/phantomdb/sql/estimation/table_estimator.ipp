#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/sql/estimation/partition_samples.hpp>
#include <phantomdb/sql/estimation/search_estimates.hpp>
#include <phantomdb/sql/estimation/table_estimator.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// What conjuncts are made of.
struct conjunct_form {
    std::string key;  ///< equal for conjuncts that compute the same, wherever they stand in the query
    std::vector<std::int16_t> columns;
    std::size_t parameters = 0;  ///< one more than the highest ordinal

    /// Returns false if the expression is too large, or cannot be computed from a row of `source`.
    bool add(query::query_view const& q, query::node source, query::node number) {
        using kind = query::expression_kind;
        constexpr std::size_t longest_key = 1 << 20;
        query::expression const& e = q.expressions[number];
        if (e.relation != query::none || key.size() > longest_key) return false;
        if (e.kind == kind::call && signature_of(e.function).changes() == volatility::volatile_) return false;
        if (e.kind == kind::call && calls_routine(e.function)) return false;
        append(e.kind, e.flag, e.type.id, e.type.modifier, e.function, e.column, e.arguments.count);
        if (e.kind == kind::literal) {
            query::literal const& constant = q.literals[e.detail];
            append(constant.null, constant.low, constant.high, constant.characters.count);
            key += q.name(constant.characters);
            return true;
        }
        append(e.detail);
        if (e.kind == kind::parameter) parameters = std::max(parameters, static_cast<std::size_t>(e.detail) + 1);
        if (e.kind == kind::column) {
            if (e.source != source || q.is_row_key(e)) return false;
            if (std::ranges::count(columns, e.column) == 0) columns.push_back(static_cast<std::int16_t>(e.column));
        }
        return std::ranges::all_of(q.list(e.arguments), [&](query::node operand) { return add(q, source, operand); });
    }

    void append(auto... fields) { (key.append(reinterpret_cast<char const*>(&fields), sizeof fields), ...); }
};

/// Recognises the conjuncts that are a `column_condition`.
class condition_reader {
public:
    condition_reader(query::query_view const& q, sample_evaluator& evaluator) : q_(q), evaluator_(evaluator) {}

    std::optional<column_condition> read(query::node conjunct) const {
        using kind = query::expression_kind;
        query::expression const& e = q_.expressions[conjunct];
        auto const arguments = q_.list(e.arguments);
        if (e.kind == kind::logical_or) return alternatives(arguments);
        if (e.kind == kind::in_list || e.kind == kind::array_test) {
            if (e.flag || signature_of(e.function).name != "=") return std::nullopt;
            return list(arguments[0], arguments.subspan(1), e.kind == kind::array_test);
        }
        plan::comparison const order = plan::comparison_of(q_, e);
        if (order == plan::comparison::no) return std::nullopt;
        if (auto condition = comparison(arguments[0], order, arguments[1])) return condition;
        return comparison(arguments[1], plan::mirrored(order), arguments[0]);
    }

private:
    std::optional<column_condition> list(query::node subject, array_view<query::node> operands, bool in_array) const {
        query::expression const& column = q_.expressions[plan::without_relabels(q_, subject)];
        if (column.kind != query::expression_kind::column || !is_comparable(column.type.id)) return std::nullopt;
        column_condition condition;
        condition.column = static_cast<std::int16_t>(column.column);
        condition.in_array = in_array;
        for (query::node operand : operands) {
            type_id const type = q_.expressions[operand].type.id;
            if (!plan::seekable(column.type.id, in_array ? element_of(type) : type) || !add_value(condition, operand))
                return std::nullopt;
        }
        return condition;
    }

    bool add_value(column_condition& condition, query::node operand) const {
        query::expression const& e = q_.expressions[plan::without_relabels(q_, operand)];
        compared_value& entry = condition.values.emplace_back();
        if (e.kind == query::expression_kind::parameter) {
            entry.parameter = e.detail;
        } else if (e.kind == query::expression_kind::literal) {
            query::literal const& constant = q_.literals[e.detail];
            if (!constant.null) entry.constant = value(constant.type, query::datum_of(q_, constant));
        } else {
            auto constant = plan::uses(q_, operand).empty() ? evaluator_.constant(q_, operand) : std::nullopt;
            if (!constant) return false;
            entry.constant = std::move(*constant);
            condition.is_computed = true;
        }
        return true;
    }

    std::optional<column_condition> comparison(query::node subject, plan::comparison order, query::node bound) const {
        using enum plan::comparison;
        auto condition = list(subject, {&bound, 1}, false);
        if (!condition || order == equal) return condition;
        (order == less || order == less_equal ? condition->upper : condition->lower) =
            std::move(condition->values.front());
        condition->values.clear();
        condition->lower_inclusive = order == greater_equal;
        condition->upper_inclusive = order == less_equal;
        return condition;
    }

    std::optional<column_condition> alternatives(array_view<query::node> parts) const {
        column_condition all;
        for (query::node part : parts) {
            auto const one = read(part);
            if (!one || one->is_range() || one->in_array || (!all.values.empty() && one->column != all.column))
                return std::nullopt;
            all.column = one->column;
            all.is_computed |= one->is_computed;
            all.values.insert(all.values.end(), one->values.begin(), one->values.end());
        }
        return all;
    }

    query::query_view const& q_;
    sample_evaluator& evaluator_;
};

/// Adds a condition; a bound joins the opposite bound of its column.
void add_column_condition(std::vector<column_condition>& conditions, column_condition next) {
    for (column_condition& range : conditions) {
        if (range.column != next.column || !range.is_range() || !next.is_range()) continue;
        auto& end = next.lower ? range.lower : range.upper;
        if (end) continue;
        end = next.lower ? next.lower : next.upper;
        range.lower_inclusive |= next.lower_inclusive;
        range.upper_inclusive |= next.upper_inclusive;
        range.is_computed |= next.is_computed;
        return;
    }
    conditions.push_back(std::move(next));
}

/// The ordinals of a condition's parameters, by their places.
std::vector<query::node> parameters_in(column_condition const& condition) {
    std::vector<query::node> ordinals{condition.lower ? condition.lower->parameter : query::none,
                                      condition.upper ? condition.upper->parameter : query::none};
    for (compared_value const& entry : condition.values) ordinals.push_back(entry.parameter);
    return ordinals;
}

}  // namespace

bool table_estimator::has_sample() const {
    if (!std::exchange(was_asked_, true)) {
        session_core const& session = planning_.session;
        view_ = committed_rows(session, layout_.table->id);
        auto const is_reachable = [&](schema::object_id object) {
            return view_->is_reachable(storage::object_prefix(object), storage::object_end(object));
        };
        // The query may not need the shard that is away.
        if (!view_ || !is_reachable(layout_.table->id) ||
            !std::ranges::all_of(layout_.indexes, is_reachable, &schema::table_layout::index::id))
            return false;
        sample_ = session.shared.statistics->of(session, layout_, *view_);
        rows_ = std::max(1.0, static_cast<double>(counted_rows(session, *view_, *layout_.table)));
        planning_.assumptions.samples.emplace_back(&layout_, sample_);
    }
    return sample_ && sample_->looked_at > 0;
}

column_statistics const* table_estimator::statistics_of(std::int16_t column) const {
    auto const ordinal = static_cast<std::size_t>(column);
    return has_sample() && ordinal < sample_->columns.size() ? sample_->columns[ordinal].get() : nullptr;
}

double table_estimator::distinct(std::int16_t column) const {
    auto const* const statistics = statistics_of(column);
    return statistics ? statistics->distinct : 0;
}

double table_estimator::null_share(std::int16_t column) const {
    auto const* const statistics = statistics_of(column);
    return statistics ? statistics->null_share : 0;
}

double table_estimator::distinct_together(array_view<std::int16_t> columns) const {
    std::vector<std::int16_t> set(columns.begin(), columns.end());
    std::ranges::sort(set);
    set.erase(std::ranges::unique(set).begin(), set.end());
    if (set.empty() || !statistics_of(set.back())) return 0;
    if (set.size() == 1) return distinct(set.front());
    if (auto const answer = combinations_.find(set); answer != combinations_.end()) return answer->second;
    double largest = 1, product = 1;
    for (std::int16_t column : set) {
        double const values = distinct(column) + (null_share(column) > 0 ? 1 : 0);
        largest = std::max(largest, values);
        product *= values;
    }
    double const combinations = distinct_combinations(layout_, sample_->kept, set);
    return combinations_[set] = std::min({std::max(combinations, largest), product, rows_});
}

double table_estimator::share(query::query_view const& q, query::node source, array_view<query::node> conjuncts) const {
    if (conjuncts.empty()) return 1;
    conjunct_form form;
    for (query::node conjunct : conjuncts) {
        if (!form.add(q, source, conjunct)) return 0;
    }
    if (auto const answer = shares_.find(form.key); answer != shares_.end()) return answer->second;
    double& answer = shares_[form.key];
    // A condition without columns holds for all rows or for none, and the next execution may turn it round.
    if (form.columns.empty() || !may_see_values(planning_.session, layout_.table->id, form.columns)) return 0;
    planning_.assumptions.uses_parameters |= form.parameters > 0;
    if (form.parameters > planning_.parameters.size() || !planning_.session.transaction()) {
        planning_.assumptions.is_provisional = true;
        return 0;
    }
    if (has_sample()) answer = estimate(q, source, conjuncts, form.columns);
    return answer;
}

double table_estimator::estimate(query::query_view const& q, query::node source, array_view<query::node> conjuncts,
                                 array_view<std::int16_t> columns) const {
    std::vector<column_condition> conditions;
    std::vector<query::node> others;
    for (query::node conjunct : conjuncts) {
        auto condition = condition_reader(q, planning_.evaluator).read(conjunct);
        if (condition) add_column_condition(conditions, std::move(*condition));
        else others.push_back(conjunct);
    }
    double product = 1, smallest = 1;
    for (column_condition const& condition : conditions) {
        assume(condition);
        double const single = share_of(condition);
        product *= single;
        smallest = std::min(smallest, single);
    }
    auto const bounded = [&](double part) { return std::clamp(std::min(part, smallest), 1 / rows_, 1.0); };
    if (others.empty()) {
        if (conditions.size() == 1) return bounded(product);
        // As in `share_of`: other parameters may find rows where these find none.
        double const least =
            std::ranges::any_of(conditions, &column_condition::has_parameters) ? product / stale_factor : 0;
        if (auto const count = count_in_index(layout_, *view_, conditions, planning_.parameters))
            return bounded(std::max(*count / rows_, least));
    }
    if (smallest * rows_ <= 1 && !conditions.empty()) return bounded(0);
    if (auto const count = count_in_search_index(planning_, layout_, *view_, q, source, others))
        return bounded(product * *count / rows_);
    auto const trial = planning_.evaluator.hits(q, source, conjuncts, columns, layout_, sample_->kept);
    if (trial && trial->hits > 0) return bounded(trial->hits / trial->tried);
    if (conjuncts.size() == 1) return trial ? bounded(0.5 / trial->tried) : 0;
    for (query::node conjunct : others) {
        double const single = share(q, source, {&conjunct, 1});
        product *= single > 0 ? single : 0.5;
    }
    return bounded(trial ? std::min(product, 0.5 / trial->tried) : product);
}

double table_estimator::share_of(column_condition const& condition) const {
    double const by_statistics = condition.share(*statistics_of(condition.column), planning_.parameters);
    auto const count = count_in_index(layout_, *view_, {&condition, 1}, planning_.parameters);
    if (!count) return by_statistics;
    // The plan will serve all values that the statistics cannot tell from this one, so it must not rely on this one being absent.
    return std::max(*count / rows_, condition.has_parameters() ? by_statistics / stale_factor : 0);
}

void table_estimator::assume(column_condition const& condition) const {
    constexpr double few_rows = 10;
    if (!condition.has_parameters() || condition.is_computed) return;
    auto const& statistics = sample_->columns[static_cast<std::size_t>(condition.column)];
    auto& shares = planning_.assumptions.shares;
    double const part = condition.share(*statistics, planning_.parameters);
    bool const is_noted = std::ranges::any_of(shares, [&](assumed_share const& other) {
        return other.statistics == statistics && other.share == part &&
               parameters_in(other.condition) == parameters_in(condition);
    });
    if (!is_noted) shares.push_back({condition, statistics, part, few_rows / rows_});
}

}  // namespace phantomdb::sql
