-- Partial and expression indexes: what they refuse, what they find, and how they follow their table.
create table person (id int primary key, email varchar(40), state text, age int, gone boolean, doc jsonb);
insert into person select i, 'User' || i, case when i % 100 = 0 then 'open' else 'done' end, nullif(i % 90, 0), i % 2 = 0,
    jsonb_build_object('k', i % 500) from generate_series(1, 2000) i;
create unique index on person (lower(email)) where not gone;
create index open_age on person (age) where state = 'open';
create index old on person (state) include (email) with (fillfactor = 70) where age > 85;
create index on person ((doc ->> 'k'), (age + 1) desc);
create index on person using hash (upper(state));
create index listed on person (email varchar_pattern_ops) where age in (1, 2, 3) and email is not null;
select indexrelid::regclass, indnatts, indnkeyatts, indkey, indoption, indcollation, indexprs is null, indpred is null
    from pg_index where indrelid = 'person'::regclass order by indexrelid;
select pg_get_indexdef('old'::regclass), pg_get_indexdef('person_upper_idx'::regclass), pg_get_indexdef('old'::regclass, 2, true);
select attname, atttypid::regtype from pg_attribute where attrelid = 'person_expr_expr1_idx'::regclass order by attnum;
select opcname, opcdefault from pg_index join pg_opclass o on o.oid = indclass[0] where indexrelid = 'listed'::regclass;
alter index old set (fillfactor = 80, deduplicate_items = off);
select reloptions from pg_class where relname = 'old';
alter index old reset (fillfactor);
select pg_get_indexdef('old'::regclass);

insert into person (id, email, gone) values (3001, 'USER1', false);
insert into person (id, email, gone) values (3001, 'USER1', true), (3002, 'USER1', null), (3003, 'USER2', false);
update person set gone = false where id = 3001;
update person set id = -id where id in (1, 100);
select id from person where lower(email) = 'user1' order by id;
select id from person where lower(email) = 'user1' and gone = false;
select id from person where lower(email) = 'user1' and gone is not true order by id;
select id from person where lower(email) in ('user1', 'user2', 'user4') and not gone order by id;
select email from person where not gone order by lower(email) desc limit 3;
-- The same statement with other constants must not keep the index.
select count(*) from person where state = 'open' and age = 10;
select count(*) from person where state = 'open' and age = 20;
select count(*) from person where state = 'done' and age = 10;
select count(*) from person where age > 87;
select count(*) from person where age > 84;
select count(*) from person where age >= 85;
select count(*) from person where age = 86 or age = 3;
select count(*) from person where age in (1, 3) and email > 'A';
select count(*) from person where age in (1, 4) and email > 'A';
select count(*) from person where age not in (1, 2, 3) and email > 'A';
select id from person where doc ->> 'k' = '7' and age + 1 > 10 order by id;
select id from person where doc ->> 'j' = '7' and age + 1 > 10 order by id;
select min(age), max(age), min(state) from person;
select age from person order by age limit 2;
select count(*) from (values ('user1'), ('user4')) v (e) left join person on lower(email) = e;
select e, id from (values ('user1'), ('user4')) v (e) left join person on lower(email) = e and not gone order by e;
prepare by_state (text) as select count(*) from person where state = $1;
execute by_state('open');
execute by_state('done');

insert into person (id, email, gone) values (4000, 'uSER3', false) on conflict (lower(email)) do nothing;
insert into person as p (id, email, gone) values (4000, 'uSER3', false), (4001, 'uSER3', true)
    on conflict (lower(email)) where not p.gone do update set age = 7 returning id, age;
insert into person (id, email, gone) values (4002, 'uSER3', false) on conflict do nothing;

alter table person rename age to years;
select pg_get_indexdef('old'::regclass);
alter table person alter years type bigint;
alter table person alter email type text;
select count(*) from person where years > 87;
select id from person where lower(email) = 'user3' and not gone;
alter table person drop state;
create table copied (extra int, like person including indexes);
insert into copied (id, email, gone) values (1, 'a', false), (2, 'A', false);
select indexname from pg_indexes where tablename in ('person', 'copied') order by 1;
reindex table person;
delete from person where id % 3 = 0;
select count(*) from person where doc ->> 'k' = '7';

create index on person ((random()));
create index on person (id) where now() > '2020-01-01';
create index on person (((select 1)));
create index on person (id) where years;
-- any message
create index on person (sum(id));
create index on person (lower(nope));
create index on person ((1 / (id - 2)));
create unique index on person ((id % 7));

-- Foreign keys neither refer to a partial index nor search one.
create table parent (a int, b int unique);
create unique index on parent (a) where b > 0;
create table child (a int references parent (a));
create table child (b int references parent (b), live boolean);
create index on child (b) where live;
insert into parent values (1, 1), (1, -1);
insert into child values (1, false);
delete from parent;
select count(*) from child left join parent on a = child.b;

create type mood as enum ('sad', 'glad');
create table day (m mood, n int, at timestamptz);
create unique index on day (n) where m = 'sad';
create unique index on day (((at at time zone 'Asia/Tokyo')::date));
create index on day ((m::text));
alter type mood rename value 'sad' to 'blue';
alter table day alter n type bigint;
insert into day values ('blue', 1), ('blue', 1);
insert into day (at) values ('2020-01-01 20:00Z'), ('2020-01-02 03:00Z');

-- Methods without an engine keep their definitions.
create index by_doc on person using gin (doc jsonb_path_ops) with (fastupdate = off);
create index by_range on person using brin (years);
create index by_words on person using gin (to_tsvector('english', email));
create unique index on person using gin (doc);
select pg_get_indexdef(c.oid), amname from pg_class c join pg_am a on a.oid = relam where relname in ('by_doc', 'by_range') order by 1;
update person set years = 200 where id = 2;
select id from person where years = 200;
drop index by_words;
