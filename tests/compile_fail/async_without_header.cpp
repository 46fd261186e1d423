// expect: asynchronous calls need #include <phantomdb/asio.hpp>
#ifdef PHANTOMDB_CONTROL
#include <phantomdb/asio.hpp>
#else
#include <phantomdb/phantomdb.hpp>
#endif

namespace pdb = phantomdb;

struct note {
    std::string text;
};
using notes = pdb::table<"notes", note>;
constexpr auto all = pdb::from<notes>;

auto use(pdb::database<pdb::schema_of<notes>>& db) { return db.async_run<all>(); }
