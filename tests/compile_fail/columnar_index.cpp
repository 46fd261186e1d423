// expect: a columnar index of table `users` can only list members
#include <phantomdb/schema/table.hpp>

namespace pdb = phantomdb;

struct user {
    int id;
    std::string name;
};

#ifdef PHANTOMDB_CONTROL
using by_name = pdb::index<"by_name", &user::name>;
#else
using by_name = pdb::unique_index<"by_name", &user::name>;
#endif
using checked = pdb::table<"users", user, pdb::primary_key<&user::id>, pdb::kept_by<pdb::engine::columnar, by_name>>;
static_assert(pdb::must_be_sound<checked>::done);
