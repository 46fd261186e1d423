/// @file Defines the two forms of a remote `connection`: within a typed transaction, and on its own. Private to the client.
#pragma once

#include <phantomdb/client/server_transaction.hpp>
#include <phantomdb/database/remote.hpp>

#include <memory>

namespace phantomdb::client {

std::unique_ptr<remote_session> session_within(std::shared_ptr<server_transaction> transaction);
/// The session has a connection of its own, because it keeps settings. After a loss, the next statement gets a new one.
std::unique_ptr<remote_session> session_beside(connection_pool const& pool);

}  // namespace phantomdb::client
