/// @file Defines `image_courier`: makes, sends and takes the images of one process of a simulated node, as `cluster/image_exchange.ipp`
/// does for real ones. Private to the library and its tests.
#pragma once

#include <phantomdb/cluster/image_place.hpp>
#include <phantomdb/storage/image.hpp>
#include <phantomdb/testing/simulation/group_log.hpp>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace phantomdb::testing {

/// Borrows all that it is given. Errors of the disk are thrown, but for a full one.
class image_courier {
public:
    image_courier(node_surroundings& around, sim::environment& world, std::string const& directory, simulated_log& log,
                  simulated_member& member)
        : around_(around), world_(world), place_(world, directory), log_(log), member_(member) {}

    // ---- on the leader ----

    /// `content(index)` gives a snapshot that stands for `index` or more, and may raise that; nothing, to be asked again.
    template <class Content>
    void make_if_needed(Content&& content) {
        if (making_) return making_->due <= around_.now ? make(content) : void();
        auto const& core = member_.core();
        if (core.role() != raft::role::leader || !outgoing_.empty()) return;
        bool needed = false;
        for (raft::peer const& p : core.peers())
            needed = needed || (p.node != id() && p.state.recently_active && p.state.next < log_.first_index());
        if (!needed) return;
        if (auto const made = log_.image(); made != nullptr && made->members.everyone() == core.members().everyone())
            return;
        making_ = {member_.applied(), around_.now + around_.random.below(40)};
    }
    void queue(raft::message m) { outgoing_.emplace_back(around_.now + around_.random.below(20), std::move(m)); }
    /// Sends what is due, and gives up images of which nothing is heard.
    void step() {
        for (; !outgoing_.empty() && outgoing_.front().first <= around_.now; outgoing_.pop_front()) {
            raft::message m = std::move(outgoing_.front().second);
            raft::node_id const to = m.to;
            auto const file = world_.open(std::string(m.image->data.view()), env::open_mode::read);
            std::string bytes(file.size(), '\0');
            bytes.resize(file.read_at(0, bytes));
            around_.network.send(around_.now, id(), to,
                                 {std::move(m), std::make_shared<std::string const>(std::move(bytes))});
            awaited_.emplace_back(around_.now + 1000, to);
        }
        for (; !awaited_.empty() && awaited_.front().first <= around_.now; awaited_.pop_front())
            member_.core().report_image(awaited_.front().second, false);
    }
    void hear_outcome(raft::node_id from, bool installed) {
        std::erase_if(awaited_, [&](auto const& each) { return each.second == from; });
        member_.core().report_image(from, installed);
    }

    // ---- on the node that is behind ----

    void take(raft::node_id from, packet p) {
        if (sender_ != raft::nobody) return;
        raft::message& m = p.message;
        try {
            auto file = world_.open(place_.path("incoming"), env::open_mode::create);
            file.write_at(0, *p.file);
            file.sync();
        } catch (error const& e) {
            if (e.code != errc::disk_full) throw;
            return answer(from, false);
        }
        if (storage::verify_image(world_, place_.path("incoming")).lsn > m.image->id.index) return answer(from, false);
        world_.rename(place_.path("incoming"), place_.path("pending"));
        world_.sync_directory(env::parent(place_.path("pending")));
        around_.say(id(), "has got an image to ", m.image->id.index, " of node ", from);
        auto const image = std::make_shared<raft::image const>(
            raft::image{m.image->id, m.image->members, raft::payload(place_.path("pending"))});
        m.image = image;
        member_.step(std::move(m));
        if (member_.core().log().unstable().next_image() == image) sender_ = from;
        else answer(from, false);
    }
    /// The image that was taken last.
    void installed() { answer(std::exchange(sender_, raft::nobody), true); }

private:
    struct image_making {
        raft::log_index applied = 0;
        std::uint64_t due = 0;
    };

    raft::node_id id() const { return member_.core().id(); }

    void answer(raft::node_id to, bool installed) {
        if (!installed) around_.reach(sight::image_refused);
        around_.network.send(around_.now, id(), to, {{}, nullptr, true, installed});
    }

    template <class Content>
    void make(Content& content_at) {
        raft::log_index index = making_->applied;
        auto const content = content_at(index);
        if (!content) return;
        making_.reset();
        std::string const file = place_.path("outgoing");
        try {
            index = std::max<raft::log_index>(index, storage::write_image(world_, file, *content).lsn);
        } catch (error const& e) {
            if (e.code != errc::disk_full) throw;
            return;
        }
        if (around_.made == blunder::names_images_too_high) index = std::max(index, member_.core().log().committed());
        auto const term = log_.term(index);
        if (!term || index + 1 < log_.first_index()) return;
        log_.keep_image(std::make_shared<raft::image const>(
            raft::image{{*term, index}, log_.members_at(index), raft::payload(file)}));
        around_.reach(sight::image_made);
    }

    node_surroundings& around_;
    sim::environment& world_;
    cluster::image_place<sim::environment> place_;
    simulated_log& log_;
    simulated_member& member_;
    std::optional<image_making> making_;
    std::deque<std::pair<std::uint64_t, raft::message>> outgoing_;  // each with the time at which it leaves
    std::deque<std::pair<std::uint64_t, raft::node_id>> awaited_;   // until when, and from whom an outcome is awaited
    raft::node_id sender_ = raft::nobody;                           // of the image that waits to be installed
};

}  // namespace phantomdb::testing
