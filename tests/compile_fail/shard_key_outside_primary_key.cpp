// expect: the primary key of table `visits` must begin with the members of shard_by
#include <phantomdb/schema/table.hpp>

namespace pdb = phantomdb;

struct visit {
    int site;
    int number;
};
using key = pdb::primary_key<&visit::site, &visit::number>;

#ifdef PHANTOMDB_CONTROL
using checked = pdb::table<"visits", visit, key, pdb::shard_by<&visit::site>>;
#else
using checked = pdb::table<"visits", visit, key, pdb::shard_by<&visit::number>>;
#endif
static_assert(pdb::must_be_sound<checked>::done);
