#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/instance/system/notification_limits.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/notifications.hpp>

#include <algorithm>

namespace phantomdb::sql {

notification_hub& session_notifications::hub() const { return *session_.shared.notifications; }

// ---- within a transaction ----

void session_notifications::listen(std::string_view channel) {
    if (session_.routing().follows)
        throw session_.refuse_writing("cannot execute LISTEN on a node that is not the leader");
    requests_.push_back({verb::listen, std::string(channel), {}});
}

void session_notifications::unlisten(std::string_view channel) {
    if (channels_.empty() && requests_.empty()) return;  // pools say UNLISTEN * whenever they get a connection back
    requests_.push_back({verb::unlisten, std::string(channel), {}});
}

void session_notifications::notify(std::string_view channel, std::string_view payload) {
    if (session_.routing().follows)
        throw session_.refuse_writing("cannot execute NOTIFY on a node that is not the leader");
    check_notification(channel, payload);
    if (!requests_.empty()) {  // a trigger may say the same for each of many rows
        request const& last = requests_.back();
        if (last.what == verb::notify && last.channel == channel && last.payload == payload) return;
    }
    requests_.push_back({verb::notify, std::string(channel), std::string(payload)});
}

// ---- at its end ----

void session_notifications::before_commit() {
    if (requests_.empty()) return;
    if (session_.shared.replica) return write_notices();
    std::lock_guard const hold(hub().mutex_);
    ticket_ = *hub().open_tickets_.insert(++hub().last_ticket_).first;
}

void session_notifications::write_notices() {
    std::set<std::pair<std::string_view, std::string_view>> sent;
    for (request const& one : requests_) {
        if (one.what != verb::notify || !sent.emplace(one.channel, one.payload).second) continue;
        std::string key = mvcc::notice_prefix(mvcc::notice_kind::notification);
        schema::append_id(key, session_.database);
        schema::append_id(key, static_cast<std::uint32_t>(session_.number()));
        schema::append_id(key, static_cast<std::uint32_t>(sent.size()));  // a batch is in the order of its keys
        session_.transaction()->set_read_only(false);
        session_.transaction()->erase(key + one.channel + '\0' + one.payload);
    }
    // A transaction hears its own notifications, and these arrive before its commit returns.
    std::lock_guard const hold(hub().mutex_);
    for (request const& one : requests_) {
        if (one.what != verb::listen || std::ranges::count(channels_, one.channel) > 0) continue;
        early_channels_.push_back(one.channel);
        subscribe(one.channel);
    }
}

void notification_hub::deliver(std::span<storage::logged_batch const> batches) {
    std::lock_guard const hold(mutex_);
    if (listeners_.empty()) return;
    std::string const prefix = mvcc::notice_prefix(mvcc::notice_kind::notification);
    auto const hand_out = [&](std::string_view key) {
        constexpr std::size_t numbers_bytes = 3 * schema::id_bytes;
        if (!key.starts_with(prefix) || key.size() <= prefix.size() + numbers_bytes) return;
        key.remove_prefix(prefix.size());
        std::string_view const text = key.substr(numbers_bytes), channel = text.substr(0, text.find('\0'));
        auto const entry = listeners_.find({storage::object_of(key), std::string(channel)});
        if (entry == listeners_.end()) return;
        auto const message = std::make_shared<notification const>(
            notification{static_cast<std::int32_t>(storage::object_of(key.substr(schema::id_bytes))),
                         std::string(channel), std::string(text.substr(channel.size() + 1))});
        for (session_notifications* const listener : entry->second) listener->receive(message, last_ticket_);
    };
    auto const pass_over = [](std::string_view, std::string_view) {};
    for (storage::logged_batch const& batch : batches) {
        if (batch.bytes.find(prefix) == std::string_view::npos) continue;
        ++last_ticket_;
        storage::write_batch::from_bytes(std::string(batch.bytes)).for_each(pass_over, hand_out, pass_over);
    }
}

void notification_hub::end_listeners() {
    std::lock_guard const hold(mutex_);
    for (auto const& [channel, listeners] : listeners_) {
        for (session_notifications* const one : listeners) one->session_.interrupt(mvcc::interrupt_reason::shutdown);
    }
}

void session_notifications::after_commit() {
    if (requests_.empty()) return;
    early_channels_.clear();
    struct returning_ticket {
        session_notifications& of;
        ~returning_ticket() { of.rollback(); }
    } const at_the_end{*this};
    env::memory_gauge::exemption const committed;
    std::unique_lock hold(hub().mutex_);
    hub().ticket_returned_.wait(hold, [&] { return ticket_ == 0 || *hub().open_tickets_.begin() == ticket_; });
    for (request const& one : requests_) {
        if (one.what == verb::listen) subscribe(one.channel);
        if (one.what == verb::unlisten) unsubscribe(one.channel);
    }
    if (ticket_ != 0) publish();
}

void session_notifications::rollback() noexcept {
    requests_ = std::vector<request>();
    if (ticket_ == 0 && early_channels_.empty()) return;
    env::memory_gauge::exemption const unbounded;
    std::lock_guard const hold(hub().mutex_);
    for (std::string const& channel : std::exchange(early_channels_, {})) unsubscribe(channel);
    hub().open_tickets_.erase(std::exchange(ticket_, 0));
    hub().ticket_returned_.notify_all();
}

void session_notifications::end_session() noexcept {
    if (channels_.empty()) return;
    env::memory_gauge::exemption const unbounded;
    std::lock_guard const hold(hub().mutex_);
    unsubscribe({});
}

void session_notifications::subscribe(std::string const& channel) {
    if (hub().listeners_[{session_.database, channel}].insert(this).second) channels_.push_back(channel);
}

void session_notifications::unsubscribe(std::string const& channel) {
    auto const is_meant = [&](std::string const& name) { return channel.empty() || name == channel; };
    for (std::string const& name : channels_) {
        if (!is_meant(name)) continue;
        auto const entry = hub().listeners_.find({session_.database, name});
        entry->second.erase(this);
        if (entry->second.empty()) hub().listeners_.erase(entry);
    }
    std::erase_if(channels_, is_meant);
    std::erase_if(inbox_, [&](auto const& message) { return is_meant(message->channel); });
    if (inbox_.empty()) inbox_bytes_ = 0;
}

void session_notifications::publish() {
    std::set<std::pair<std::string_view, std::string_view>> sent;
    for (request const& one : requests_) {
        if (one.what != verb::notify) continue;
        auto const entry = hub().listeners_.find({session_.database, one.channel});
        if (entry == hub().listeners_.end() || !sent.emplace(one.channel, one.payload).second) continue;
        auto const message =
            std::make_shared<notification const>(notification{session_.number(), one.channel, one.payload});
        for (session_notifications* const listener : entry->second) listener->receive(message, ticket_);
    }
}

// ---- the inbox ----

void session_notifications::receive(std::shared_ptr<notification const> const& message, std::uint64_t ticket) {
    constexpr std::size_t overhead_bytes = 128;
    if (has_overflowed_) return;
    // A listener has no chance to read between the notifications of one transaction.
    if (std::exchange(received_ticket_, ticket) != ticket && inbox_bytes_ > inbox_bytes_max) {
        has_overflowed_ = true;
        inbox_ = notification_list();
        inbox_bytes_ = 0;
        return session_.interrupt(mvcc::interrupt_reason::shutdown);
    }
    inbox_.push_back(message);
    inbox_bytes_ += overhead_bytes + message->channel.size() + message->payload.size();
    if (inbox_.size() == 1 && wake_) wake_();
}

notification_list session_notifications::take() {
    if (channels_.empty()) return {};
    std::lock_guard const hold(hub().mutex_);
    inbox_bytes_ = 0;
    return std::exchange(inbox_, {});
}

void session_notifications::on_arrival(std::function<void()> wake) {
    std::lock_guard const hold(hub().mutex_);
    wake_ = std::move(wake);
}

double session_notifications::queue_usage() const {
    std::size_t most_bytes = 0;
    std::lock_guard const hold(hub().mutex_);
    for (auto const& [channel, listeners] : hub().listeners_) {
        for (auto const* listener : listeners) most_bytes = std::max(most_bytes, listener->inbox_bytes_);
    }
    return std::min(1.0, static_cast<double>(most_bytes) / inbox_bytes_max);
}

}  // namespace phantomdb::sql
