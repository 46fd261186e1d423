/// @file Defines what sql/session/session_audit.hpp declares.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/session/command_class.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

namespace phantomdb::sql::monitor {

namespace {

std::string_view audit_kind_of(ast node) {
    command_class const group = class_of(node);
    if (group == command_class::stored_setting) return "setting";
    for (ast const command : node.list("cmds")) {
        if (command.text("subtype") == "AT_ChangeOwner") return "rights";
    }
    return group == command_class::privileges ? "rights" : "definition";
}

/// In the place of a command tag, which a statement that failed does not have.
std::string leading_keywords(std::string_view text) {
    token_reader reader(text);
    token const verb = reader.next();
    std::string words(verb.text);
    if (verb.is_word("create") || verb.is_word("alter") || verb.is_word("drop")) {
        token noun = reader.next();
        for (std::string_view const option : {"or", "replace", "unique", "temp", "temporary", "unlogged"}) {
            if (noun.is_word(option)) noun = reader.next();
        }
        words.append(" ").append(noun.text);
        if (noun.is_word("materialized")) words += " view";
    }
    for (char& c : words) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    return words;
}

audit_entry login_entry(session_options const& who) {
    constexpr std::size_t name_bytes = 128;  // strangers choose these names
    audit_entry entry;
    entry.at = moment_now();
    entry.kind = "login";
    entry.action = "LOGIN";
    entry.outcome = "ok";
    entry.user = cut_text(who.user, name_bytes);
    entry.database = cut_text(who.database, name_bytes);
    entry.application = cut_text(who.application_name, name_bytes);
    entry.client = who.client_address;
    return entry;
}

audit_entry session_entry(session_context const& session) {
    audit_entry entry = login_entry(session.options);
    entry.pid = session.number();
    entry.role = session.facts.user;
    entry.application = session.settings.raw("application_name");
    return entry;
}

void mark_as_failed(audit_entry& entry, error const& why) {
    entry.outcome = "failed";
    entry.code = why.code.view();
    entry.message = cut_text(why.message, 512);
}

}  // namespace

void audit_refused_login(instance& store, session_options const& who, error const& why) noexcept {
    try {
        audit_entry entry = login_entry(who);
        mark_as_failed(entry, why);
        store.shared().monitored->audit.append(entry, store.shared().configuration);
    } catch (std::exception const&) {  // out of memory
    }
}

void session_audit::login() {
    if (session_.options.client_address.empty()) return;  // of the program itself
    session_.shared.monitored->audit.append(session_entry(session_), session_.shared.configuration);
}

void session_audit::note(prepared_statement const& prepared, std::string_view tag, error const* failure) {
    if (classify(prepared) != statement_kind::definition) return;
    std::string_view const text = prepared.script.text(*prepared.parsed);
    audit_entry entry = session_entry(session_);
    entry.kind = audit_kind_of(prepared.node());
    entry.action = tag.empty() || tag.starts_with("SELECT") ? leading_keywords(text) : std::string(tag);
    // From its first word on: a long comment must not push the statement out of the entry.
    entry.statement = shown_statement(text.substr(token_reader(text).next().begin));
    if (failure != nullptr) mark_as_failed(entry, *failure);
    if (may_hold_password(text)) entry.message.clear();
    if (failure == nullptr && !prepared.node().is("AlterSystemStmt")) return pending_.push_back(std::move(entry));
    session_.shared.monitored->audit.append(entry, session_.shared.configuration);
}

void session_audit::commit_failed(error const& why) noexcept {
    std::string_view const code = why.code.view();
    if (code == "08007" || code == "40003" || why.code == errc::io_error) settle(0, "unknown");
}

void session_audit::settle(std::size_t kept, char const* outcome) noexcept {
    for (audit_entry& entry : std::span(pending_).subspan(kept)) {
        entry.outcome = outcome;  // short enough to need no memory
        session_.shared.monitored->audit.append(entry, session_.shared.configuration);
    }
    pending_.resize(kept);
}

}  // namespace phantomdb::sql::monitor
