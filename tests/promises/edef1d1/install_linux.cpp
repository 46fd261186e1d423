// The program of docs/start/install/linux.md.
#include <iostream>
#include <phantomdb/sql.hpp>

int main() {
    phantomdb::connection sql(phantomdb::instance::open("store.phantom"));
    for (auto row : sql.query("select 6 * $1", 7)) std::cout << row[0].text() << '\n';
}
