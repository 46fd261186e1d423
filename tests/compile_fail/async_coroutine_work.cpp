// expect: the function of async_transact cannot be a coroutine
#include <phantomdb/asio.hpp>

namespace pdb = phantomdb;

struct note {
    std::string text;
};
using notes = pdb::table<"notes", note>;

auto use(pdb::database<pdb::schema_of<notes>>& db) {
#ifdef PHANTOMDB_CONTROL
    return db.async_transact([](auto&) { return 1; });
#else
    return db.async_transact([](auto&) -> boost::asio::awaitable<int> { co_return 1; });
#endif
}
