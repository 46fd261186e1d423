-- Applications store these hashes and derive lock keys from them, so every bit counts.
select hashtext('a'), hashtextextended('a', 0), hashtext(null), hashtext('a '::char(4)), hashtext('a '::varchar);
select n, seed, hashtext(t), hashtextextended(t, seed), hashname(t::name), hashnameextended(t::name, seed),
    hashbpchar(t::char(60)), hashbpcharextended(t::char(60), seed)
from generate_series(0, 40) n, left('the süß ships 船 of the slow grey harbour', n) t,
    unnest('{0,1,-1,81985529216486895}'::int8[]) seed
order by 1, 2;
select n, hashint8(n), hashint8extended(n, n)
from unnest('{0,1,-1,2147483648,-2147483649,9223372036854775807,-9223372036854775808}'::int8[]) n;
select hashint2(n), hashint4(n), hashoid(n::int::oid), hashint2extended(n, 7), hashint4extended(n, 7), hashoidextended(n::int::oid, 7)
from unnest('{0,1,-1,32767,-32768}'::int2[]) n;
select time_hash('12:34:56.7'), time_hash_extended('24:00', 3), timestamp_hash('1999-01-02'), timestamp_hash_extended('infinity', 3);

create table jobs (name text, bucket int generated always as (hashtext(name) & 7) stored);
create index on jobs (hashtext(name));
insert into jobs values ('mail'), ('report');
select *, pg_try_advisory_xact_lock(hashtext(name)) from jobs where hashtext(name) = hashtext('mail');
