/// @file Defines `answer_fragment`: a holder's side of a query that runs where its rows are. Private to the library.
#pragma once

#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Answers as exec/spread/messages.hpp says, from `view`, of which it reads the piece and tables that are everywhere. The asker has
/// checked all rights. `owns` selects the rows of the piece. Any thread; throws only if cancelled.
std::string answer_fragment(mvcc::local_shard& shard, std::string_view question, exec::sql_view const& view,
                            cluster::key_filter const& owns, mvcc::interrupt const& cancel);

}  // namespace phantomdb::sql
