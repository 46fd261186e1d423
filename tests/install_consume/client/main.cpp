// Linking the client is enough for `open` to take a URL. This one names a socket in a folder that does not exist.
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/search.hpp>  // This links only if phantomdb::search brings libstemmer.

#include <cstdio>

int main(int, char** arguments) try {
    phantomdb::open<phantomdb::schema_of<>>(std::string("postgresql:///?host=") + arguments[1]);
    return 1;
} catch (phantomdb::error const& failure) {
    std::puts(failure.what());
    return failure.code.view() == "08001" ? 0 : 1;
}
