/// @file Defines `trigger_descriptor`: what CREATE TRIGGER says. Kept with its table.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

/// The numbers are those of pg_trigger.tgtype, and are on disk.
enum class trigger_event : std::uint8_t { insert = 4, erase = 8, update = 16, truncate = 32 };

struct trigger_descriptor {
    std::uint32_t id = 0, routine = 0;  ///< object ids
    std::string name;
    std::uint8_t events = 0;  ///< a sum of `trigger_event`
    bool before = false, each_row = false;
    char enabled = 'O';  ///< as pg_trigger.tgenabled: O origin, R replica, A always, D disabled
    bool constraint = false, deferrable = false, initially_deferred = false;
    std::vector<std::int16_t> columns;  ///< ordinals of UPDATE OF; empty: any
    std::string condition;              ///< SQL text of WHEN
    std::vector<std::string> arguments;
    std::string old_table, new_table;  ///< names of the transition tables; empty: none
    std::string comment;
    std::uint32_t parent_trigger =
        0;  ///< In a partition, it is the trigger that this one is a copy of. The table stores it.

    bool is_for(trigger_event event) const { return (events & static_cast<std::uint8_t>(event)) != 0; }
    /// `as_replica`: session_replication_role is `replica`.
    bool fires(bool as_replica) const { return enabled == 'A' || enabled == (as_replica ? 'R' : 'O'); }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & routine & name & events & before & each_row & enabled & constraint & deferrable & initially_deferred &
            columns & condition & arguments & comment & old_table & new_table;
    }
};

}  // namespace phantomdb::schema
