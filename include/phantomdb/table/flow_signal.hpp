/// @file Defines `flow_signal`, by which the receiver of rows tells a scan or an operator whether to continue.
#pragma once

namespace phantomdb::exec {

/// A sink's answer. `stop` ends the statement's (or a subquery's) run early and is no error.
enum class flow_signal : bool { more, stop };

}  // namespace phantomdb::exec
