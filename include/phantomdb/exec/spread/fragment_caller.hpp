/// @file Defines `fragment_caller`, which asks replicas for the pages of one fragment and counts what they have done.
#pragma once

#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/exec/spread/cells.hpp>
#include <phantomdb/exec/spread/messages.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// One operator owns it. It needs `statement_state::holders`.
class fragment_caller {
public:
    static constexpr std::size_t most_question_bytes = 2'500'000;

    /// `code` lacks its image, which `image` makes when a replica is first asked. `objects` are the tables and indexes
    /// that the scans other than the driver read.
    fragment_caller(fragment_code code, std::function<plan_image()> image, std::vector<std::uint32_t> objects)
        : code_(std::move(code)), image_(std::move(image)), objects_(std::move(objects)) {}

    /// Must be called for each run, with the first and the last key that its driver can read. Returns false if the
    /// replicas cannot run the fragment: they lack the transaction's writes, or the question would be too long.
    bool prepare(dynamic_context const& context, cluster::key_range driver_keys) {
        if (has_unstored_writes(context.shared.view)) return false;
        if (request_.code.empty()) {
            code_.image = image_();
            request_.code = codec::pack(code_);
            code_.image = {};
        }
        driver_keys_ = std::move(driver_keys);
        request_.parameters.clear();
        for (auto const& [ordinal, type] : code_.parameters) {
            if (static_cast<std::size_t>(ordinal) >= context.shared.parameters.size()) return false;
            append_cell(request_.parameters, type, context.shared.parameters[ordinal]);
        }
        request_.formats = context.call.settings;
        request_.zone = context.call.settings.zone->name();
        request_.transaction_timestamp = context.call.transaction_timestamp;
        request_.statement_timestamp = context.call.statement_timestamp;
        request_.timing = context.shared.counters != nullptr ? std::optional(context.shared.timing) : std::nullopt;
        return request_.code.size() + request_.parameters.size() <= most_question_bytes;
    }

    std::unique_ptr<cluster::piece_call> ask(dynamic_context const& context, cluster::placed_range const& range,
                                             std::uint64_t owner, page_order order) {
        request_.order = std::move(order);
        std::string question;
        codec::append_fixed(question, build_fingerprint());
        question += codec::pack(request_);
        cluster::key_range keys(std::max(driver_keys_.first, range.keys.first),
                                std::min(driver_keys_.second, range.keys.second));
        return context.shared.holders->ask({range, owner, std::move(keys), objects_, std::move(question)});
    }

    /// Returns nothing if the replica has declined.
    std::optional<fragment_page> receive(dynamic_context& context, cluster::piece_call& call) const {
        std::string const answer = call.wait(context.shared.cancel);
        if (answer.empty()) return std::nullopt;
        auto page = codec::unpack<fragment_page>(answer);
        if (!call.was_answered_here()) {
            count(context, &operator_counters::answers, 1);
            count(context, &operator_counters::rows_received, page.rows);
        }
        for (auto const& [plan_node, there] : page.operators) {
            operator_counters& sum = context.shared.counters->at(static_cast<std::size_t>(plan_node));
            operator_counters::publish(sum.rows, sum.rows + there.rows);
            operator_counters::publish(sum.loops, sum.loops + there.loops);
            operator_counters::publish(sum.unfiltered, sum.unfiltered + there.unfiltered);
            sum.nanoseconds += there.nanoseconds;
            sum.startup_nanoseconds += there.startup_nanoseconds;
        }
        for (auto const& [relation, there] : page.relations) {
            if (context.shared.usage != nullptr) context.shared.usage->of(relation) += there;
        }
        return page;
    }

    /// Counts pieces for EXPLAIN ANALYZE, by where they were finished.
    void count_pieces(dynamic_context& context, bool is_here, std::uint64_t pieces = 1) const {
        count(context, is_here ? &operator_counters::shards_here : &operator_counters::shards_there, pieces);
    }

private:
    bool has_unstored_writes(sql_view const& view) const {
        auto const differs = [&](auto const& object) {
            return view.has_unstored_writes(storage::object_prefix(object.id), storage::object_end(object.id));
        };
        return std::ranges::any_of(code_.tables, [&](auto const& entry) {
            return differs(entry.second) || std::ranges::any_of(entry.second.indexes, differs);
        });
    }

    void count(dynamic_context& context, std::uint64_t operator_counters::* what, std::uint64_t more) const {
        if (context.shared.counters != nullptr) (*context.shared.counters)[code_.fragment.root].*what += more;
    }

    fragment_code code_;
    std::function<plan_image()> image_;
    std::vector<std::uint32_t> objects_;
    cluster::key_range driver_keys_;
    fragment_request request_;
};

}  // namespace phantomdb::exec
