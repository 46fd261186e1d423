/// @file Defines what a transaction on another node asks the leader, beside locks: everything that is counted in the leader's memory.
///
/// They travel by `mvcc::leader_link::ask`; sql/leader_duties.hpp answers. New ones come at the end of `leader_question`.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/table/sequences.hpp>

#include <cstdint>
#include <string>
#include <utility>
#include <variant>

namespace phantomdb::exec {

/// How a sequence counts. It is sent along, as the asking transaction may have altered it.
struct counting_rule {
    schema::sequence_descriptor sequence;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        auto& s = sequence;
        a & s.id & s.name & s.start & s.increment & s.minimum & s.maximum & s.cycle;
    }
};

/// Answer: a `number_block`.
struct take_numbers {
    counting_rule of;
    std::int64_t most = 1;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & of & most;
    }
};

struct return_numbers {
    schema::object_id sequence = 0;
    number_block unused;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & sequence & unused;
    }
};

struct set_sequence {
    counting_rule of;
    std::int64_t value = 0;
    bool is_called = false;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & of & value & is_called;
    }
};

/// Answer: a `sequence_state`.
struct read_sequence {
    counting_rule of;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & of;
    }
};

/// Answer: the first of them, `least` or more.
struct take_row_numbers {
    schema::object_id table = 0;
    std::uint64_t count = 0, least = 0;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & table & count & least;
    }
};

/// Answer: the first of them, `least` or more.
struct take_object_ids {
    schema::object_id count = 0, least = 0;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & count & least;
    }
};

/// Answer: that of phantom.transaction_status, an optional string.
struct read_transaction_status {
    std::string id;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id;
    }
};

/// The asking session has checked its right on the transaction with this label.
struct finish_prepared {
    mvcc::held_label label;
    bool commits = false;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & label & commits;
    }
};

using leader_question = std::variant<take_numbers, return_numbers, set_sequence, read_sequence, take_row_numbers,
                                     take_object_ids, read_transaction_status, finish_prepared>;

inline std::string ask_leader(mvcc::leader_link& link, leader_question const& question) {
    return link.ask(codec::pack(question));
}

}  // namespace phantomdb::exec
