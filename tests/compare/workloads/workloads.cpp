#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "compare/workloads/workload.hpp"

namespace phantomdb::compare {
namespace {

// The queue and the bank have three accounts, so that most transactions wait for another one. The ledger records
// every amount that an account is owed.

std::string const create_accounts = "create table account (id int primary key, balance bigint not null)";
std::string const create_ledger = "create table ledger (account int not null, amount int not null)";

struct transfer {
    explicit transfer(workload_session& session) {
        int const source = session.random.below(3);
        from = std::to_string(source + 1);
        to = std::to_string((source + session.random.between(1, 2)) % 3 + 1);
        amount = session.number(1, 60);
    }

    std::string debit() const { return "update account set balance = balance - " + amount + " where id = " + from; }
    std::string credit() const { return "update account set balance = balance + " + amount + " where id = " + to; }
    std::string entries() const { return "values (" + from + ", -" + amount + "), (" + to + ", " + amount + ")"; }

    std::string from, to, amount;
};

/// Commits, or now and then rolls back. Returns `tally` if the transaction has committed, else 0.
int end_transaction(workload_session& session, int tally) {
    bool const commits = !session.random.one_in(8);
    session.run(commits ? "commit" : "rollback");
    return commits ? tally : 0;
}

// A queue: two producers add jobs, two workers delete and credit them, and transfers make the workers wait.

int produce_job(workload_session& session) {
    std::string const account = session.number(1, 3), amount = session.number(1, 999),
                      priority = session.number(1, 999);
    session.run("with added as (insert into job (account, amount, priority) values (" + account + ", " + amount + ", " +
                priority + ") returning account, amount) insert into ledger select * from added");
    return 1;
}

int transfer_unchecked(workload_session& session) {
    transfer const order(session);
    session.run("begin");
    session.run(order.debit());
    session.run(order.credit());
    session.run("insert into ledger " + order.entries());
    return end_transaction(session, 2);
}

workload queue(std::string name, std::string const& claim_and_credit) {
    auto const work = [claim_and_credit](workload_session& session) {
        session.run(claim_and_credit);
        return 0;
    };
    return {
        std::move(name),
        {create_accounts, create_ledger,
         "create table job (id serial primary key, account int not null, amount int not null, priority int not null)",
         "insert into account values (1, 0), (2, 0), (3, 0)", "insert into job values (0, 1, 5, 0)",
         // The backlog keeps the workers busy, and every new job outranks it.
         "insert into job select -i, i % 3 + 1, i, 1000 from generate_series(1, 99) i",
         "insert into ledger select account, amount from job"},
        "account, ledger, job",
        {produce_job, work, work, transfer_unchecked, produce_job},
        "select * from (select id, balance, "
        "(select coalesce(sum(amount), 0) from job where job.account = a.id) as queued, "
        "(select coalesce(sum(amount), 0) from ledger where ledger.account = a.id) as owed from account a) sums "
        "where balance + queued <> owed",
        "select count(*) - 100 from ledger",
        "select count(*) < 100 from job where id <= 0"};
}

std::string credit_by_account(std::string const& claim) {
    return "with claimed as (" + claim +
           " returning *) update account set balance = balance + total "
           "from (select account, sum(amount) as total from claimed group by account) sums where sums.account = id";
}

// A bank: transfers in three styles never overdraw an account, and never create or lose money.

int transfer_if_covered(workload_session& session) {
    transfer const order(session);
    session.run("begin");
    if (session.run(order.debit() + " and balance >= " + order.amount).tag != "UPDATE 1")
        return end_transaction(session, 0);
    session.run(order.credit());
    session.run("insert into ledger " + order.entries());
    return end_transaction(session, 2);
}

int transfer_in_one_statement(workload_session& session) {
    transfer const order(session);
    return std::stoi(
        session
            .run("with debit as (" + order.debit() + " and balance >= " + order.amount + " returning id), credit as (" +
                 order.credit() +
                 " and exists (select from debit) returning id), entries as (insert into ledger select e.* from (" +
                 order.entries() + ") e, credit returning 1) select count(*) from entries")
            .value());
}

int transfer_by_reading(workload_session& session) {
    transfer const order(session);
    session.run("begin");
    // Above READ COMMITTED, the isolation level alone must prevent a lost update.
    auto const balance_of = [&](std::string const& id) {
        std::string const lock = session.is_read_committed() ? " for update" : "";
        test::sql_result const account = session.run("select balance from account where id = " + id + lock);
        if (account.rows.size() != 1) throw std::runtime_error("account " + id + " was not found exactly once");
        return std::stoi(account.value());
    };
    int const amount = std::stoi(order.amount), source = balance_of(order.from), target = balance_of(order.to);
    if (source < amount) return end_transaction(session, 0);
    session.run("update account set balance = " + std::to_string(source - amount) + " where id = " + order.from);
    session.run("update account set balance = " + std::to_string(target + amount) + " where id = " + order.to);
    session.run("insert into ledger " + order.entries());
    return end_transaction(session, 2);
}

/// Changes the primary key of an account. A transfer that waits for the row must follow it to its new key.
int renumber_account(workload_session& session) {
    session.run("begin");
    session.run("update account set number = default where id = " + session.number(1, 3));
    return end_transaction(session, 0);
}

workload bank(std::string name, std::string const& create_table, workload_transaction const& fourth_session) {
    return {
        std::move(name),
        {create_table, create_ledger, "insert into account values (1, 100), (2, 100), (3, 100)"},
        "account, ledger",
        {transfer_if_covered, transfer_in_one_statement, transfer_by_reading, fourth_session},
        "select * from (select id, balance, (select sum(balance) from account) as total, "
        "(select 100 + coalesce(sum(amount), 0) from ledger where ledger.account = a.id) as owed from account a) sums "
        "where balance < 0 or balance <> owed or total <> 300",
        "select count(*) from ledger",
        "select exists (select from ledger)"};
}

// Invoice numbers run from 1 without gaps or duplicates, despite rollbacks. No unique index hides a duplicate.

int number_from_counter(workload_session& session) {
    session.run("begin");
    std::string const number = session.run("update counter set latest = latest + 1 returning latest").value();
    session.run("insert into invoice values (" + number + ")");
    return end_transaction(session, 1);
}

int number_in_one_statement(workload_session& session) {
    session.run(
        "with taken as (update counter set latest = latest + 1 returning latest) insert into invoice select * from "
        "taken");
    return 1;
}

int number_from_locked_counter(workload_session& session) {
    session.run("begin");
    std::string const number = session.run("select latest + 1 from counter for update").value();
    session.run("insert into invoice values (" + number + ")");
    session.run("update counter set latest = " + number);
    return end_transaction(session, 1);
}

int number_under_table_lock(workload_session& session) {
    // LOCK TABLE takes no snapshot, so at every isolation level the INSERT sees the invoice of the previous holder.
    session.run("begin");
    session.run(std::string("lock table invoice") + session.random.pick({"", " in exclusive mode"}));
    session.run("insert into invoice select coalesce(max(number), 0) + 1 from invoice");
    return end_transaction(session, 1);
}

/// At most one session may run this, because its lock conflicts only with those of `number_under_table_lock`.
int number_between_table_locks(workload_session& session) {
    session.run("begin");
    // Under READ COMMITTED, the INSERT itself waits for the lock, and takes its snapshot afterwards.
    if (!session.is_read_committed()) session.run("lock table invoice in row exclusive mode");
    session.run("insert into invoice select coalesce(max(number), 0) + 1 from invoice");
    return end_transaction(session, 1);
}

workload invoices(std::string name, std::vector<workload_transaction> sessions) {
    return {std::move(name),
            {"create table invoice (number int not null)",
             "create table counter (id int primary key, latest int not null)", "insert into counter values (1, 0)"},
            "invoice, counter",
            std::move(sessions),
            "select count(*) as invoices, count(distinct number) as numbers, max(number) as highest from invoice "
            "having count(*) <> count(distinct number) or count(*) <> max(number)",
            "select count(*) from invoice",
            "select exists (select from invoice)"};
}

}  // namespace

std::vector<workload> const& workloads() {
    static std::vector<workload> const all{
        queue("queue, drained", credit_by_account("delete from job")),
        queue("queue, ten at a time",
              credit_by_account(
                  "delete from job where id in (select id from job order by id limit 10 for update skip locked)")),
        queue("queue, by priority",
              "with claimed as (delete from job where id = "
              "(select id from job order by priority, id limit 1 for update skip locked) returning *) "
              "update account set balance = balance + amount from claimed where claimed.account = account.id"),
        bank("bank", create_accounts, transfer_in_one_statement),
        bank("bank that renumbers accounts",
             "create table account (id int not null, balance bigint not null, number serial primary key)",
             renumber_account),
        invoices("invoice numbers from a counter",
                 {number_from_counter, number_in_one_statement, number_from_locked_counter}),
        invoices("invoice numbers under a table lock",
                 {number_under_table_lock, number_under_table_lock, number_between_table_locks}),
    };
    return all;
}

}  // namespace phantomdb::compare
