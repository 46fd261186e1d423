// A connection that a peer has opened. Part of transport.ipp. Everything runs on the transport's thread.
#pragma once

#include <phantomdb/cluster/links.ipp>

#include <array>
#include <map>

namespace phantomdb::cluster {

namespace links {

/// A connection somebody has opened.
class callee : public std::enable_shared_from_this<callee> {
public:
    /// Judges who calls; anything but `refusal::none` ends the call.
    using judge = std::function<hello_reply(callee&, hello const&)>;

    callee(shared_part& shared, tcp::socket socket, judge judge_hello)
        : shared_(shared),
          judge_(std::move(judge_hello)),
          wire_(std::move(socket), shared.tls, shared.encrypts()),
          last_sign_(steady::now()) {}

    void begin() {
        error_code ignored;
        wire_.socket().set_option(tcp::no_delay(true), ignored);
        auto const remote = wire_.socket().remote_endpoint(ignored);
        if (!ignored) address_ = text_of(remote);
        wire_.handshake(asio::ssl::stream_base::server, [self = shared_from_this()](error_code failed) {
            if (failed) return self->end("TLS failed: " + failed.message());
            self->last_sign_ = steady::now();
            self->read();
        });
    }

    hello const& who() const { return who_; }
    bool greeted() const { return greeted_; }
    bool ended() const { return ended_; }
    bool has_certificate_of(node_id node) { return wire_.is(node, shared_.options.cluster); }

    void look_after(steady::time_point now) {
        auto const patience = greeted_ ? shared_.options.silence_limit : shared_.options.connect_timeout;
        if (now - last_sign_ > patience) end("it was silent for too long");
    }
    void end(std::string const& why) {
        if (ended_) return;
        ended_ = true;
        wire_.close();
        if (refused_) return;  // told already
        if (greeted_) return shared_.tell(transport_event::kind::closed, who_.from, why);
        count_refused(who_.from, why);
    }

private:
    void count_refused(node_id node, std::string const& why) {
        {
            std::lock_guard hold(shared_.mutex);
            ++shared_.totals.refused_callers;
        }
        shared_.tell(transport_event::kind::refused_caller, node, why + ", from " + address_);
    }

    void read() {
        wire_.read_some(wire_.in.room(), [self = shared_from_this()](error_code failed, std::size_t bytes) {
            if (self->ended_) return;
            if (failed) return self->end("the connection was lost: " + failed.message());
            self->take(bytes);
        });
    }
    void take(std::size_t bytes) {
        wire_.in.arrived(bytes);
        last_sign_ = steady::now();
        std::uint64_t frames = 0;
        try {
            while (auto got = wire_.in.next()) {
                ++frames;
                std::visit([this](auto& value) { hear(value); }, *got);
                if (ended_) return;
                if (refused_ || tunnel_target_) return write();  // and nothing more is read
            }
        } catch (error const& said) {
            return end(said.message + ": " + said.detail);
        }
        {
            std::lock_guard hold(shared_.mutex);
            shared_.totals.received_frames += frames;
            shared_.totals.received_bytes += bytes;
        }
        last_sign_ = steady::now();  // a handler that took its time is not the peer's silence
        write();
        read();
    }

    void hear(hello const& said) {
        raft::wire::require(!greeted_, "It greets twice.");
        who_ = said;
        hello_reply const reply = judge_(*this, said);
        append_frame(out_, reply);
        if (reply.why != refusal::none) {
            refused_ = true;
            return count_refused(said.from, std::string(name_of(reply.why)) + ": " + reply.message);
        }
        greeted_ = true;
        wire_.in.allow(shared_.options.limits);
        shared_.tell(transport_event::kind::accepted, said.from, name_of_lane(said.use));
    }
    void hear(hello_reply const&) { raft::wire::require(false, "It sent a response that matches no request."); }
    void hear(pong const&) { raft::wire::require(false, "It sent a response that matches no request."); }
    void hear(ping const& asked) {
        raft::wire::require(greeted_, "It did not send a handshake.");
        raft::wire::require(out_.size() < 4096, "It sends requests but does not read the responses.");
        append_frame(out_, pong{asked.number});
        if (who_.use == lane::urgent && who_.newest_protocol >= first_protocol_with_tunnels)
            append_frame(out_, shared_.routes.own_status());
    }
    void hear(link_status const&) { raft::wire::require(false, "It sent a response that matches no request."); }
    void hear(tunnel_request const& request) {
        raft::wire::require(greeted_ && who_.use == lane::auxiliary, "It requests a tunnel on the wrong connection.");
        tunnel_target_ = shared_.routes.endpoint_of(request.to);
        if (!tunnel_target_) return end("this node cannot relay to node " + std::to_string(number_of(request.to)));
        append_frame(out_, request);
    }
    /// The confirmation has been written, and no read is pending.
    void become_tunnel() {
        ended_ = true;
        shared_.tunnels.push_back(std::make_shared<tunnel>(std::move(wire_.socket())));
        shared_.tunnels.back()->connect(*tunnel_target_);
    }
    void hear(raft::message& m) {
        check_names(is_forwarded(m) ? who_.from : m.from, m.to);
        add_parts(m);
        if (shared_.handlers.message) shared_.handlers.message(std::move(m));
    }
    void hear(group_raft_message& wrapped) {
        check_names(wrapped, is_forwarded(wrapped.body) ? who_.from : wrapped.body.from);
        add_parts(wrapped.body);
        if (shared_.handlers.group_message) shared_.handlers.group_message(std::move(wrapped));
    }
    void hear(group_image_piece& wrapped) {
        check_names(wrapped, wrapped.body.from);
        if (shared_.handlers.group_piece) shared_.handlers.group_piece(std::move(wrapped));
    }
    void hear(group_image_reply& wrapped) {
        check_names(wrapped, wrapped.body.from);
        if (shared_.handlers.group_piece_reply) shared_.handlers.group_piece_reply(std::move(wrapped));
    }
    /// A follower passes on what another node has asked it; everything else is its own.
    static bool is_forwarded(raft::message const& m) {
        return m.kind == raft::message_kind::propose || m.kind == raft::message_kind::read_index ||
               m.kind == raft::message_kind::transfer_leader;
    }
    void add_parts(raft::message& m) {
        for (auto& [place, entry] : std::exchange(parts_, {})) {
            raft::wire::require(
                place < m.entries.size() && m.entries[place].data.empty() && entry.bytes.size() == entry.total,
                "It lacks an entry that came in parts, or some of them.");
            m.entries[place].data = raft::payload(std::move(entry.bytes));
        }
        parts_bytes_ = 0;
    }
    void hear(entry_part const& part) {
        raft::wire::require(greeted_, "It did not send a handshake.");
        auto& [total, bytes] = parts_[part.entry];
        if (total == 0) {
            // One that is short has no need to come in parts, and must not take memory for being one of millions.
            parts_bytes_ += std::max<std::uint64_t>(part.total, 4096);
            raft::wire::require(part.total <= most_bytes() && parts_bytes_ <= most_bytes(), "Its entry is too long.");
            // At once: to move 100 MB as they grow would hold up everybody. What is not written to takes no memory yet.
            bytes.reserve(part.total);
            total = part.total;
        }
        raft::wire::require(part.total == total && part.bytes.size() <= total - bytes.size(),
                            "Its entry is longer than it was said to be.");
        bytes += part.bytes;
    }
    void hear(image_piece& piece) {
        check_names(piece.from, piece.to);
        if (shared_.handlers.piece) shared_.handlers.piece(std::move(piece));
    }
    void hear(image_piece_reply& reply) {
        check_names(reply.from, reply.to);
        if (shared_.handlers.piece_reply) shared_.handlers.piece_reply(std::move(reply));
    }
    void hear(node_message& message) {
        check_names(message.from, message.to);
        if (shared_.handlers.other) shared_.handlers.other(std::move(message));
    }
    std::uint64_t most_bytes() const { return shared_.options.limits.message_bytes; }
    void check_names(node_id from, node_id to) const {
        raft::wire::require(greeted_, "It did not send a handshake.");
        raft::wire::require(from == who_.from, "It is sent in another node's name.");
        raft::wire::require(to == shared_.options.node, "It is for another node.");
    }
    template <class Body>
    void check_names(group_frame<Body> const& wrapped, node_id sender) const {
        check_names(wrapped.from, wrapped.to);
        raft::wire::require(number_of(sender) == number_of(who_.from), "It is sent in another node's name.");
    }

    void write() {
        if (writing_ || out_.empty() || ended_) return;
        writing_ = true;
        wire_.put(out_);
        write_rest();
    }
    void write_rest() {
        wire_.write_some([self = shared_from_this()](error_code failed) {
            if (self->ended_) return;
            if (failed) return self->end("the connection was lost: " + failed.message());
            if (self->wire_.has_unsent()) return self->write_rest();
            self->writing_ = false;
            if (self->refused_) return self->hang_up();
            if (self->tunnel_target_ && self->out_.empty()) return self->become_tunnel();
            self->write();
        });
    }
    /// The refusal is on its way; what the caller has still sent must not make the system throw it away.
    void hang_up() {
        error_code ignored;
        wire_.socket().shutdown(tcp::socket::shutdown_send, ignored);
        drain();
    }
    void drain() {
        wire_.socket().async_read_some(asio::buffer(drained_),
                                       [self = shared_from_this()](error_code failed, std::size_t) {
                                           if (self->ended_) return;
                                           if (!failed) return self->drain();
                                           self->end("refused");
                                       });
    }

    shared_part& shared_;
    judge judge_;
    wire wire_;
    std::string address_ = "an unknown address";
    std::string out_;
    std::array<char, 4096> drained_{};
    struct arriving {
        std::uint64_t total = 0;
        std::string bytes;
    };
    std::map<std::uint32_t, arriving> parts_;  // of entries of the next message, by their place in it
    std::uint64_t parts_bytes_ = 0;
    hello who_;
    std::optional<tcp::endpoint> tunnel_target_;
    bool greeted_ = false, refused_ = false, writing_ = false, ended_ = false;
    steady::time_point last_sign_;
};

}  // namespace links

}  // namespace phantomdb::cluster
