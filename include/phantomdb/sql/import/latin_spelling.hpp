/// @file Defines `judge_latin_encodings`, which tells the Latin code pages apart by the spelling of words.
#pragma once

#include <string>
#include <vector>

namespace phantomdb::sql::importing {

struct latin_verdict {
    /// These read the words better than windows-1252, or cannot be told from it. None: keep to windows-1252.
    std::vector<std::string> rivals;
    bool is_certain = false;  ///< There is one rival, and it is clearly the best.
};

/// `words` are distinct, and each has bytes beyond ASCII.
latin_verdict judge_latin_encodings(std::vector<std::string> const& words);

}  // namespace phantomdb::sql::importing
