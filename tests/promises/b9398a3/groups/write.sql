update customers set balance = balance - id;
select sum(balance) from customers;
