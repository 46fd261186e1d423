/// @file Defines `transport`: what tools/phantomd/subscriptions.cpp does with threads and libpq, between simulated regions.
///
/// Each node has a worker for each subscription, which follows while the node leads. A request goes to any node of the publisher, where a
/// SQL session answers it. Requests and replies take 100 ms, and are lost, late and repeated. As over TCP, a subscriber is given
/// nothing but a reply to its last request.
#pragma once

#include "region.hpp"

#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/sql/replication/messages.hpp>
#include <phantomdb/sql/replication/subscriber.hpp>

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace phantomdb::test::subscriptions {

using sql::replication::change_reply;
using sql::replication::change_request;

/// Both request and reply are packed.
inline std::string send_changes(client& sql, std::string_view request) {
    return sql("select phantom.send_changes('" + to_text({type_id::bytea}, datum{request}) + "')").at(0).at(0);
}

/// One subscription.
struct link {
    region& subscriber;
    region& publisher;
    std::uint64_t delivered_to = 0;  ///< the subscriber has committed all that the publisher stamped up to this time
    std::uint64_t idle_from = 0;     ///< when the last request was sent whose fresh reply brought nothing
    bool is_copying = true, has_streamed = false;

    std::string name() const { return "from_" + std::to_string(publisher.number); }
};

class transport {
public:
    transport(scheduler& time, std::deque<region>& regions) : time_(time), regions_(regions), network_(time.random()) {
        end_faults();
    }

    void begin_faults() { network_.conditions = {distance_ms, distance_ms + 10, 15, 50, 30, 1500}; }
    void end_faults() { network_.conditions = {distance_ms, distance_ms, 0, 0, 0, 0}; }

    /// Starts the workers of a subscription after `delay`.
    void start(link& way, std::uint64_t delay) {
        for (std::size_t node = 0; node < region::size; ++node) {
            time_.spawn([this, &way, node, delay] {
                for (time_.sleep(delay); !time_.is_over(); time_.sleep(100)) {
                    auto const process = way.subscriber.process(node);
                    if (process && process->leads() && process->catch_up()) follow(way, process);
                }
            });
        }
    }

    void step() {
        while (auto arrived = network_.receive(time_.now())) {
            if (regions_[arrived->from].is_cut_off || regions_[arrived->to].is_cut_off) continue;
            if (!arrived->packet.is_reply) {
                time_.spawn([this, request = *std::move(arrived)] { answer(request); });
            } else if (auto const call = awaited_.find(arrived->packet.call); call != awaited_.end() && !call->second) {
                call->second = std::move(arrived->packet);
            } else {
                time_.count(event::stale_reply);
            }
        }
    }

    /// When a reply last had a change, or moved a position.
    std::uint64_t last_traffic() const { return last_traffic_; }

    bool asks_for_short_replies = false;
    std::function<void(link const&, change_reply&)> tamper;  ///< for planted bugs; may be empty
    std::function<void()> on_copy;                           ///< rows of a copy are about to be applied
    std::function<void(client&)> on_applied;                 ///< a subscriber has taken changes

private:
    static constexpr std::uint64_t distance_ms = 100, patience_ms = 1500;

    struct envelope {
        std::uint64_t call = 0;
        bool is_reply = false, is_fresh = false;
        std::string bytes;  // of a reply, empty where the connection has failed
    };

    // ---- the publisher ----

    void answer(sim::network<envelope>::delivery const& request) {
        envelope reply{request.packet.call, true, false, {}};
        auto const process = regions_[request.to].process(time_.random.below(region::size));
        // With phantomdb.max_staleness, a node answers from what it has.
        bool const may_be_stale = process && process->has_instance() && time_.random.chance(1, 8);
        reply.is_fresh = process && !may_be_stale && process->catch_up();
        if (reply.is_fresh || may_be_stale) {
            client sql(process);
            reply.bytes = send_changes(sql, request.packet.bytes);
            if (!process->is_alive) reply.bytes.clear();
            if (!process->leads()) time_.count(event::follower_publishes);
        }
        network_.send(time_.now(), request.to, request.from, std::move(reply));
    }

    // ---- the subscriber ----

    envelope ask(link const& way, std::string request, sql_process const& process) {
        auto const call = awaited_.try_emplace(++calls_).first;
        network_.send(time_.now(), way.subscriber.number, way.publisher.number,
                      {call->first, false, false, std::move(request)});
        time_.wait([&] { return call->second || !process.is_alive; }, patience_ms);
        std::optional<envelope> reply = std::move(awaited_.extract(call).mapped());
        if (!reply && process.is_alive) time_.count(event::no_reply);
        if (!reply || reply->bytes.empty()) throw error(sqlstate{"08006"}, "the publisher does not answer");
        return *std::move(reply);
    }

    /// Until the first error. phantomd notices late that its node leads no more, and so does this.
    void follow(link& way, std::shared_ptr<sql_process> const& process) {
        auto const all = sql::enabled_subscriptions(process->instance());
        auto const is_wanted = [&](sql::subscription const& one) { return one.definition.name == way.name(); };
        sql::subscriber subscriber(process->instance(), *std::ranges::find_if(all, is_wanted));
        try {
            while (process->is_alive && (process->leads() || time_.random.chance(1, 2)))
                exchange(way, subscriber, process);
        } catch (error const& e) {
            time_.tell(way.subscriber.name() + ", " + way.name() + " fails: " + e.message);
            if (e.code == unknown_outcome) time_.count(event::subscriber_unknown);
            else if (e.code == errc::serialization_failure) time_.count(event::subscriber_deposed);
            else if (e.message.starts_with("the publisher's clock")) time_.count(event::change_from_future);
            else if (!comes_of_faults(e)) throw;
            subscriber.report(e.message);
        }
    }

    void exchange(link& way, sql::subscriber& subscriber, std::shared_ptr<sql_process> const& process) {
        std::optional<std::uint32_t> reply_bytes;
        if (asks_for_short_replies && time_.random.chance(1, 3)) reply_bytes = way.is_copying ? 200 : 2;
        std::string const packed = subscriber.request(reply_bytes);
        std::uint64_t const sent_at = time_.now();
        envelope const answered = ask(way, packed, *process);
        auto reply = codec::unpack<change_reply>(answered.bytes);
        auto const request = codec::unpack<change_request>(packed);
        time_.note(codec::hash64(answered.bytes));
        observe(way, request, reply);
        if (tamper) tamper(way, reply);
        subscriber.apply(codec::pack(reply));
        if (reply.progress == request.progress && answered.is_fresh) way.idle_from = sent_at;
        if (reply.changes.empty()) return;
        client reader(process);
        on_applied(reader);
    }

    void observe(link& way, change_request const& request, change_reply const& reply) {
        auto const is_copied = [](auto const& table) { return table.copy_from.has_value(); };
        // Where a copy begins, the table gets a position between two transactions.
        auto const begins_copy = [&](auto const& table) {
            return table.position.number == UINT32_MAX && std::ranges::count(request.progress, table) == 0;
        };
        bool const was_copying = std::ranges::any_of(request.progress, is_copied);
        bool const is_copy = was_copying || std::ranges::any_of(reply.progress, begins_copy);
        if (is_copy) on_copy();
        if (is_copy && !was_copying && way.has_streamed && request.publisher == reply.origin)
            time_.count(event::second_copy);
        way.is_copying = is_copy;
        way.has_streamed |= !is_copy;
        if (!was_copying && !request.is_within_transaction && !request.progress.empty()) {
            auto const slowest = std::ranges::min(request.progress, {}, &sql::replication::table_progress::position);
            way.delivered_to = slowest.position.time;
        }

        if (std::ranges::any_of(reply.progress, [](auto const& table) { return table.copy_from > ""; }))
            time_.count(event::copy_in_pieces);
        if (reply.is_within_transaction) time_.count(event::cut_transaction);
        if (reply.progress != request.progress || !reply.changes.empty()) last_traffic_ = time_.now();
        for (auto const& change : reply.changes) {
            if (!change.tallies.empty() || change.merges == 0)
                continue;  // the first are also marked where they only add
            time_.count(change.merges == 1 ? event::merge : event::merge_of_merges);
        }
        if (time_.tells()) tell(way, reply, is_copy);
    }

    void tell(link const& way, change_reply const& reply, bool is_copy) const {
        auto const text_of = [](sql::replication::text_row const& row) {
            std::string text;
            for (auto const& cell : row) text += (text.empty() ? "" : "|") + cell.value_or("null");
            return " (" + text + ")";
        };
        for (auto const& change : reply.changes) {
            time_.tell(way.subscriber.name() + (is_copy ? " copies " : " gets ") + way.name() + ": " +
                       static_cast<char>(change.kind) + " " + reply.tables[change.table].name + text_of(change.before) +
                       text_of(change.after) + " at " + std::to_string(change.version.time % 1'000'000'000) + " of " +
                       std::to_string(change.version.origin % 1000) + ", merges " + std::to_string(change.merges));
        }
    }

    scheduler& time_;
    std::deque<region>& regions_;
    sim::network<envelope> network_;
    std::map<std::uint64_t, std::optional<envelope>> awaited_;  // by call
    std::uint64_t calls_ = 0, last_traffic_ = 0;
};

}  // namespace phantomdb::test::subscriptions
