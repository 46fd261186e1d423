/// @file Defines the functions, operators and aggregates of timetz, money, pg_lsn, tid and the ids of transactions.
#pragma once

#include <phantomdb/functions/extreme_aggregates.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/temporal.hpp>
#include <phantomdb/value/packed/zoned_time.hpp>

#include <cmath>

namespace phantomdb::packed {

namespace {

zoned_time moved_time(call in, function_id move) {
    zoned_time const time = zoned_time::of(in.bytes(0));
    return {in.ask(move, {datum{time.local}, in[1]}).value.i, time.seconds_east};
}

zoned_time time_in_zone(call in, time_zone const& zone) {
    return zoned_time::at(zoned_time::of(in.bytes(1)).utc(),
                          zone.seconds_east_at_instant(in.context.transaction_timestamp));
}

numeric zoned_time_field(call in) {
    namespace fields = exec::functions::detail;
    zoned_time const time = zoned_time::of(in.bytes(1));
    switch (auto const which = fields::find_field(in.bytes(0))) {
        case fields::field::timezone: return time.seconds_east;
        case fields::field::timezone_hour: return time.seconds_east / 3600;
        case fields::field::timezone_minute: return time.seconds_east / 60 % 60;
        case fields::field::epoch: return numeric::from(time.utc(), 6);
        default:
            if (auto const part = fields::time_field(which, time.local)) return static_cast<numeric>(*part);
            fields::unsuitable_field(in.bytes(0), which, type_id::timetz);
    }
}

void add_zoned_time(registry& all) {
    constexpr type_id timetz = type_id::timetz, text = type_id::text;
    all.add_comparisons<type_id::bytea>(timetz);
    all.add_extremes<type_id::bytea>(timetz);
    all.add_pair("+", "+", timetz, type_id::interval, timetz,
                 [](call in) { return moved_time(in, function_id::time_add); });
    all.add("-", {timetz, type_id::interval}, timetz,
            [](call in) { return moved_time(in, function_id::time_subtract); });
    all.add_pair("+ timestamptz", "+", type_id::date, timetz, type_id::timestamptz, [](call in) {
        std::int64_t const midnight = timestamp_from_date(in.integer(0));
        if (!is_finite_timestamp(midnight)) return midnight;
        std::int64_t const instant = midnight + zoned_time::of(in.bytes(1)).utc();
        if (!is_valid_timestamp(instant)) throw_timestamp_out_of_range();
        return instant;
    });
    all.add<registry::stable>("timezone", {text, timetz}, timetz, [](call in) {
        return time_in_zone(in, exec::functions::detail::find_zone(in.context, in.bytes(0)));
    });
    all.add("timezone", {type_id::interval, timetz}, timetz,
            [](call in) { return time_in_zone(in, exec::functions::detail::zone_of_interval(in[0].v)); });
    all.add("extract", {text, timetz}, type_id::numeric, [](call in) { return zoned_time_field(in); });
    all.add("date_part", {text, timetz}, type_id::float8, [](call in) { return to_double(zoned_time_field(in)); });
}

std::int64_t checked_cents(int128 cents) {
    if (cents != static_cast<std::int64_t>(cents)) throw error(errc::numeric_value_out_of_range, "money out of range");
    return static_cast<std::int64_t>(cents);
}
std::int64_t rounded_cents(double cents) {
    return checked_cents(static_cast<int128>(std::abs(cents) < 1e30 ? std::rint(cents) : 1e30));
}

template <class Number>
Number as_divisor(Number number) {
    if (number == 0) throw error(errc::division_by_zero, "division by zero");
    return number;
}

struct money_sum {
    using state = std::optional<std::int64_t>;
    static void add(state& sum, std::int64_t cents) { sum = checked_cents(int128{sum.value_or(0)} + cents); }
    static void merge(state& into, state const& from) {
        if (from) add(into, *from);
    }
    static state finish(state const& sum) { return sum; }
};

void add_money(registry& all) {
    constexpr type_id money = type_id::money;
    all.add_comparisons<money>(money);
    all.add_aggregate<exec::aggregate<aggregate_id::min_int8>>("min", money, money);
    all.add_aggregate<exec::aggregate<aggregate_id::max_int8>>("max", money, money);
    all.add_aggregate<money_sum>("sum", money, money);
    all.add("+", {money, money}, money, [](call in) { return checked_cents(int128{in.integer(0)} + in.integer(1)); });
    all.add("-", {money, money}, money, [](call in) { return checked_cents(int128{in.integer(0)} - in.integer(1)); });
    all.add("/", {money, money}, type_id::float8, [](call in) {
        return static_cast<double>(in.integer(0)) / static_cast<double>(as_divisor(in.integer(1)));
    });
    for (type_id whole : {type_id::int2, type_id::int4, type_id::int8}) {
        all.add_pair("*", "*", money, whole, money,
                     [](call in) { return checked_cents(int128{in.integer(0)} * in.integer(1)); });
        all.add("/", {money, whole}, money,
                [](call in) { return checked_cents(int128{in.integer(0)} / as_divisor(in.integer(1))); });
    }
    all.add_pair("*", "*", money, type_id::float8, money,
                 [](call in) { return rounded_cents(static_cast<double>(in.integer(0)) * in[1].d); });
    all.add("/", {money, type_id::float8}, money,
            [](call in) { return rounded_cents(static_cast<double>(in.integer(0)) / as_divisor(in[1].d)); });
}

numeric lsn_at(call in, std::size_t i) { return number_of(in.bytes(i)); }

std::string lsn_of(numeric position, char const* if_nan) {
    if (!position.is_finite())
        throw error(errc::feature_not_supported, position.is_nan() ? if_nan : "cannot convert infinity to pg_lsn");
    int128 const whole = detail::nearest_whole(position);
    if (whole < 0 || whole > UINT64_MAX) throw error(errc::invalid_parameter_value, "pg_lsn out of range");
    return bytes_of(static_cast<uint128>(whole), 8);
}

void add_positions(registry& all) {
    constexpr type_id lsn = type_id::pg_lsn, xid = type_id::xid, boolean = type_id::boolean;
    for (type_id type : {lsn, type_id::tid, type_id::xid8}) {
        all.add_comparisons<type_id::bytea>(type);
        all.add_extremes<type_id::bytea>(type);
    }
    all.add("- pg_wal_lsn_diff", {lsn, lsn}, type_id::numeric, [](call in) { return lsn_at(in, 0) - lsn_at(in, 1); });
    all.add_pair("+", "+", lsn, type_id::numeric, lsn, [](call in) {
        return lsn_of(exact::add(lsn_at(in, 0), in[1].n, in.context.memory), "cannot add NaN to pg_lsn");
    });
    all.add("-", {lsn, type_id::numeric}, lsn, [](call in) {
        return lsn_of(exact::add(lsn_at(in, 0), -in[1].n, in.context.memory), "cannot subtract NaN from pg_lsn");
    });
    auto const same_id = [](call in) { return static_cast<std::uint32_t>(in.integer(0) ^ in.integer(1)) == 0; };
    all.add("=", {type_id::cid, type_id::cid}, boolean, same_id);
    for (type_id other : {xid, type_id::int4}) {
        all.add("=", {xid, other}, boolean, same_id);
        all.add("<>", {xid, other}, boolean,
                [](call in) { return static_cast<std::uint32_t>(in.integer(0) ^ in.integer(1)) != 0; });
    }
    all.add<registry::stable>("pg_current_xact_id", {}, type_id::xid8, [](call in) {
        return bytes_of(static_cast<uint128>(in.ask(function_id::txid_current, {}).value.i), 8);
    });
}

}  // namespace

void add_quantities(registry& all) {
    add_zoned_time(all);
    add_money(all);
    add_positions(all);
}

}  // namespace phantomdb::packed
