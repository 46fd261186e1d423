/// @file Fills the views about TLS, authentication rules, encryption and archived backups.
#pragma once

#include <phantomdb/sql/access/client_identity.hpp>
#include <phantomdb/sql/access/rules.hpp>
#include <phantomdb/sql/backups/service.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/json_lines.hpp>
#include <phantomdb/sql/monitor/view_rows.hpp>
#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql::monitor {

namespace {

access::rule_set rules_for_view(system_rows const& rows, std::string const& view) {
    if (!is_superuser(rows.catalog, rows.session.role))
        throw error(errc::insufficient_privilege, "permission denied for view " + view);
    return access::read_rules(rows.session.shared.configuration).value_or(access::rule_set());
}

/// Returns an array literal, or an empty string for no tokens.
std::string token_array(access::rule_field const& tokens) {
    std::string text;
    for (access::rule_token const& token : tokens) {
        text += text.empty() ? "{\"" : ",\"";
        for (char const letter : valid_text(token.text))
            text.append(letter == '"' || letter == '\\' ? "\\" : "").push_back(letter);
        text += '"';
    }
    return text.empty() ? text : text + '}';
}

}  // namespace

void fill_stat_ssl(system_rows& rows) {
    parsed_cells cell(rows);
    std::lock_guard const hold(rows.session.shared.sessions_mutex);
    for (auto const& [pid, activity] : rows.session.shared.sessions) {
        auto const& client = activity.core->options.identity;
        if (!client || !sees_role(rows.session, activity.role)) continue;
        rows.add(pid, client->is_encrypted(), or_null(client->tls_version), or_null(client->cipher),
                 or_null(client->cipher_bits), or_null(client->shown_subject), cell(type_id::numeric, client->serial),
                 or_null(client->shown_issuer), or_null(client->group));
    }
}

void fill_hba_file_rules(system_rows& rows) {
    parsed_cells cell(rows);
    for (access::hba_rule const& rule : rules_for_view(rows, "pg_hba_file_rules").rules) {
        access::rule_field options;
        for (auto const& [name, value] : rule.options) options.push_back({std::string(name).append("=").append(value)});
        auto const array = [&](access::rule_field const& tokens) {
            return cell(array_of(type_id::text), token_array(tokens));
        };
        rows.add(rule.place.line, or_null(rule.type), array(rule.databases), array(rule.users),
                 or_null(rule.address.text), or_null(rule.netmask), or_null(rule.method), array(options),
                 or_null(rule.place.problem));
    }
}

void fill_ident_file_mappings(system_rows& rows) {
    for (access::ident_mapping const& mapping : rules_for_view(rows, "pg_ident_file_mappings").mappings)
        rows.add(mapping.place.line, or_null(mapping.map), or_null(mapping.system_user.text),
                 or_null(mapping.role.text), or_null(mapping.place.problem));
}

void fill_encryption(system_rows& rows) {
    auto const ring = env::keys_of(rows.session.shared.shard->directory());
    rows.add(ring != nullptr, ring ? ring->stored_keys() : 0, ring && ring->is_rotating());
}

void fill_archived_backups(system_rows& rows) {
    if (!rows.session.shared.backup_service || !sees_everything(rows.session)) return;
    auto const moment = [](std::int64_t since_1970) {
        return or_null(since_1970 == 0 ? 0 : since_1970 + unix_epoch_microseconds);
    };
    for (auto const& [backup, until_us, tested_us] : rows.session.shared.backup_service->list())
        rows.add(backup.name(), moment(backup.finished_us), moment(until_us), backup.facts.bytes, backup.uploaded_bytes,
                 moment(tested_us));
}

}  // namespace phantomdb::sql::monitor
