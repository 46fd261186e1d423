-- Indexes that call user functions. tests/search/function_indexes.py has what PostgreSQL does differently.
create type job_state as enum ('available', 'running', 'done');
create function state_in(mask bit(8), state job_state) returns boolean language sql immutable as $$
    select case state when 'available' then get_bit(mask, 7) when 'running' then get_bit(mask, 6) else 0 end = 1; $$;
create table job (id int primary key, k bytea, states bit(8), state job_state, tries int default 0);
create unique index job_key on job (k) where k is not null and states is not null and state_in(states, state);
insert into job values (1, 'a', '00000011', 'available'), (2, 'a', '00000011', 'done');
insert into job values (3, 'a', '00000011', 'running');
insert into job values (3, 'a', '00000011', 'running')
    on conflict (k) where k is not null and states is not null and state_in(states, state) do update set tries = 1 returning id;
insert into job values (3, 'a', '00000011', 'running') on conflict (k) where k is not null do nothing;
update job set state = 'done' where id = 1;
update job set state = 'running' where id = 2;
update job set state = 'running' where id = 1;
drop function state_in;
drop function state_in cascade;

create function squeeze(s text) returns text language sql as $$ select string_agg(w, '') from regexp_split_to_table(s, ' ') w $$;
create function canonical(s text) returns text language plpgsql immutable strict as $$
begin
    return s::int::text;
exception when others then
    return lower(squeeze(s));
end $$;
create table word (id int primary key, s text);
insert into word values (1, 'A b'), (2, '007'), (3, null);
create unique index on word (canonical(s));
select pg_get_indexdef('word_canonical_idx'::regclass);
create index on word (squeeze(s));
insert into word values (4, 'aB');
insert into word values (4, '7'), (5, 'c'), (6, 'C') on conflict (canonical(s)) do nothing returning id;
update word set s = s || ' x';
alter function canonical rename to normal_form;
alter table word rename s to spelling;
alter table word alter id type bigint;
delete from word where normal_form(spelling) = 'cx' returning id;
insert into word values (7, 'C X');
select id from word where normal_form(spelling) in ('abx', 'cx') order by id;

-- Arguments in another order, defaults, strictness, recursion, polymorphism and converted results.
create function difference(a int, b int default 100) returns bigint immutable return b - a;
create function or_zero(a int) returns int language sql immutable strict as 'select coalesce(a, 0)';
create function digits(a int) returns int language sql immutable as 'select case when a >= 10 then 1 + digits(a / 10) else 1 end';
create function head(anyarray) returns anyelement language sql immutable as 'select $1[1]';
create table n (a int, b int, c int, d text[]);
create unique index on n (difference(b => a, a => 1));
create unique index on n (or_zero(b));
create unique index on n (digits(c)) where difference(c) < 0;
create unique index on n (head(d));
insert into n values (5, null, 101, '{x,y}'), (6, null, 100, '{y}');
insert into n (c) values (999);
insert into n (d) values ('{x}');
insert into n (a) values (5) on conflict do nothing;

create function around(a int) returns int4range language plpgsql immutable as 'begin return int4range(a - 2, a + 2); end';
create table spaced (a int, exclude using gist (around(a) with &&));
insert into spaced values (1), (5);
insert into spaced values (8);
drop function around;
drop function around cascade;
insert into spaced values (8);
