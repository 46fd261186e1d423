/// @file Defines `monitoring`: the server's part of sql/monitor/.
#pragma once

#include <memory>

namespace phantomdb::server {

struct server_context;
class tls_identity;

/// While it lives, the views know the server's log and figures, one thread keeps history, samples and alerts, and another sends spans.
class monitoring {
public:
    /// `context` has to outlive it. `identity` is null without TLS.
    monitoring(server_context& context, tls_identity const* identity);
    /// Sends the last spans, which takes two seconds if the collector does not answer.
    ~monitoring();

private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::server
