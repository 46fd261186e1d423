/// @file Defines `image_exchange`, which sends and receives the Raft snapshots of one replica. Private to the library.
#pragma once

#include <phantomdb/cluster/frame.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/storage/sealed_file.hpp>

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace phantomdb::cluster {

/// Images on their way out and in: files, and pieces of them. Runs on threads of its own, so that neither the transport nor the core
/// waits for a disk that reads or writes gigabytes.
class image_exchange {
public:
    struct sending {
        node_id to = raft::nobody;
        raft::term_number term = 0;
        raft::image_ref image;  ///< `data`: the file
    };
    struct callbacks {
        std::function<bool(image_piece)> send_piece;
        std::function<bool(image_piece_reply)> send_reply;
        std::function<void(node_id to, bool arrived)> sent;
        std::function<void(raft::message)> arrived;  ///< an image message whose `data` is a verified file
        std::function<void(std::string const&)> trouble;
    };

    image_exchange(std::string folder, node_id self, callbacks back);
    ~image_exchange();
    void stop();

    void send(sending what);
    void take(image_piece piece);
    void take(image_piece_reply reply);
    /// What came of an image that `arrived` was told of; until then no other one is received.
    void settled(raft::entry_id id, node_id from, bool installed);
    bool is_sending() const;

private:
    static constexpr std::size_t piece_bytes = std::size_t{1} << 20, window_bytes = std::size_t{8} << 20;

    struct incoming {
        raft::entry_id id;
        node_id from = raft::nobody;
        std::uint64_t bytes = 0;
        std::uint32_t checksum = 0;
        std::optional<storage::sealed_file_writer<env::native::file_type>> file;
    };

    void run_sending();
    void run_receiving();
    bool send_one(sending const& what);
    void receive(image_piece& piece);
    image_piece_reply reply_to(image_piece const& piece) const;
    std::string path_of(raft::entry_id id) const;

    std::string folder_;
    node_id self_;
    callbacks back_;
    env::native environment_;
    mutable std::mutex mutex_;
    std::condition_variable wake_;
    bool stopping_ = false, busy_ = false, held_ = false;
    std::deque<sending> outgoing_;
    std::optional<image_piece_reply> answer_;  // of the peer that is being sent to
    std::deque<image_piece> pieces_;
    incoming incoming_;  // of the receiving thread
    std::thread sender_, receiver_;
};

}  // namespace phantomdb::cluster
