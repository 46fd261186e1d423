#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/transaction_outcome.hpp>
#include <phantomdb/table/leader_questions.hpp>

namespace phantomdb::sql {

std::string transaction_id_of(session_context& session) {
    if (!session.current.outcome_id.empty()) return session.current.outcome_id;
    if (session.modes.read_only) throw session.refuse_writing("cannot name a transaction that is read-only");
    session.current.outcome_id = new_outcome_id(*session.shared.shard, *session.transaction(), session.clock());
    session.current.outcome_locks = session.transaction()->locks();
    return session.current.outcome_id;
}

void record_outcome(session_context& session) {
    if (!session.current.outcome_id.empty()) write_outcome(*session.transaction(), session.current.outcome_id);
}

std::optional<std::string> transaction_status_of(session_core& session, std::string_view id) {
    require_outcome_id(id);
    if (auto* const link = session.transaction()->choose_leader())
        return codec::unpack<std::optional<std::string>>(
            exec::ask_leader(*link, exec::read_transaction_status{std::string(id)}));
    auto& shared = session.shared;
    std::uint64_t const epoch = shared.replica ? shared.shard->epoch() : 0;
    if (shared.replica) {
        if (epoch == 0) throw session.refuse_writing("only the leader knows the outcome of a transaction");
        session.await_group();
    }
    auto outcome = read_outcome(*shared.shard, id, shared.advisory_owner.fetch_add(1));
    if (outcome != "committed" && shared.replica && shared.shard->epoch() != epoch)
        throw session.refuse_writing("this node has stopped leading meanwhile");
    return outcome;
}

}  // namespace phantomdb::sql
