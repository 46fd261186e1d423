/// @file Defines `replication_wire`, which carries a replication stream in the COPY messages of a connection.
#pragma once

#include <phantomdb/server/transport.hpp>
#include <phantomdb/sql/replication/wal_sender.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::server {

/// It lives for one Query message, on the connection's thread.
class replication_wire final : public sql::replication_link {
public:
    explicit replication_wire(message_channel& channel) : channel_(channel) {}

    void open() override {
        reply_buffer& replies = channel_.replies();
        std::size_t const start = replies.begin('W');  // CopyBothResponse has the text format and no columns.
        replies.byte(0);
        replies.int16(0);
        replies.end(start);
    }

    void send(std::string_view message) override {
        channel_.replies().copy_data(message);
        channel_.flush_if_full();
    }

    void flush() override { channel_.flush(); }

    std::optional<std::string> receive() override {
        if (is_done_ || !channel_.wait(std::chrono::milliseconds(0))) return std::nullopt;
        auto const message = channel_.next();
        has_left_ = !message || message->type == frontend::terminate;
        if (has_left_) throw error(errc::connection_failure, "the client has left the replication stream");
        if (message->type == frontend::copy_data) return std::string(message->body);
        if (message->type != frontend::copy_done) throw error(errc::protocol_violation, "invalid standby message type");
        is_done_ = true;
        return std::nullopt;
    }

    bool is_done() const override { return is_done_; }
    void close() override { channel_.replies().copy_done(); }

    bool has_left() const { return has_left_; }

private:
    message_channel& channel_;
    bool is_done_ = false, has_left_ = false;
};

}  // namespace phantomdb::server
