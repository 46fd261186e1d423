/// @file Defines `travel_agency`: a program that books trips by a saga on simulated nodes, and judges what came of them.
///
/// Each step and undo appends a word to a row of its trip, and the same word to the saga's state. So a step that is lost, done twice or
/// out of order leaves a trail that no correct saga has; and one that commits apart from its record leaves two trails that differ.
#pragma once

#include <phantomdb/database/saga.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/testing/world.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::test::travel {

struct supply {
    std::string name;
    int left;
};
struct trail {
    std::string key, words;
};
struct order {
    int click;
    std::string key;
};
using supplies = table<"supplies", supply, primary_key<&supply::name>>;
using trails = table<"trails", trail, primary_key<&trail::key>>;
using orders = table<"orders", order, primary_key<&order::click>>;
using tables = schema_of<supplies, trails, orders>;
using transaction = database<tables>::transaction;
using world = testing::world<tables>;

/// The saga's state.
struct booking {
    std::string key;
    int click = 0;  ///< another for each attempt to start
    std::string words{};
};

/// Planted in the program. The first two have the effects of a database that breaks its promises.
enum class mistake {
    none,
    commits_apart_from_its_record,
    leaves_a_step_in_doubt,
    makes_a_token_for_each_attempt,
    starts_without_a_key
};

/// What runs came across, and how often.
using sightings = std::map<std::string, std::uint64_t>;

/// One run. Steps are plain functions, so they find it as `current`.
class travel_agency {
public:
    static void play(world& w, mistake planted, sightings& seen) {
        travel_agency agency(w, planted, seen);
        current = &agency;
        if (planted == mistake::leaves_a_step_in_doubt) agency.run<trip_with<payment>>();
        else agency.run<trip_with<outside<payment>>>();
    }

private:
    static constexpr int seats = 100, rooms = 4, most_attempts = 4;
    static constexpr char const* step_names[]{"flight", "hotel", "payment", "ticket"};

    /// What is to befall one trip, and what its clients were told.
    struct plan {
        std::string refused_step, hopeless_step;
        std::map<std::string, int> failures;  ///< by step or undo: so many attempts fail
        std::chrono::milliseconds within{};
        std::set<int> acknowledged, unknown;  ///< clicks
        bool may_be_cancelled = false, is_cancelled = false;
        std::map<std::string, int> thrown;  ///< by step or undo
    };
    /// What the card service knows of one token.
    struct card_entry {
        int calls = 0;
        bool is_charged = false, is_void = false;
    };

    travel_agency(world& w, mistake planted, sightings& seen) : world_(w), planted_(planted), seen_(seen) {}

    // ---- the saga ----

    static void book_flight(transaction& tx, booking& trip, saga_call const& call) {
        current->work(tx, trip, call, "flight", "seats", -1);
    }
    static void cancel_flight(transaction& tx, booking& trip, saga_call const& call) {
        current->work(tx, trip, call, "-flight", "seats", 1);
    }
    static void book_hotel(transaction& tx, booking& trip, saga_call const& call) {
        if (current->planted_ != mistake::commits_apart_from_its_record)
            return current->work(tx, trip, call, "hotel", "rooms", -1);
        booking const before = trip;
        current->world_.db().transact(
            [&](transaction& own) { current->work(own, trip = before, call, "hotel", "rooms", -1); });
    }
    static void cancel_hotel(transaction& tx, booking& trip, saga_call const& call) {
        current->work(tx, trip, call, "-hotel", "rooms", 1);
    }
    static void pay(transaction& tx, booking& trip, saga_call const& call) {
        current->call_card_service(trip, call, true);
        current->work(tx, trip, call, "payment");
    }
    static void refund(transaction& tx, booking& trip, saga_call const& call) {
        current->call_card_service(trip, call, false);
        current->work(tx, trip, call, call.is_in_doubt ? "?payment" : "-payment");
    }
    static void issue_ticket(transaction& tx, booking& trip, saga_call const& call) {
        current->work(tx, trip, call, "ticket");
    }

    using payment = step<"payment", pay, refund>;
    template <class Payment>
    using trip_with = saga<"trip", booking, step<"flight", book_flight, cancel_flight>,
                           step<"hotel", book_hotel, cancel_hotel>, Payment, last_step<"ticket", issue_ticket>>;

    /// Fails only after it has written, so that there is something to roll back.
    void work(transaction& tx, booking& trip, saga_call const& call, std::string const& word,
              std::string const& supply_name = {}, int amount = 0) {
        plan& fate = plans_.at(trip.key);
        if (call.attempt - 1 > fate.thrown[word])
            complaints_.push_back(trip.key + " is charged with a failure of " + word + " that is not its own");
        if (call.attempt > 1)
            ++seen_["a retry of " + std::string(word[0] == '-' || word[0] == '?' ? "an undo" : "a step")];
        trail row = tx.find<trails>(trip.key).value();
        row.words += word + ' ';
        trip.words += word + ' ';
        tx.update(row);
        if (amount != 0) {
            supply stock = tx.find<supplies>(supply_name).value();
            if ((stock.left += amount) < 0) throw saga_refusal("sold out");
            tx.update(stock);
        }
        if (word == fate.refused_step) throw saga_refusal("refused");
        if (word != fate.hopeless_step && call.attempt > fate.failures[word]) return;
        ++fate.thrown[word];
        throw std::runtime_error("no answer");
    }

    /// The caller may be killed, or stand still, on the way there and on the way back.
    void call_card_service(booking const& trip, saga_call const& call, bool charges) {
        std::string token(call.token);
        if (planted_ == mistake::makes_a_token_for_each_attempt) token += std::to_string(call.attempt);
        world_.sleep(some_time(60));
        card_entry& entry = cards_[trip.key][token];
        if (charges && ++entry.calls > 1) ++seen_["a repeated charge"];
        if (!charges && entry.calls == 0) ++seen_["a refund of a charge that never came"];
        if (!charges && entry.is_charged && call.is_in_doubt) ++seen_["a refund of a charge in doubt"];
        entry.is_void = entry.is_void || !charges;
        entry.is_charged = !entry.is_void;
        world_.sleep(some_time(60));
    }

    // ---- clients ----

    std::chrono::milliseconds some_time(std::uint64_t limit_ms) {
        return std::chrono::milliseconds(world_.random(limit_ms));
    }

    plan draw_plan() {
        plan fate;
        // Later steps fail more often, as the undos of later steps are reached only then.
        std::string const step_name = step_names[std::min<std::uint64_t>(world_.random(6), 3)];
        switch (world_.random(8)) {
            case 0:
            case 1: fate.refused_step = step_name; break;
            case 2: fate.hopeless_step = step_name; break;
            case 3: fate.within = std::chrono::milliseconds(500) + some_time(4000); break;
            case 4: fate.may_be_cancelled = true; break;
            default: break;
        }
        for (char const* const word : step_names) {
            if (world_.random(6) == 0) fate.failures[word] = 1 + static_cast<int>(world_.random(most_attempts - 1));
        }
        for (char const* const word : {"-flight", "-hotel", "-payment", "?payment"}) {
            if (world_.random(3) == 0) fate.failures[word] = 1 + static_cast<int>(world_.random(most_attempts + 1));
        }
        return fate;
    }

    /// Returns the SQLSTATE that faults have caused; empty if there was none.
    static std::string failure_in(auto call) {
        try {
            return call(), std::string();
        } catch (error const& e) {
            if (!std::set<std::string_view>{"40001", "40P01", "25006", "57P03", "08007"}.contains(e.code.view())) throw;
            return std::string(e.code.view());
        }
    }

    /// Starts the saga together with a row of its own. Most clients try until they are answered.
    void click(auto const& trips, std::string const& key) {
        plan& fate = plans_.at(key);
        saga_start how{key, fate.within};
        if (planted_ == mistake::starts_without_a_key) how.key.reset();
        for (;;) {
            int const number = ++clicks_;
            std::string const code = failure_in([&] {
                auto tx = world_.db().begin();
                tx.insert(order{number, key});
                trips.start(tx, booking{key, number}, how);
                tx.commit();
            });
            if (code.empty()) return static_cast<void>(fate.acknowledged.insert(number));
            if (code == "08007") fate.unknown.insert(number);
            if (world_.random(3) == 0) return;
        }
    }

    void add_clients(auto const& trips, std::string const& key) {
        world_.client("buyer of " + key, [this, &trips, key](auto&) {
            plan& fate = plans_.at(key);
            world_.sleep(some_time(3000));
            click(trips, key);
            if (fate.may_be_cancelled) {
                world_.sleep(some_time(2000));
                while (!failure_in([&] { fate.is_cancelled = trips.cancel(key); }).empty()) continue;
            } else if (world_.random(3) == 0) {
                bool const is_known = !fate.acknowledged.empty() && planted_ == mistake::none;
                failure_in([&] {
                    auto const end = trips.wait(key);
                    if (end ? !end->is_over() : is_known) complaints_.push_back("the wait for " + key + " ends early");
                });
            }
        });
        if (world_.random(3) != 0) return;
        world_.client("second buyer of " + key, [this, &trips, key](auto&) {
            world_.sleep(some_time(6000));
            click(trips, key);
        });
    }

    template <class Trip>
    void run() {
        using namespace std::chrono_literals;
        world_.db().insert(std::vector<supply>{{"seats", seats}, {"rooms", rooms}});
        std::vector<trail> empty_trails;
        for (char const* const key : {"Ada", "Bo", "Cy", "Di", "Ed"}) {
            plans_[key] = draw_plan();
            empty_trails.push_back({key, ""});
        }
        world_.db().insert(empty_trails);
        std::size_t const workers = 1 + world_.random(4);
        auto const trips = run_saga<Trip>(
            world_.db(), {.workers = workers, .first_pause = 20ms, .longest_pause = 200ms, .attempts = most_attempts});
        for (auto const& [key, fate] : plans_) add_clients(trips, key);
        world_.always("each step is done once, in order, and with its record",
                      [&](transaction& tx) { judge_state(tx, trips); });
        world_.at_end("each trip has its right end", [&](transaction& tx) {
            require(complaints_.empty(), complaints_.empty() ? "" : complaints_.front());
            for (auto const& [key, fate] : plans_) judge_end(tx, key, fate, trips.find(key));
        });
        world_.run();
    }

    // ---- the judge ----

    static void require(bool holds, std::string const& complaint) {
        if (!holds) throw std::logic_error(complaint);
    }

    static inline std::string const booked = "flight hotel payment ticket ";
    static inline std::set<std::string> const taken_back{"", "flight -flight ", "flight hotel ?payment -hotel -flight ",
                                                         "flight hotel payment -payment -hotel -flight "};

    bool is_complete_undo(std::string const& words) const {
        // For an ordinary step that trail is right, so the card service has to show the mistake.
        return taken_back.contains(words) || (planted_ == mistake::leaves_a_step_in_doubt && words == unmarked_undo);
    }
    static inline std::string const unmarked_undo = "flight hotel -hotel -flight ";

    void judge_state(transaction& tx, auto const& trips) const {
        int seats_taken = 0, rooms_taken = 0;
        for (auto const& [key, fate] : plans_) {
            std::string const words = tx.find<trails>(key)->words;
            bool may_go_on =
                booked.starts_with(words) || (planted_ != mistake::none && unmarked_undo.starts_with(words));
            for (std::string const& whole : taken_back) may_go_on = may_go_on || whole.starts_with(words);
            require(may_go_on, key + " has an impossible trail: " + words);
            if (planted_ != mistake::starts_without_a_key) {
                auto const progress = trips.find(key);
                require(words == (progress ? progress->state.words : ""),
                        key + " has a trail that its record lacks: " + words);
            }
            auto const has = [&](char const* word) { return words.find(word) != words.npos; };
            seats_taken += has("flight") && !has("-flight");
            rooms_taken += has("hotel") && !has("-hotel");
        }
        require(tx.find<supplies>("seats")->left == seats - seats_taken, "seats are made or lost");
        require(tx.find<supplies>("rooms")->left == rooms - rooms_taken, "rooms are made or lost");
    }

    void judge_end(transaction& tx, std::string const& key, plan const& fate,
                   std::optional<saga_progress<booking>> const& end) {
        if (planted_ == mistake::starts_without_a_key) return;
        std::set<int> committed = fate.acknowledged;
        for (int const number : fate.unknown) {
            bool const is_there = tx.find<orders>(number).has_value();
            ++seen_[is_there ? "a start of unknown outcome that was done"
                             : "a start of unknown outcome that was not done"];
            if (is_there) committed.insert(number);
        }
        if (committed.size() > 1) ++seen_["a repeated start"];
        require(end.has_value() == !committed.empty(), key + (end ? " was never started, and runs" : " is lost"));
        if (!end) return;
        require(committed.contains(end->state.click), key + " has the state of a start that failed");
        require(end->is_over(), key + " is not over");

        bool const is_done = end->status == saga_status::done;
        require(is_done ? end->state.words == booked : is_complete_undo(end->state.words),
                key + " ends half-way: " + end->state.words);
        if (is_done) {
            require(fate.refused_step.empty() && fate.hopeless_step.empty() && !fate.is_cancelled,
                    key + " should be undone");
            ++seen_["a trip that is done"];
        } else {
            ++seen_["a trip that is undone: " + cause_of(end->reason, fate, key)];
        }

        auto const& tokens = cards_[key];
        require(tokens.size() <= 1, key + " has used several tokens");
        bool const is_charged = !tokens.empty() && tokens.begin()->second.is_charged;
        require(is_charged == is_done, key + (is_done ? " travels for free" : " has paid for nothing"));
        require(tokens.empty() || used_tokens_.insert(tokens.begin()->first).second, key + " has another's token");
    }

    /// Faults alone turn no saga back.
    static std::string cause_of(std::string const& reason, plan const& fate, std::string const& key) {
        auto const says = [&](std::string const& text) { return reason.find(text) != reason.npos; };
        if (says("sold out")) return "sold out";
        if (says('"' + fate.refused_step + "\" failed: refused")) return "refused";
        if (says('"' + fate.hopeless_step + "\" was given up after attempt 4")) return "given up";
        if (says("the deadline passed") && fate.within.count() > 0) return "too late";
        require(says("cancelled") && fate.may_be_cancelled, key + " is undone without a cause: " + reason);
        return "cancelled";
    }

    static inline travel_agency* current = nullptr;

    world& world_;
    mistake const planted_;
    sightings& seen_;
    std::map<std::string, plan> plans_;
    std::map<std::string, std::map<std::string, card_entry>> cards_;  // by key, then by token
    std::set<std::string> used_tokens_;
    std::vector<std::string> complaints_;  // of steps, whose exceptions would only be tried again
    int clicks_ = 0;
};

}  // namespace phantomdb::test::travel
