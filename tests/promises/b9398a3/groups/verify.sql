select count(*), sum(balance) from customers where balance = 100 + id;
select count(*) from phantomdb_check();
