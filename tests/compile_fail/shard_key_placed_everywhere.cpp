// expect: table `visits` is placed everywhere, so it cannot have shard_by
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
using checked = pdb::table<"visits", visit, key, pdb::shard_by<&visit::site>, pdb::placed_everywhere>;
#endif
static_assert(pdb::must_be_sound<checked>::done);
