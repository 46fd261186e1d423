/// @file Defines `leader_duties`: what the leader does for transactions of other nodes, above its shard. Private to the library.
///
/// It counts for them (table/leader_questions.hpp), and around their commits it does what a session does around its own: the
/// catalog is published, restarted sequences go on at their new value, and the workers of sagas are woken.
#pragma once

#include <phantomdb/cluster/participant.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/table/leader_questions.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

class leader_duties final : public cluster::leader_services {
public:
    /// `shared` is whole before the first call.
    explicit leader_duties(instance::shared_state& shared) : shared_(shared) {}

    std::string answer(std::string_view question, std::uint64_t epoch) override;
    void around_commit(storage::write_batch& batch, std::function<void()> const& commit) override;

private:
    std::string answer_to(exec::take_numbers const& question, std::uint64_t epoch);
    std::string answer_to(exec::return_numbers const& question, std::uint64_t epoch);
    std::string answer_to(exec::set_sequence const& question, std::uint64_t epoch);
    std::string answer_to(exec::read_sequence const& question, std::uint64_t epoch);
    std::string answer_to(exec::take_row_numbers const& question, std::uint64_t epoch);
    std::string answer_to(exec::take_object_ids const& question, std::uint64_t epoch);
    std::string answer_to(exec::read_transaction_status const& question, std::uint64_t epoch);
    std::string answer_to(exec::finish_prepared const& question, std::uint64_t epoch);
    /// 40001 unless this node still leads in `epoch`; asks the group.
    void confirm(std::uint64_t epoch) const;

    instance::shared_state& shared_;
};

}  // namespace phantomdb::sql
