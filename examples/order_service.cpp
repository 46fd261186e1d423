// An order system as a service would write it: a catalog, stock, orders with their lines, payments, a job queue for
// shipping, and the migration from its first version.
#include <phantomdb/phantomdb.hpp>

#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::as, pdb::assign, pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::where;

// Each id has a type of its own, so a strict schema refuses a query that mixes them up.
enum class customer_id : int {};
enum class order_id : std::int64_t {};
enum class stage { placed, paid, shipped };
template <>
struct pdb::column_type<stage> : pdb::text_enum<stage, "placed", "paid", "shipped"> {};
using money = pdb::decimal<10, 2>;

// The first version had customers alone, and did not know their countries.
namespace version_1 {
struct customer {
    customer_id id;
    std::string email;
};
using customers = pdb::table<"customers", customer, pdb::primary_key<&customer::id>, pdb::generated<&customer::id>>;
}  // namespace version_1

struct customer {
    customer_id id;
    std::string email, country;
};
struct category {
    std::string name;
    std::optional<std::string> parent;
};
struct product {
    std::string sku, title, category;
    money price;
};
struct stock {
    std::string sku;
    int count;
};
struct order {
    order_id id;
    customer_id buyer;
    stage state;
};
struct line {
    order_id of;
    std::string sku;
    int quantity;
    money price;
};
struct payment {
    std::string reference;
    order_id of;
};
struct job {
    std::int64_t id;
    order_id of;
    std::optional<int> worker;
};

constexpr auto is_not_oversold = col<&stock::count> >= 0;
constexpr auto is_waiting = pdb::is_null(col<&job::worker>);

using customers = pdb::table<"customers", customer, pdb::primary_key<&customer::id>, pdb::generated<&customer::id>,
                             pdb::unique<&customer::email>, pdb::default_value<&customer::country, "'NO'">>;
using categories = pdb::table<"categories", category, pdb::primary_key<&category::name>,
                              pdb::foreign_key<&category::parent, &category::name>>;
using products = pdb::table<"products", product, pdb::primary_key<&product::sku>,
                            pdb::foreign_key<&product::category, &category::name>>;
using stocks = pdb::table<"stocks", stock, pdb::primary_key<&stock::sku>, pdb::foreign_key<&stock::sku, &product::sku>,
                          pdb::check_constraint<"not_oversold", is_not_oversold>>;
using orders = pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::generated<&order::id>,
                          pdb::foreign_key<&order::buyer, &customer::id>>;
using lines =
    pdb::table<"lines", line, pdb::primary_key<&line::of, &line::sku>,
               pdb::cascading_foreign_key<&line::of, &order::id>, pdb::foreign_key<&line::sku, &product::sku>>;
using payments =
    pdb::table<"payments", payment, pdb::primary_key<&payment::reference>, pdb::foreign_key<&payment::of, &order::id>>;
using jobs =
    pdb::table<"jobs", job, pdb::primary_key<&job::id>, pdb::generated<&job::id>,
               pdb::foreign_key<&job::of, &order::id>, pdb::partial<pdb::index<"waiting_jobs", &job::id>, is_waiting>>;
using shop =
    pdb::database<pdb::strict_schema_of<customers, categories, products, stocks, orders, lines, payments, jobs>>;

// ---- writes ----

constexpr auto receive = pdb::insert_into<stocks> | pdb::on_conflict<&stock::sku>() |
                         assign<&stock::count>(col<&stock::count> + pdb::incoming<&stock::count>);
constexpr auto take_stock =
    from<stocks> | where(col<&stock::sku> == "sku"_arg) | assign<&stock::count>(col<&stock::count> - "count"_arg);
constexpr auto move_order = from<orders> | where(col<&order::id> == "id"_arg) | assign<&order::state>("to"_arg);
constexpr auto record_payment = pdb::insert_into<payments> | pdb::on_conflict<&payment::reference>();
constexpr auto claim_job = from<jobs> | where(is_waiting) | order_by(col<&job::id>) | pdb::take(1) |
                           pdb::for_update(pdb::skip_locked) | assign<&job::worker>("me"_arg) | select(col<&job::of>);
static_assert(pdb::must_use_index<claim_job, "waiting_jobs">);

/// Places an order for what is in stock, and leaves out the rest of the basket.
order_id place_order(shop const& db, customer_id buyer, std::vector<stock> const& basket) {
    return db.transact([&](shop::transaction& tx) {
        order_id const id = tx.insert(order{{}, buyer, stage::placed});
        for (stock const& wanted : basket) {
            auto const before = tx.savepoint();
            try {
                tx.insert(line{id, wanted.sku, wanted.count, tx.find<products>(wanted.sku).value().price});
                tx.run<take_stock>("sku"_arg = wanted.sku, "count"_arg = wanted.count);
            } catch (pdb::error const& failure) {
                if (failure.constraint_name != "not_oversold") throw;
                tx.rollback_to(before);
            }
            tx.release(before);
        }
        return id;
    });
}

/// A payment provider may report one payment twice. Returns false for a repetition.
bool pay(shop const& db, payment const& report) {
    return db.transact([&](shop::transaction& tx) {
        if (tx.run<record_payment>(pdb::objects(report)) == 0) return false;
        tx.run<move_order>("id"_arg = report.of, "to"_arg = stage::paid);
        tx.insert(job{0, report.of, {}});
        return true;
    });
}

/// Ships orders until the queue is empty. Workers pass each other instead of waiting.
void ship(shop const& db, int worker) {
    for (;;) {
        auto tx = db.begin();
        auto const claimed = tx.run<claim_job>("me"_arg = worker).first();
        if (!claimed) return;
        tx.run<move_order>("id"_arg = std::get<0>(*claimed), "to"_arg = stage::shipped);
        tx.commit();
    }
}

// ---- reads ----

struct position {
    std::string title;
    int quantity;
};
struct invoice {
    order_id id;
    stage state;
    customer buyer;
    std::vector<position> positions;
};

constexpr auto invoices =
    from<orders> | order_by(col<&order::id>) | pdb::after("cursor"_arg) | pdb::take(2) |
    select(col<&order::id>, col<&order::state>, as<"buyer">(pdb::one<customers>()),
           as<"positions">(pdb::many<lines>(pdb::join<products>(), select(col<&product::title>, col<&line::quantity>),
                                            order_by(col<&line::sku>))));
static_assert(not pdb::may_scan<invoices>);

struct branch {
    std::string name;
};
using subtree = pdb::table<"subtree", branch>;
constexpr auto per_product = from<lines> | pdb::group_by(col<&line::sku>) |
                             select(col<&line::sku>, as<"earned">(pdb::sum(col<&line::price>* col<&line::quantity>)));
using earnings = pdb::view<"earnings", per_product>;
constexpr auto best_sellers =
    from<subtree> |
    pdb::with_recursive<subtree>(
        pdb::union_all(from<categories> | where(col<&category::name> == "category"_arg) | select(col<&category::name>),
                       from<subtree> | pdb::join<categories>(col<&category::parent> == col<&branch::name>) |
                           select(col<&category::name>))) |
    pdb::join<products>(col<&product::category> == col<&branch::name>) |
    pdb::join<earnings>(earnings::col<"sku"> == col<&product::sku>) |
    select(as<"place">(pdb::over(pdb::rank(), order_by(pdb::desc(earnings::col<"earned">)))), col<&product::title>,
           earnings::col<"earned">) |
    order_by(pdb::asc<"place">);

void print_invoices(shop const& db) {
    for (auto page = db.run<invoices>(pdb::into<invoice>); !page.empty();
         page = db.run<invoices>(pdb::into<invoice>, "cursor"_arg = page.cursor())) {
        std::cout << "A page of invoices:\n";
        for (invoice const& one : page) {
            std::cout << "  " << static_cast<std::int64_t>(one.id) << " for " << one.buyer.email << " in "
                      << one.buyer.country << (one.state == stage::shipped ? ", shipped:" : ", open:");
            for (position const& part : one.positions) std::cout << " " << part.quantity << " x " << part.title << ";";
            std::cout << "\n";
        }
    }
}

int main() try {
    customer_id ada{};
    {
        auto old = pdb::open<pdb::schema_of<version_1::customers>>("order_service.phantom");
        ada = old.insert(version_1::customer{{}, "ada@example.com"});
    }
    // Opening adds the column, the unique key and seven tables, in one transaction.
    auto db = pdb::open<shop::schema_type>("order_service.phantom");
    customer_id const bo = db.insert(customer{{}, "bo@example.com", "SE"});
    db.insert(std::vector<category>{{"tools", {}}, {"saws", "tools"}, {"paint", {}}});
    db.insert(std::vector<product>{
        {"H1", "Hammer", "tools", "12.50"}, {"S1", "Bow saw", "saws", "21.00"}, {"P1", "Red paint", "paint", "8.90"}});
    db.run<receive>(pdb::objects(std::vector<stock>{{"H1", 2}, {"S1", 2}, {"P1", 9}}));
    db.run<receive>(pdb::objects(stock{"H1", 3}));

    order_id const first = place_order(db, ada, {{"H1", 1}, {"S1", 2}});
    order_id const second = place_order(db, bo, {{"S1", 1}, {"P1", 4}});  // The saws are sold out by now.
    place_order(db, bo, {{"H1", 4}});
    for (payment const& report : {payment{"A-1", first}, payment{"B-7", second}, payment{"A-1", first}})
        std::cout << "Payment " << report.reference << (pay(db, report) ? " is booked.\n" : " was booked before.\n");
    std::thread colleague([&] { ship(db, 2); });
    ship(db, 1);
    colleague.join();

    print_invoices(db);
    for (auto const& [place, title, earned] : db.run<best_sellers>("category"_arg = "tools"))
        std::cout << place << ". " << title << " earned " << earned << "\n";
} catch (std::exception const& failure) {
    std::cerr << failure.what() << "\n";
    return 1;
}
