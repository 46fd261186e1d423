// The connection that this node opens to a peer and sends on. Part of transport.ipp. Everything runs on the transport's thread, except
// what says that it is called with the lock held.
#pragma once

#include <phantomdb/cluster/links.ipp>

#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <deque>
#include <set>

namespace phantomdb::cluster {

namespace links {

/// A lane to a peer. Opens its connection for as long as it lives, whether there is something to send or not: whoever has to send
/// finds it open.
class caller : public std::enable_shared_from_this<caller> {
public:
    using item = std::variant<raft::message, image_piece, image_piece_reply, node_message, group_raft_message,
                              group_image_piece, group_image_reply>;

    caller(shared_part& shared, node_id node, lane use)
        : shared_(shared), node_(node), use_(use), pause_timer_(shared.loop), resolver_(shared.loop) {}

    /// From any thread, with the lock held. Whether it is queued. `dispatch` has to follow.
    bool offer(item what, std::size_t bytes) {
        // Else one that is larger than the queue would get in only when there is nothing else, which may be never.
        bytes = std::min(bytes, queue_limit() / 4);
        if (!open_for_items_ || (!queue_.empty() && queued_bytes_ + bytes > queue_limit())) {
            ++numbers_.dropped;
            // Where there is no connection, the failure to get one tells it.
            if (open_for_items_ && !overflow_told_) {
                overflow_told_ = true;
                asio::post(shared_.loop, [self = shared_from_this()] { self->tell_unreachable(); });
            }
            return false;
        }
        queue_.emplace_back(std::move(what), bytes);
        queued_bytes_ += bytes;
        return true;
    }
    /// From any thread, with the lock held. Writes what is queued, if that is little and the lane is idle: waking the transport's
    /// thread takes longer. Returns true if that thread has to be woken for a `send_more`.
    [[nodiscard]] bool dispatch() {
        if (is_idle_ && !queue_.empty() && queued_bytes_ < std::min(short_bytes, queue_limit() / 4)) write_queue_now();
        if (is_idle_ && queue_.empty() && !wire_->has_unsent()) return false;
        is_idle_ = false;
        return !std::exchange(wake_is_due_, true);
    }
    /// With the lock held.
    lane_statistics numbers() const {
        lane_statistics made = numbers_;
        made.queued_bytes = queued_bytes_;
        return made;
    }

    /// Calls `address`, now; breaks what there is.
    void call(std::string address) {
        address_ = std::move(address);
        reconnect("it has moved");
    }
    bool is_pausing() const { return at_ == stage::pausing; }
    void end() {
        ended_ = true;
        drop_connection("ended");
        pause_timer_.cancel();
        resolver_.cancel();
    }

    /// Now and then: whether the other side is still there, and whether an attempt has taken too long.
    void look_after(steady::time_point now) {
        if (at_ == stage::calling && now > deadline_) return fail("it does not answer in time");
        if (at_ != stage::open) return;
        if (probe_ && probe_->has_answer_) return reconnect("the direct link works again");
        if (probe_) probe_->look_after(now);
        if (now - last_sign_ > shared_.options.silence_limit) return fail("it was silent for too long");
        if (now - last_ping_ >= shared_.options.ping_interval && pings_unanswered_ < 8) {
            append_ping(now);
            send_more();
        }
    }

    void send_more() {
        std::vector<item> batch;
        {
            std::lock_guard hold(shared_.mutex);
            wake_is_due_ = false;
            if (at_ != stage::open || writing_) return;  // it goes on when that changes
            is_idle_ = queue_.empty() && !long_ && out_.empty() && !wire_->has_unsent();
            if (is_idle_) return;
            std::size_t bytes = 0;
            while (!long_ && !queue_.empty() && bytes < batch_bytes) {
                bytes += queue_.front().second;
                queued_bytes_ -= queue_.front().second;
                batch.push_back(std::move(queue_.front().first));
                queue_.pop_front();
                if (is_long(batch.back())) break;  // what follows waits for all of its parts
            }
            overflow_told_ = overflow_told_ && !queue_.empty();
        }
        std::uint64_t too_large = 0;
        for (item& each : batch) {
            try {
                if (is_long(each)) begin_long(std::move(each));
                else if (is_understood(each)) append_item(out_, each);
            } catch (error const& said) {
                ++too_large;
                shared_.tell(transport_event::kind::dropped, node_, said.message + ": " + said.detail);
            }
        }
        if (long_) append_part();
        {
            std::lock_guard hold(shared_.mutex);
            numbers_.dropped += too_large;
            numbers_.frames += batch.size() - too_large;
            numbers_.bytes += out_.size();
        }
        if (too_large > 0) tell_unreachable();
        write();
    }

private:
    enum class stage : std::uint8_t { calling, open, pausing };

    std::size_t queue_limit() const {
        return use_ == lane::urgent ? shared_.options.urgent_queue_bytes : shared_.options.bulk_queue_bytes;
    }

    /// A handler that does nothing once the connection it was for is gone, and reports errors. Keeps what it uses alive.
    template <class Then>
    auto guarded(char const* what, Then then) {
        return [self = shared_from_this(), held = wire_, attempt = attempt_, what, then](error_code failed,
                                                                                         auto const&... result) {
            if (self->attempt_ != attempt) return;
            if (failed) return self->fail(std::string(what) + ": " + failed.message());
            then(result...);
        };
    }

    void append_ping(steady::time_point now) {
        last_ping_ = now, ++pings_unanswered_;
        append_frame(out_, ping{static_cast<std::uint64_t>(now.time_since_epoch().count())});
    }

    void reconnect(std::string why) {
        drop_connection(std::move(why));
        failed_in_a_row_ = 0;
        connect();
    }

    void begin_attempt() {
        has_answer_ = false;
        at_ = stage::calling;
        deadline_ = steady::now() + shared_.options.connect_timeout;
        std::lock_guard const hold(shared_.mutex);
        open_for_items_ = true;
    }

    void connect_through(route_table::relay const& relay) {
        begin_attempt();
        relay_ = relay.node;
        awaits_tunnel_ = true;
        connect_to(tcp::resolver::results_type::create(relay.endpoint, "", ""));
    }

    /// Takes the relay's two answers. Returns false once no more is to be read from this wire.
    bool hear_relay(frame const& got) {
        if (auto const* reply = std::get_if<hello_reply>(&got); reply && reply->why == refusal::none) return true;
        if (!std::holds_alternative<tunnel_request>(got)) return fail("the relay refuses this node"), false;
        ++attempt_;  // The handler of the last write may not have run yet.
        awaits_tunnel_ = writing_ = false;
        deadline_ = steady::now() + shared_.options.connect_timeout;
        wire_ = std::make_shared<wire>(std::move(wire_->socket()), shared_.tls, shared_.encrypts());
        shake_hands();
        return false;
    }

    /// Publishes the route of a lane that has just opened. A relayed lane begins to test the direct link.
    void note_route() {
        bool const is_direct = relay_ == raft::nobody, has_tunnels = protocol_ >= first_protocol_with_tunnels;
        if (use_ == lane::urgent) {
            error_code failed;
            tcp::endpoint const endpoint = wire_->socket().remote_endpoint(failed);
            shared_.routes.add(node_, is_direct ? std::optional(endpoint) : std::nullopt);
            if (has_tunnels) append_ping(steady::now());  // The answer has the peer's clock and routes.
        }
        if (is_direct) return;
        // An older peer knows no auxiliary lane. It takes the probe for this lane, and closes the relayed connection.
        probe_ = std::make_shared<caller>(shared_, node_, has_tunnels ? lane::auxiliary : use_);
        probe_->is_probe_ = true;
        probe_->call(address_);
    }

    void connect() {
        if (ended_) return;
        begin_attempt();
        auto const target = env::parse_address(address_);
        PHANTOMDB_ASSERT(target);  // judged when it was given
        error_code not_a_number;
        auto const number = asio::ip::make_address(target->host, not_a_number);
        if (!not_a_number) {
            return connect_to(
                tcp::resolver::results_type::create(tcp::endpoint(number, target->port), target->host, ""));
        }
        resolver_.async_resolve(target->host, std::to_string(target->port),
                                [self = shared_from_this(), attempt = attempt_](error_code failed, auto const& found) {
                                    if (self->attempt_ != attempt) return;
                                    if (failed) return self->fail("its name is not known: " + failed.message());
                                    self->connect_to(self->node_ == raft::nobody ? self->next_of(found) : found);
                                });
    }

    /// A name with several addresses may stand for several nodes, among them this one and others that know nobody yet: each is asked.
    tcp::resolver::results_type next_of(tcp::resolver::results_type const& found) {
        unasked_ = {found.begin(), found.end()};
        asked_.reset();
        if (unasked_.size() < 2) return found;
        for (tcp::endpoint const& endpoint : answered_) unasked_.erase(endpoint);
        if (unasked_.empty()) return found;
        asked_ = *std::next(unasked_.begin(), static_cast<std::ptrdiff_t>(turns_++ % unasked_.size()));
        return tcp::resolver::results_type::create(*asked_, found.begin()->host_name(), "");
    }
    void hear_answer(hello_reply const& reply) {
        std::string const address =
            asked_ ? env::text_of(env::host_and_port{asked_->address().to_string(), asked_->port()}) : address_;
        if (reply.why == refusal::none && shared_.handlers.met) shared_.handlers.met(address, reply);
        if (!asked_ || unasked_.size() == 1) return end();
        answered_.insert(*asked_);
        drop_connection("asked");
        connect();
    }

    void connect_to(tcp::resolver::results_type const& endpoints) {
        if (!shared_.encrypts() && !shared_.options.plaintext_beyond_loopback) {
            for (auto const& found : endpoints) {
                if (!is_loopback(found.endpoint().address())) {
                    return fail("it is on another machine, and there are no certificates");
                }
            }
        }
        wire_ = std::make_shared<wire>(tcp::socket(shared_.loop), shared_.tls, shared_.encrypts());
        asio::async_connect(wire_->socket(), endpoints,
                            guarded("could not connect", [this](auto const&) { shake_hands(); }));
    }

    void shake_hands() {
        error_code ignored;
        wire_->socket().set_option(tcp::no_delay(true), ignored);
        wire_->handshake(asio::ssl::stream_base::client, guarded("TLS failed", [this] { greet(); }));
    }

    void greet() {
        node_id const peer = awaits_tunnel_ ? relay_ : node_;
        if (peer != raft::nobody && !wire_->is(peer, shared_.options.cluster))
            return fail("its certificate is another node's");
        wire_->in.allow(shared_.options.limits);
        out_.clear();
        bool const joins = shared_.options.joins || (shared_.handlers.founds && shared_.handlers.founds());
        append_frame(out_,
                     hello{shared_.options.cluster, shared_.options.node, peer, awaits_tunnel_ ? lane::auxiliary : use_,
                           shared_.process, shared_.options.advertise, shared_.oldest_protocol, protocol_version,
                           shared_.options.clients, shared_.options.data, joins,
                           shared_.handlers.known_data ? shared_.handlers.known_data(peer) : 0});
        if (awaits_tunnel_) append_frame(out_, tunnel_request{node_});
        write();
        read();
    }

    void read() {
        error_code failed;
        {
            std::lock_guard hold(shared_.mutex);  // reading and writing share the state of TLS
            wire_->in.arrived(wire_->read_now(wire_->in.room(), failed));
        }
        auto const read_on = guarded("the connection was lost", [this] { read(); });
        if (failed == asio::error::would_block) return wire_->socket().async_wait(tcp::socket::wait_read, read_on);
        if (failed) return read_on(failed);
        last_sign_ = steady::now();
        try {
            while (auto const got = wire_->in.next()) {
                if (!hear(*got)) return;
            }
        } catch (error const& said) {
            return fail(said.message + ": " + said.detail);
        }
        asio::post(shared_.loop, [read_on] { read_on(error_code()); });
    }

    /// False where the connection is gone for it.
    bool hear(frame const& got) {
        if (awaits_tunnel_) return hear_relay(got);
        if (auto const* reply = std::get_if<hello_reply>(&got); reply && at_ == stage::calling) {
            has_answer_ = !is_probe_ || reply->why == refusal::none;
            if (is_probe_ && has_answer_) return end(), false;
            if (asked_ && reply->why == refusal::same_node) return hear_answer(*reply), false;
            if (reply->why != refusal::none || reply->protocol < shared_.oldest_protocol ||
                reply->protocol > protocol_version) {
                shared_.tell(transport_event::kind::refused, node_,
                             std::string(name_of(reply->why)) + ": " + reply->message);
                if (shared_.handlers.refused) shared_.handlers.refused(node_, reply->why);
                fail("it refuses this node: " + std::string(name_of(reply->why)));
                return false;
            }
            if (node_ == raft::nobody) {  // that was the question
                hear_answer(*reply);
                return false;
            }
            at_ = stage::open;
            protocol_ = reply->protocol;
            failed_in_a_row_ = 0;
            last_ping_ = steady::now(), pings_unanswered_ = 0;
            {
                std::lock_guard hold(shared_.mutex);
                ++numbers_.connections;
                numbers_.connected = true;
            }
            note_route();
            shared_.tell(transport_event::kind::connected, node_,
                         name_of_lane(use_) +
                             (relay_ != raft::nobody ? ", through node " + std::to_string(number_of(relay_)) : ""));
            if (use_ == lane::urgent) shared_.on_agreed(node_, protocol_);
            send_more();
            return true;
        }
        if (auto const* answer = std::get_if<pong>(&got); answer && at_ == stage::open) {
            pings_unanswered_ = 0;
            steady::time_point const sent{steady::duration(static_cast<steady::rep>(answer->number))};
            auto const trip = std::chrono::duration_cast<std::chrono::microseconds>(steady::now() - sent);
            std::lock_guard hold(shared_.mutex);
            numbers_.round_trip = trip;
            return true;
        }
        if (auto const* status = std::get_if<link_status>(&got); status && at_ == stage::open && use_ == lane::urgent) {
            shared_.routes.update(node_, *status);
            if (auto const& clock = shared_.options.clock)
                clock->add_sample(number_of(node_), std::chrono::microseconds(status->clock_us), numbers_.round_trip);
            return true;
        }
        fail("it sent an unexpected message");
        return false;
    }

    /// With the lock held, while the lane is idle.
    void write_queue_now() {
        std::string bytes;
        try {
            for (auto const& [each, room] : queue_) {
                if (is_understood(each)) append_item(bytes, each);
            }
        } catch (error const&) {  // too large: `send_more` tells so
            return;
        }
        numbers_.frames += queue_.size();
        numbers_.bytes += bytes.size();
        queue_.clear();
        queued_bytes_ = 0;
        wire_->put(bytes);
        wire_->write_now();
    }
    /// The peer may have restarted with an older release since the item was queued.
    bool is_understood(item const& what) const {
        return protocol_ >= first_protocol_with_groups ||
               !(std::holds_alternative<group_raft_message>(what) || std::holds_alternative<group_image_piece>(what) ||
                 std::holds_alternative<group_image_reply>(what));
    }
    void append_item(std::string& out, item const& what) const {
        std::visit([&](auto const& value) { append_frame(out, value, shared_.options.limits); }, what);
    }

    // A message with a long entry goes out in parts, each written before the next one is made: the other lanes share this thread, and
    // a heartbeat that waits for 100 MB to be copied and summed costs the leadership.

    static raft::message* message_in(item& what) {
        auto* const wrapped = std::get_if<group_raft_message>(&what);
        return wrapped != nullptr ? &wrapped->body : std::get_if<raft::message>(&what);
    }
    bool is_long(item& what) const {
        raft::message const* const m = message_in(what);
        return m != nullptr && protocol_ >= 2 && is_understood(what) &&
               std::any_of(m->entries.begin(), m->entries.end(),
                           [](auto const& e) { return e.data.size() > part_bytes; });
    }
    void begin_long(item what) {
        std::uint64_t const bytes = raft::size_of(message_in(what)->entries),
                            limit = shared_.options.limits.message_bytes;
        if (bytes > limit) throw_too_large(bytes, limit);
        long_ = std::move(what);
        long_entry_ = 0, long_offset_ = 0;
    }
    /// The next part or, behind the last one, the message itself.
    void append_part() {
        std::vector<raft::entry>& entries = message_in(*long_)->entries;
        for (; long_entry_ < entries.size(); ++long_entry_, long_offset_ = 0) {
            raft::payload& data = entries[long_entry_].data;
            if (data.size() <= part_bytes) continue;
            if (long_offset_ < data.size()) {
                std::string_view const part = data.view().substr(long_offset_, part_bytes);
                long_offset_ += part.size();
                return append_frame(out_, entry_part{long_entry_, data.size(), std::string(part)});
            }
            data = {};
        }
        append_item(out_, *long_);
        long_.reset();
    }

    void write() {
        writing_ = true;
        wire_->put(out_);
        write_rest();
    }
    void write_rest() {
        wire_->write_some(guarded("the connection was lost", [this] {
            // The other side has read something: what is large may take longer than a ping.
            if (wire_->has_unsent() || long_) last_sign_ = steady::now();
            if (wire_->has_unsent()) return write_rest();
            writing_ = false;
            send_more();
        }));
    }

    void tell_unreachable() {
        if (!ended_ && !is_probe_ && use_ != lane::calls && shared_.handlers.unreachable)
            shared_.handlers.unreachable(node_);
    }

    void drop_connection(std::string why, bool tell_attempts = false) {
        ++attempt_;
        if (at_ == stage::open && use_ == lane::urgent) shared_.routes.remove(node_);
        if (probe_) std::exchange(probe_, nullptr)->end();
        relay_ = raft::nobody;
        awaits_tunnel_ = false;
        bool worth_telling = tell_attempts && failed_in_a_row_ == 0 && !is_probe_;
        {
            std::lock_guard hold(shared_.mutex);
            if (std::exchange(numbers_.connected, false)) worth_telling = true;
            open_for_items_ = is_idle_ = false;
            numbers_.dropped += queue_.size();
            queue_.clear();
            queued_bytes_ = 0;
            overflow_told_ = false;
            numbers_.last_failure = why;
        }
        if (wire_) wire_->close();
        wire_.reset();
        writing_ = false;
        out_.clear();
        long_.reset();
        at_ = stage::pausing;
        if (!worth_telling) return;
        if (node_ == raft::nobody) why = address_ + ": " + why;
        shared_.tell(transport_event::kind::lost, node_, std::move(why));
    }

    void fail(std::string why) {
        bool const may_use_relay = at_ == stage::calling && !has_answer_ && !is_probe_ && relay_ == raft::nobody;
        drop_connection(std::move(why), true);
        {
            std::lock_guard hold(shared_.mutex);
            ++numbers_.failures;
        }
        tell_unreachable();
        if (ended_) return;
        if (auto const relay = may_use_relay ? shared_.routes.find_relay(node_, shared_.random()) : std::nullopt)
            return connect_through(*relay);
        auto pause = shared_.options.first_pause * (1 << std::min(failed_in_a_row_++, 10));
        pause = std::min<std::chrono::milliseconds>(pause, shared_.options.longest_pause);
        // Between half of it and all of it.
        std::uniform_int_distribution<std::chrono::milliseconds::rep> some(pause.count() / 2, pause.count());
        pause_timer_.expires_after(std::chrono::milliseconds(some(shared_.random)));
        pause_timer_.async_wait([self = shared_from_this(), attempt = attempt_](error_code cancelled) {
            if (!cancelled && self->attempt_ == attempt) self->connect();
        });
    }

    static constexpr std::size_t short_bytes = 16u << 10, batch_bytes = 256u << 10, part_bytes = batch_bytes;

    shared_part& shared_;
    node_id node_;
    lane use_;
    std::string address_;
    // Where `address_` is a name for several, and the node is not known:
    std::optional<tcp::endpoint> asked_;
    std::set<tcp::endpoint> unasked_, answered_;
    std::size_t turns_ = 0;
    asio::steady_timer pause_timer_;
    tcp::resolver resolver_;
    std::shared_ptr<wire> wire_;
    std::string out_;
    std::optional<item> long_;      // on its way in parts
    std::uint32_t long_entry_ = 0;  // what goes out next of it
    std::size_t long_offset_ = 0;
    std::uint32_t protocol_ = 0;
    std::uint64_t attempt_ = 0;
    stage at_ = stage::pausing;
    bool writing_ = false, ended_ = false;
    bool has_answer_ = false;        // The peer has answered this attempt's greeting, so the link works.
    node_id relay_ = raft::nobody;   // The connection runs through this node.
    bool awaits_tunnel_ = false;     // The relay itself is still at the other end.
    std::shared_ptr<caller> probe_;  // While the lane is relayed, this caller tests the direct link.
    bool is_probe_ = false;
    int failed_in_a_row_ = 0, pings_unanswered_ = 0;
    steady::time_point deadline_{}, last_sign_{}, last_ping_{};
    // Under the lock:
    std::deque<std::pair<item, std::size_t>> queue_;
    std::size_t queued_bytes_ = 0;
    bool open_for_items_ = false, wake_is_due_ = false, overflow_told_ = false;
    // Open, and all is written: whoever has the lock may write to `wire_`. Otherwise only the transport's thread does.
    bool is_idle_ = false;
    lane_statistics numbers_;
};

}  // namespace links

}  // namespace phantomdb::cluster
