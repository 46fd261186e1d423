// The examples of docs/guides/cluster-programs.md. The three nodes run in one process, on free ports.
#include <phantomdb/database/one_shard.hpp>
#include <phantomdb/sql.hpp>

#include <netinet/in.h>
#include <sys/socket.h>

#include <future>
#include <iostream>
#include <stdexcept>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct order {
    std::int64_t id;
    std::string item;
};
using orders = pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::generated<&order::id>>;

struct visit {
    int site, number;
};
using visits = pdb::table<"visits", visit, pdb::primary_key<&visit::site, &visit::number>, pdb::shard_by<&visit::site>>;
using shop = pdb::schema_of<orders, visits>;

constexpr auto of_site = pdb::from<visits> | pdb::where(pdb::col<&visit::site> == "site"_arg);
static_assert(pdb::one_shard<of_site>);

// The socket stays bound but never listens, so the system gives the port to nobody else and the node can still use it.
std::string reserve_address() {
    int const descriptor = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    if (bind(descriptor, generic, size) != 0 || getsockname(descriptor, generic, &size) != 0 ||
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0)
        throw std::runtime_error("cannot reserve a port");
    return "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
}

int main() {
    std::string const peers = "1=" + reserve_address() + ",2=" + reserve_address() + ",3=" + reserve_address();
    auto const start = [&](int node) {
        // The long timeouts prevent elections and failed requests on a busy machine.
        return pdb::open<shop>(
            "node" + std::to_string(node),
            {.cluster = {.node = node,
                         .peers = peers,
                         .settings = "phantomdb.election_timeout = 2s\nphantomdb.cluster_timeout = 60s",
                         .timeout = std::chrono::seconds(100)}});
    };
    std::vector<std::future<pdb::database<shop>>> starting;
    for (int node : {1, 2, 3}) starting.push_back(std::async(std::launch::async, start, node));
    std::vector<pdb::database<shop>> nodes;
    for (auto& node : starting) nodes.push_back(node.get());

    for (int writer : {0, 1, 2}) {
        auto const id = nodes[writer].insert(order{0, "an item from node " + std::to_string(writer + 1)});
        std::cout << nodes[(writer + 1) % 3].find<orders>(id).value().item << '\n';
        nodes[writer].insert(visit{7, writer});
    }
    std::cout << nodes[0].run<of_site>("site"_arg = 7).size() << " visits\n";
}
