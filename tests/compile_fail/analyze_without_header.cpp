// expect: analyze and step need #include <phantomdb/debugger.hpp>
#ifdef PHANTOMDB_CONTROL
#include <phantomdb/debugger.hpp>
#else
#include <phantomdb/phantomdb.hpp>
#endif

namespace pdb = phantomdb;

struct note {
    std::string text;
};
using notes = pdb::table<"notes", note>;
constexpr auto all = pdb::from<notes>;

void use(pdb::database<pdb::schema_of<notes>>& db) { db.analyze<all>(); }
