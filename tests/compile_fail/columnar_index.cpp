// expect: engine `columnar` is for tables, not for the indexes of table `users`
#include <phantomdb/schema/document.hpp>
#include <phantomdb/schema/table.hpp>

namespace pdb = phantomdb;

struct user {
    int id;
    std::string name;
};
BOOST_HANA_ADAPT_STRUCT(user, id, name);

using by_name = pdb::index<"by_name", &user::name>;
#ifdef PHANTOMDB_CONTROL
using checked = pdb::table<"users", user, pdb::primary_key<&user::id>, by_name, pdb::engine::columnar>;
#else
using checked = pdb::table<"users", user, pdb::primary_key<&user::id>, pdb::kept_by<pdb::engine::columnar, by_name>>;
#endif
static_assert(pdb::must_be_sound<checked>::done);
