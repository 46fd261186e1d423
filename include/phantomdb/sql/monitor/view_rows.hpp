/// @file Defines cells for the views of monitoring, and declares what fills them. Private to the library.
#pragma once

#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb::sql::monitor {

inline constexpr std::string_view hidden_text = "<insufficient privilege>";

// Cells that are NULL for nothing, 0 and the empty text.
inline nullable_datum or_null(std::int64_t number) { return number == 0 ? nullable_datum{} : datum{number}; }
inline nullable_datum or_null(std::string_view text) { return text.empty() ? nullable_datum{} : datum{text}; }
inline nullable_datum if_known(std::optional<double> number) { return number ? datum{*number} : nullable_datum{}; }

/// Makes cells from their text. They live as long as this does.
class parsed_cells {
public:
    explicit parsed_cells(system_rows const& rows) : formats_(rows.session.settings.active().formats) {}

    /// NULL for a text that is no value of the type.
    nullable_datum operator()(type_id type, std::string_view text) {
        if (text.empty()) return {};
        try {
            return parse_text({type}, text, memory_, formats_);
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled) throw;
            return {};
        }
    }

private:
    format_settings const& formats_;
    arena memory_;
};

/// All of them (node_views.ipp).
std::vector<system_table> const& views();

// session_views.ipp
void fill_sessions(system_rows& rows);
void fill_locks(system_rows& rows);
void fill_blocking(system_rows& rows);
void fill_progress(system_rows& rows);
// statement_views.ipp
void fill_stat_statements(system_rows& rows);
void fill_stat_statements_info(system_rows& rows);
void fill_statements(system_rows& rows);
void fill_slow_statements(system_rows& rows);
void fill_index_advice(system_rows& rows);
// sql/debug/views.ipp
void fill_running_plans(system_rows& rows);
void fill_debug_state(system_rows& rows);
void fill_debug_operators(system_rows& rows);
void fill_debug_rows(system_rows& rows);
// security_views.ipp
void fill_stat_ssl(system_rows& rows);
void fill_hba_file_rules(system_rows& rows);
void fill_ident_file_mappings(system_rows& rows);
void fill_encryption(system_rows& rows);
void fill_archived_backups(system_rows& rows);
// metrics.ipp
void fill_metrics(system_rows& rows);

}  // namespace phantomdb::sql::monitor
