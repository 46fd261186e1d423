/// @file Defines how a `shard` opens its store, replays its log and closes.
#pragma once

#include <phantomdb/mvcc/shard.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store, class Log, env::environment Environment>
shard<Store, Log, Environment>::~shard() {
    enrollment_.reset();
    background_.stop();
    try {
        log_->wait_durable(log_->last());
    } catch (std::exception const&) {  // the commits that asked for durability have been told
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
shard<Store, Log, Environment>::shard(std::string directory, shard_options options, Environment environment,
                                      std::unique_ptr<store_filter<Store>> filter)
    : environment_(std::move(environment)),
      directory_(std::move(directory)),
      options_(std::move(options)),
      lock_(lock_directory(environment_, directory_, options_.open_log != nullptr)),
      store_(storage::while_opening([this] { return open_store(); })),
      filter_(std::move(filter)),
      locks_(options_.describe_key),
      applier_(store_, queue_, changes_, options_.around_foreign, filter_.get()),
      checkpoints_(store_, options_.checkpoint_log_bytes),
      moves_(*this, store_, applier_, checkpoints_, options_.advice),
      background_(duties(), options_.on_background_event, options_.checkpoint_timeout) {
    replay();
    if constexpr (stages) storage::while_opening([this] { applier_.find_staged(); });
    storage::lsn_type const applied = log_applies() ? store_.applied() : log_->last();
    queue_.begin_behind(applied);
    // What was replayed is in no checkpoint yet.
    checkpoints_.begin_behind(applied - std::min<storage::lsn_type>(applied, replayed_ > 0));
    if constexpr (has_engines) {
        if (!log_applies()) {
            moves_.give_up_interrupted(
                [this](std::exception const& e) { background_.tell_failure(background_task::engine_move, e, {}); });
        }
    }
    if (!log_applies()) storage::while_opening([this] { restore_held(); });
    if (options_.background) background_.start();
    if constexpr (in_files && has_engines) {
        auto const reseal = [this](std::uint32_t first_key, function_ref<void()> step) {
            maintenance_.reseal(first_key, step, [this] { checkpoint(); });
        };
        if (is_in_files()) enrollment_ = env::enroll_for_rotation(env::join(directory_, "store"), reseal);
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::restore_held() {
    std::uint64_t const highest = held_.restore(view());
    for (auto next = next_transaction_.load(); next <= highest;)
        next_transaction_.compare_exchange_weak(next, highest + 1);
}

template <storage::ordered_store Store, class Log, env::environment Environment>
Store shard<Store, Log, Environment>::open_store() {
    if (options_.before_opening) options_.before_opening();
    if constexpr (std::default_initializable<Store>) {
        if (options_.in_memory) return Store();
    }
    if constexpr (in_files) {
        if (std::string const log = env::join(directory_, "log"); !options_.open_log && !environment_.exists(log)) {
            // The WAL's folder comes first, because a store without a checkpoint cannot show that commits are missing.
            if (environment_.exists(env::join(directory_, "store"))) {
                throw error(errc::data_corrupted, "the WAL folder \"" + log + "\" is missing")
                    .with_hint("Put it back, or restore a backup with phantomd --restore.");
            }
            env::create_own_directory(environment_, log);
        }
        storage::store_options options = options_.store;
        options.before_durable = [this](storage::lsn_type lsn) {
            if (log_ != nullptr) log_->wait_durable(lsn);
        };
        return Store(environment_, env::join(directory_, "store"), options);
    } else {
        return Store();
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::replay() {
    storage::lsn_type added = 0;
    auto const apply_record = [&](storage::lsn_type lsn, std::string_view bytes) {
        auto batch = storage::write_batch::from_bytes(std::string(bytes));
        if (filter_ != nullptr) {
            filter_->add(std::make_shared<storage::write_batch const>(std::move(batch)), lsn);
            added = lsn;
        } else if constexpr (applies_in_groups) {
            store_.add(batch, lsn);
            added = lsn;
        } else {
            store_.apply(batch, lsn);
        }
        ++replayed_;
    };
    std::string const place = env::join(directory_, "log");
    if constexpr (has_any_log) {
        using local = storage::local_kind<storage::local_log<Environment>>;
        std::unique_ptr<storage::log_kind> log =
            options_.open_log
                ? options_.open_log(store_.applied())
                : std::make_unique<local>(environment_, place, options_.log, store_.applied(), apply_record);
        if (options_.wrap_log && !options_.open_log) log = options_.wrap_log(std::move(log));
        log_ = std::make_unique<Log>(std::move(log));
        if (filter_ != nullptr) filter_->open(store_);  // the log has said which node this is
        if constexpr (requires { store_.whole_from(); }) {
            // The rest comes from the group; but nobody is to see a store whose engines are of two moments.
            if (log_->applies() && store_.applied() < store_.whole_from())
                log_->repeat(store_.applied() + 1, store_.whole_from(), apply_record);
        }
    } else {
        log_ = std::make_unique<Log>(environment_, place, options_.log, store_.applied(), apply_record);
    }
    if (added == 0) return;
    if (filter_ != nullptr) filter_->publish(added);
    else if constexpr (applies_in_groups) store_.publish(added);
}

}  // namespace phantomdb::mvcc
