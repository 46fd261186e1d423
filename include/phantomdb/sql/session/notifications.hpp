/// @file Defines LISTEN and NOTIFY: `session_notifications`, and the `notification_hub` between sessions. Private to the library.
///
/// 1. LISTEN, UNLISTEN and NOTIFY only add a request to the transaction's list; a rollback shortens the list.
/// 2. Before it commits, while it holds its locks, a transaction with requests takes a ticket.
/// 3. After the commit it carries them out, in the order of the tickets. So a transaction that waited for another, or saw its rows,
///    is heard after it.
/// 4. A notification goes to the inbox of each listener, whose thread is woken. A listener that has left `inbox_bytes_max` unread is
///    terminated: senders never wait or fail for it.
///
/// In a cluster the log takes the place of 2 and 3: notifications are notices in the commit (mvcc/notice_keys.hpp), and each node hands
/// them to its own listeners as it applies them.
#pragma once

#include <phantomdb/sql/notification.hpp>
#include <phantomdb/storage/any_log.hpp>

#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

class session_core;
class session_notifications;

/// One for an instance.
class notification_hub {
public:
    /// Hands out the notifications in batches that a node of a cluster has just applied.
    void deliver(std::span<storage::logged_batch const> batches);
    /// Terminates the sessions that listen: this node has skipped a part of the log.
    void end_listeners();

private:
    friend class session_notifications;

    std::mutex mutex_;  // guards all members, and the inboxes of all sessions
    std::map<std::pair<std::uint32_t, std::string>, std::set<session_notifications*>>
        listeners_;  // by database and channel
    std::set<std::uint64_t> open_tickets_;
    std::uint64_t last_ticket_ = 0;
    std::condition_variable ticket_returned_;
};

/// Used by the session's thread.
class session_notifications {
public:
    static constexpr std::size_t inbox_bytes_max = std::size_t{64} << 20;

    explicit session_notifications(session_core& session) : session_(session) {}
    session_notifications(session_notifications const&) = delete;
    session_notifications& operator=(session_notifications const&) = delete;

    /// `listen` and `notify` are refused as writes are on a node that does not lead.
    void listen(std::string_view channel);
    void unlisten(std::string_view channel);                          ///< empty: all
    void notify(std::string_view channel, std::string_view payload);  ///< 22023

    /// A place to roll back to.
    std::size_t mark() const { return requests_.size(); }
    void rollback_to(std::size_t place) { requests_.resize(std::min(place, requests_.size())); }
    /// The transaction must not wait for a lock after this.
    void before_commit();
    void after_commit();
    void rollback() noexcept;
    void end_session() noexcept;

    /// As of the last commit, oldest first.
    std::vector<std::string> const& channels() const { return channels_; }
    /// Empties the inbox.
    notification_list take();
    /// `wake` is called by the sender's thread, under the hub's lock, when the inbox stops being empty.
    void on_arrival(std::function<void()> wake);
    /// How full the fullest inbox of any session is, from 0 to 1.
    double queue_usage() const;

private:
    friend class notification_hub;
    enum class verb : std::uint8_t { listen, unlisten, notify };
    struct request {
        verb what = verb::notify;
        std::string channel, payload;
    };

    notification_hub& hub() const;
    void write_notices();
    // These need the hub's lock.
    void subscribe(std::string const& channel);
    void unsubscribe(std::string const& channel);
    void publish();
    void receive(std::shared_ptr<notification const> const& message, std::uint64_t ticket);

    session_core& session_;
    std::vector<request> requests_;
    std::vector<std::string> channels_;
    std::vector<std::string> early_channels_;  // subscribed to before a commit that may still fail
    std::uint64_t ticket_ = 0;
    // Guarded by the hub's lock.
    notification_list inbox_;
    std::size_t inbox_bytes_ = 0;
    std::uint64_t received_ticket_ = 0;
    bool has_overflowed_ = false;
    std::function<void()> wake_;
};

}  // namespace phantomdb::sql
