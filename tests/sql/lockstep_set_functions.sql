-- Set-returning functions in one select list are called in their order for each row, and only for the rows that are read.
create sequence s;
create function numbers(n int) returns setof bigint language sql as $$ select nextval('s') from generate_series(1, n) $$;
create function all_numbers(n int) returns setof bigint language plpgsql as
  $$ begin return query select nextval('s') from generate_series(1, n); end $$;

select generate_series(1, 5), numbers(6) limit 2;
select currval('s');
select generate_series(1, 1), numbers(6) limit 3;
select currval('s');
select numbers(2), numbers(3), numbers(1);
select generate_series(1, 2), numbers(3), currval('s');
select all_numbers(2), all_numbers(3);
select numbers(3), all_numbers(2), unnest(array['a', 'b', 'c', 'd']);
select n, generate_series(1, 2), numbers(n) from (values (0), (3), (4)) v (n) limit 6;
select currval('s');
select generate_series(1, 0), numbers(0);

begin;
declare c cursor for select unnest(array['a', 'b']), numbers(9);
fetch 3 from c;
select currval('s');
commit;

-- An error waits for its row.
create function failing() returns setof bigint language sql as $$ select nextval('s') / (3 - g) from generate_series(1, 5) g $$;
select generate_series(1, 5), failing() limit 2;
select generate_series(1, 5), failing();

-- In FROM, each function computes all of its rows.
select * from rows from (numbers(3), numbers(4)) limit 1;
select currval('s');
