/// @file The C++ client's runner for the SDK scenarios (sdk/conformance/README.md). It makes calls, and checks nothing.
#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/client.hpp>

#include <boost/json.hpp>

#include <chrono>
#include <future>
#include <iostream>
#include <thread>

namespace {

namespace pdb = phantomdb;
namespace client = pdb::client;
namespace json = boost::json;

struct ticket {
    int id = 0;
    std::string title;
};
using tickets = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::id>, pdb::generated<&ticket::id>>;

std::optional<client::pool> servers;
std::optional<pdb::database<pdb::schema_of<tickets>>> db;

std::string text(json::value const& value) { return value.is_null() ? "" : std::string(value.as_string()); }
json::value parsed(std::optional<std::string> const& text) { return text ? json::parse(*text) : json::value(); }
json::value parsed(std::vector<std::string> const& texts) {
    json::array values;
    for (std::string const& text : texts) values.push_back(json::parse(text));
    return values;
}
pdb::time_limit deadline_of(json::object const& request) {
    return pdb::time_limit(static_cast<std::int64_t>(request.at("deadline").to_number<double>() * 1000));
}
[[noreturn]] void throw_from_work() { throw pdb::error(pdb::errc::connection_failure, "thrown by work"); }

json::object reply(pdb::function_ref<json::value()> call) {
    constexpr char const* kinds[] = {"other",    "unique",  "foreign_key", "check",          "not_null",
                                     "conflict", "timeout", "unavailable", "unknown_outcome"};
    try {
        return {{"value", call()}};
    } catch (pdb::error const& failure) {
        auto const* const unknown = dynamic_cast<client::outcome_unknown const*>(&failure);
        json::object const fields{{"kind", kinds[static_cast<int>(client::kind_of(failure))]},
                                  {"message", failure.message},
                                  {"sqlstate", failure.code.view()},
                                  {"constraint", failure.constraint_name},
                                  {"hint", failure.hint},
                                  {"transaction_id", unknown != nullptr ? unknown->transaction_id : ""}};
        return {{"error", fields}};
    }
}

json::object play(json::array const& statements, client::transaction_options const& options) {
    int attempts = 0;
    std::optional<client::transaction> previous;
    std::atomic<bool> is_cancelled{false};
    pdb::cancellable const scope(&is_cancelled);
    auto const work = [&](client::transaction& tx) {
        ++attempts;
        json::value value;
        for (json::value const& statement : statements) {
            std::string const sql = text(statement), word = sql.substr(0, sql.find(' '));
            auto const ignore_errors = [&](std::optional<client::transaction> handle) {
                if (handle) reply([&] { return json::value(handle->query(sql.substr(word.size())).size()); });
            };
            if (word == "throw") throw_from_work();
            else if (word == "cancel") is_cancelled = true;
            else if (word == "sleep") std::this_thread::sleep_for(std::chrono::milliseconds(300));
            else if (word == "stale") ignore_errors(std::exchange(previous, tx));
            else if (word == "try") ignore_errors(tx);
            else if (word == "select") value = tx.query(sql)[0][0].text();
            else tx.query(sql);
        }
        return value;
    };
    json::object result = reply([&] { return servers->transact(work, options); });
    result["attempts"] = attempts;
    return result;
}

json::value transact(json::object const& request) {
    using enum pdb::mvcc::isolation;
    client::transaction_options options{.read_only = request.at("read_only").as_bool(),
                                        .deadline = deadline_of(request)};
    if (std::string const level = text(request.at("isolation")); !level.empty())
        options.isolation = level == "serializable"      ? serializable
                            : level == "repeatable read" ? repeatable_read
                                                         : read_committed;
    std::vector<std::future<json::array>> clients;
    for (json::value const& statements : request.at("clients").as_array()) {
        clients.push_back(std::async(std::launch::async, [&] {
            json::array results;
            for (auto times = request.at("times").as_int64(); times > 0; --times)
                results.push_back(play(statements.as_array(), options));
            return results;
        }));
    }
    json::array results;
    for (auto& thread : clients) results.push_back(thread.get());
    return results;
}

json::value watch(json::object const& request) {
    client::change_stream stream(*servers, text(request.at("name")), text(request.at("since")));
    json::array changes;
    for (auto times = request.at("times").as_int64(); times > 0; --times) {
        client::json_change const change = stream.next(std::chrono::minutes(1)).value();
        changes.push_back(json::array{change.table, change.operation, parsed(change.before), parsed(change.after),
                                      parsed(change.document)});
    }
    return {{"changes", changes}, {"position", stream.position()}};
}

json::value call_collection(client::documents const& collection, json::object const& request) {
    std::string const call = text(request.at("documents"));
    json::array const& arguments = request.at("arguments").as_array();
    json::object given = request.at("options").as_object();
    if (json::value* const sort = given.if_contains("sort")) {
        for (json::value& key : sort->as_array()) key = json::object{{text(key.at(0)), key.at(1)}};
    }
    std::string const first = json::serialize(arguments.front()), last = json::serialize(arguments.back()),
                      options = json::serialize(given);
    if (call == "insert") return parsed(collection.insert(first).at(0));
    if (call == "insert_many") return parsed(collection.insert(first));
    if (call == "get") return parsed(collection.get(first));
    if (call == "find") return parsed(collection.find(first, options));
    if (call == "update") return collection.update(first, last, options);
    if (call == "update_one") return parsed(collection.update_one(first, last, options));
    if (call == "delete") return collection.erase(first);
    if (call == "count") return collection.count(first);
    if (call == "distinct") return parsed(collection.distinct(text(arguments[0]), last));
    return parsed(collection.aggregate(first));
}

json::value documents(json::object const& request) {
    std::string const name = text(request.at("name")), within = text(request.at("within"));
    if (within.empty()) return call_collection({*servers, name}, request);
    return servers->transact([&](client::transaction& tx) {
        json::value value = call_collection({tx, name}, request);
        if (within == "throw") throw_from_work();
        return value;
    });
}

json::value write_objects(json::object const& request) {
    static constexpr auto upsert = pdb::insert_into<tickets> | pdb::on_conflict<&ticket::id>();
    std::vector<ticket> const objects(request.at("count").to_number<std::size_t>());
    if (request.at("call") == "upsert") return db->run<upsert>(pdb::objects(objects));
    return (request.at("call") == "save" ? db->save(objects) : db->insert(objects)).size();
}

json::value obey(json::object const& request) {
    constexpr char const* outcomes[] = {"committed", "aborted", "in progress", "unknown"};
    std::string const op = text(request.at("op"));
    if (op == "transact") return transact(request);
    if (op == "watch") return watch(request);
    if (op == "documents") return documents(request);
    if (op == "objects") return write_objects(request);
    if (op == "outcome") return outcomes[static_cast<int>(servers->outcome(text(request.at("id"))))];
    if (op == "health") {
        client::health_report const report = servers->health(deadline_of(request));
        return {{"ok", !report.failure},
                {"leader", report.leader.value_or(0)},
                {"nodes", report.nodes.size()},
                {"connections", report.connections},
                {"idle", report.idle}};
    }
    if (op == "open") db = pdb::open<pdb::schema_of<tickets>>(text(request.at("url")), {.migrate = true});
    else servers = client::pool(text(request.at("url")), {.pool_size = request.at("size").to_number<std::size_t>()});
    return nullptr;
}

}  // namespace

int main() try {
    for (std::string line; std::getline(std::cin, line);)
        std::cout << reply([&] { return obey(json::parse(line).as_object()); }) << '\n' << std::flush;
} catch (std::exception const& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
