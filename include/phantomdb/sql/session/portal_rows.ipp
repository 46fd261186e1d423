#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/format_uses.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

struct kept_block_sink final : result_sink {
    function_ref<bool(row_block const&)> take;
    explicit kept_block_sink(function_ref<bool(row_block const&)> taker) : take(taker) {}
    void begin_rows(std::vector<result_column> const&) override {}
    bool rows(row_block const& block) override { return take(block); }
};

}  // namespace

portal_rows::portal_rows(column_list columns, storage::spill_account* account, std::unique_ptr<lazy_query> query,
                         way_back way)
    : columns_(std::move(columns)), kept_(account), way_(way), is_complete_(false), query_(std::move(query)) {
    if (way_ == way_back::recomputed && !query_->is_repeatable()) way_ = way_back::kept;
}

void portal_rows::watch_formats(session_core& session, compiled_query const& query) {
    if (query_) return;
    format_uses const uses(query.bound.query.view());
    if (!uses.has_any()) return;
    check_formats_ = [&session, uses, formats = session.settings.active().formats] {
        uses.require_same(formats, session.settings.active().formats);
        return !uses.is_sorted();
    };
}

void portal_rows::require_same_formats() {
    if (query_) query_->require_same_formats();
    if (check_formats_ && !check_formats_()) check_formats_ = nullptr;
}

std::int64_t portal_rows::forward(std::int64_t most, result_sink* sink) {
    constexpr std::int64_t batch_rows_max = 16384;
    if (most > 0 && !is_after_last()) require_same_formats();
    std::int64_t passed = 0;
    while (passed < most && !is_after_last()) {
        if (position_ == computed() && !is_complete_) compute(std::min(most - passed, batch_rows_max));
        std::int64_t const count = std::min(most - passed, computed() - position_);
        if (count == 0) {
            ++position_;
            raise_failure();
            break;
        }
        auto const first = static_cast<std::size_t>(position_ - dropped_);
        position_ += count;
        passed += count;
        if (sink != nullptr && !hand_over(first, static_cast<std::size_t>(count), *sink)) sink = nullptr;
    }
    return passed;
}

std::int64_t portal_rows::backward(std::int64_t most, result_sink* sink) {
    if (most <= 0 || position_ == 0) return 0;
    if (position_ > 1) require_same_formats();
    if (dropped_ > 0 && position_ - most <= dropped_) recompute();
    std::int64_t const from = position_, count = std::min(most, from - 1);
    position_ = std::max<std::int64_t>(from - most, 0);
    for (std::int64_t i = 1; sink != nullptr && i <= count; ++i) {
        if (!hand_over(static_cast<std::size_t>(from - i - 1 - dropped_), 1, *sink)) break;
    }
    return count;
}

bool portal_rows::hand_over(std::size_t first, std::size_t count, result_sink& sink) const {
    if (shown_columns_ == columns_->size()) return kept_.hand_over(first, count, sink);
    auto narrow = [&](row_block block) {
        block.columns.resize(shown_columns_);
        block.nulls.resize(shown_columns_);
        return sink.rows(block);
    };
    kept_block_sink narrowing(narrow);
    return kept_.hand_over(first, count, narrowing);
}

std::vector<value> portal_rows::current(std::size_t first_column, std::size_t count) const {
    PHANTOMDB_ASSERT(position_ > dropped_ && !is_after_last());
    std::vector<value> cells;
    auto copy = [&](row_block const& block) {
        for (std::size_t i = first_column; i < first_column + count; ++i) {
            sql_type const type = (*columns_)[i].type;
            cells.push_back(block.nulls[i][0] != 0 ? value(type) : value(type, block.columns[i][0]));
        }
        return true;
    };
    kept_block_sink copying(copy);
    kept_.hand_over(static_cast<std::size_t>(position_ - 1 - dropped_), 1, copying);
    return cells;
}

void portal_rows::complete() {
    if (!is_after_last() || way_ != way_back::never) require_same_formats();
    check_formats_ = nullptr;
    way_ = way_back::kept;
    origin_.reset();
    if (!is_complete_) compute(lazy_query::all_rows);
    raise_failure();
}

/// Computes `wanted` more rows or somewhat more. Where rows are not kept, wide ones end the batch earlier.
void portal_rows::compute(std::int64_t wanted) {
    constexpr std::size_t batch_bytes_max = std::size_t{4} << 20;
    std::int64_t const before = computed();
    bool const keeps = way_ == way_back::kept;
    auto take = [&](row_block const& block) {
        // Rows are freed here, on the thread that allocated them, because memory is counted by thread.
        if (!keeps && position_ == computed()) {
            kept_.clear();
            dropped_ = position_;
        }
        append(block);
        return computed() - before < wanted && (keeps || kept_.bytes() < batch_bytes_max);
    };
    try {
        struct running {
            bool& flag;
            ~running() { flag = false; }
        } const until_the_end{is_running_ = true};
        is_complete_ = !query_->advance(take, wanted);
    } catch (error const& wrong) {
        is_complete_ = true;
        failure_ = wrong;
        // An interrupt belongs to this fetch, any other error to its row.
        if (wrong.code.view().starts_with("57")) raise_failure();
    } catch (...) {
        fail();
        throw;
    }
    if (is_complete_ && (way_ != way_back::recomputed || dropped_ == 0) && !query_->reads_formats()) query_.reset();
}

/// Runs the query again up to the position, and keeps all rows from now on.
void portal_rows::recompute() {
    PHANTOMDB_ASSERT(way_ == way_back::recomputed);
    kept_.clear();
    query_->rewind();
    way_ = way_back::kept;
    dropped_ = 0;
    failure_.reset();
    is_complete_ = false;
    forward(std::exchange(position_, 0), nullptr);
}

void portal_rows::raise_failure() {
    if (!failure_) return;
    fail();
    throw error(*failure_);
}

void portal_rows::fail() {
    has_failed_ = true;
    query_.reset();
    kept_.clear();
}

}  // namespace phantomdb::sql
