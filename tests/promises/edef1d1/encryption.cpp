// The program examples/encrypted_notes.cpp.
#include <phantomdb/crypto.hpp>

#include <cstdio>
#include <map>

namespace pdb = phantomdb;

struct note {
    std::int64_t id;
    std::string text;
};
using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>>;
using notebook = pdb::schema_of<notes>;

int main() try {
    // A real program asks its key management service here.
    std::map<std::string, std::string> vault{{"default", std::string(64, '1')}, {"2027", std::string(64, '2')}};
    auto const fetch = [&](std::string const& name) { return vault.at(name); };
    {
        auto db = pdb::open<notebook>("notes.phantom", {.key = pdb::key_callback(fetch)});
        db.insert(note{1, "The key is under the mat."});
        pdb::rotate_master_key(db, "2027");
        pdb::rotate_data_keys(db);
    }
    vault.erase("default");

    try {
        pdb::open<notebook>("notes.phantom", {.key = pdb::passphrase("a good guess")});
    } catch (pdb::error const& failure) {
        std::printf("%s\n", std::string(failure.code.view()).c_str());
    }
    auto db = pdb::open<notebook>("notes.phantom", {.key = pdb::key_callback(fetch)});
    std::printf("%s\n", db.find<notes>(1).value().text.c_str());
} catch (std::exception const& failure) {
    std::fprintf(stderr, "%s\n", failure.what());
    return 1;
}
