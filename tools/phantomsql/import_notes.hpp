/// @file Defines `import_notes`, which tells a note once, however many files have it.
#pragma once

#include "shell.hpp"

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace phantomsql {

class import_notes {
public:
    /// `file` is empty if the notes need not name it.
    void add(std::string const& file, std::span<std::string const> notes) {
        for (std::string const& note : notes) {
            auto const [entry, is_new] = positions_.emplace(note, notes_.size());
            if (is_new) notes_.push_back({note, {}, 0});
            shared_note& shared = notes_[entry->second];
            if (shared.count++ < most_names) shared.first_files.push_back(file);
        }
    }

    /// Tells the notes in the order of their first appearance, and forgets them.
    void tell(shell& sh) {
        for (shared_note const& note : notes_) sh.tell({"NOTE", {}, note.subject() + note.text, {}, {}, {}});
        notes_.clear();
        positions_.clear();
    }

private:
    static constexpr std::size_t most_names = 3;

    struct shared_note {
        std::string text;
        std::vector<std::string> first_files;
        std::size_t count;

        std::string subject() const {
            if (first_files[0].empty()) return {};
            std::string list;
            for (std::string const& file : first_files) list += (list.empty() ? "" : ", ") + file;
            if (count > most_names) list += " and " + std::to_string(count - most_names) + " more";
            return list + ": ";
        }
    };

    std::vector<shared_note> notes_;
    std::map<std::string, std::size_t> positions_;
};

}  // namespace phantomsql
