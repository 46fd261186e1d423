#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/spill/record_buffer.hpp>
#include <phantomdb/table/constraints/constraint_checks.hpp>

namespace phantomdb::exec {

namespace {

/// `number` must be above all in `ranges`.
void append_number(std::map<std::size_t, std::size_t>& ranges, std::size_t number) {
    auto last = ranges.extract(number);
    if (!last) return static_cast<void>(ranges.emplace(number + 1, number));
    ++last.key();
    ranges.insert(std::move(last));
}

}  // namespace

std::string pending_check::packed() const {
    std::string record{static_cast<char>(what), static_cast<char>(removed)};
    codec::append_fixed(record, table);
    for (std::string const* const text : {&foreign_key, &bytes, &next}) codec::append_bytes(record, *text);
    return record;
}

pending_check pending_check::unpack(std::string_view record) {
    pending_check check;
    check.what = static_cast<kind>(record[0]);
    check.removed = record[1] != 0;
    check.table = codec::load_fixed<schema::object_id>(&record[2]);
    record.remove_prefix(2 + sizeof check.table);
    for (std::string* const text : {&check.foreign_key, &check.bytes, &check.next}) {
        std::string_view part;
        codec::take_bytes(record, part);
        *text = part;
    }
    return check;
}

void constraint_checks::defer(pending_check const& check, storage::spill_account* account) {
    if (records_ == nullptr) records_ = std::make_shared<storage::record_buffer>(account, 1);
    records_->append(check.packed());
    append_number(waiting_, records_->size() - 1);
    said_.deferred = records_->size();
}

pending_check constraint_checks::pop() {
    auto& [end, first] = *waiting_.begin();
    pending_check check = pending_check::unpack(records_->at(first));
    if (++first == end) waiting_.erase(waiting_.begin());
    return check;
}

void constraint_checks::take(function_ref<bool(pending_check const&)> is_wanted,
                             function_ref<void(pending_check)> visit) {
    ranges selected, others;
    for (auto const& [end, first] : waiting_) {
        for (std::size_t number = first; number < end; ++number)
            append_number(is_wanted(pending_check::unpack(records_->at(number))) ? selected : others, number);
    }
    ranges undo = selected;
    std::size_t place = taken_.size();
    taken_.resize(place + undo.size());
    while (!undo.empty()) taken_[place++] = undo.extract(undo.begin());
    said_.taken = taken_.size();
    waiting_ = std::move(others);
    for (auto const& [end, first] : selected) {
        for (std::size_t number = first; number < end; ++number) visit(pending_check::unpack(records_->at(number)));
    }
}

void constraint_checks::drop_constraint(schema::object_id table, std::string const& name) {
    take([&](pending_check const& check) { return check.table == table && check.foreign_key == name; },
         [](pending_check const&) {});
    said_.named.erase({table, name});
}

void constraint_checks::rename_constraint(schema::object_id table, std::string const& from, std::string const& to) {
    take([&](pending_check const& check) { return check.table == table && check.foreign_key == from; },
         [&](pending_check check) {
             check.foreign_key = to;
             defer(check, nullptr);  // The records have their account already.
         });
    if (auto const mode = said_.named.extract({table, from})) set(table, to, mode.mapped());
}

void constraint_checks::roll_back_to(modes said) {
    said_ = std::move(said);
    for (; taken_.size() > said_.taken; taken_.pop_back()) waiting_.insert(std::move(taken_.back()));
    while (!waiting_.empty() && waiting_.rbegin()->first > said_.deferred) {
        auto last = waiting_.extract(std::prev(waiting_.end()));
        last.key() = said_.deferred;
        if (last.mapped() < last.key()) waiting_.insert(std::move(last));
    }
}

}  // namespace phantomdb::exec
