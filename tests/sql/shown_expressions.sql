-- Defaults and conditions are shown as PostgreSQL spells them, however they were written.
create type mood as enum ('sad', 'fine');
create domain amount as numeric(8, 2) default 1+1 check (value>0);
create domain small as amount check (value between 1 and 9.5);
create table d (
    a int default -1, b bigint default 5000000000, c int default '7', e bigint default '7', f numeric(5, 2) default 1.50,
    g numeric default '0', h float8 default 0.5, i bool default 't', j bool default FALSE, k varchar(5) default 'it''s',
    l char(2) default 'x', m text default 'a\b', n date default '2020-1-2', o timestamp default current_timestamp,
    p timestamptz default NOW(), q timestamp default (now() at time zone 'utc'), r jsonb default '{"b":1,"a":[]}',
    s int[] default array[]::int[], t text[] default array['a','b'], u mood default 'sad', v interval default interval '90 minutes',
    w uuid default gen_random_uuid(), x timestamptz default current_timestamp(3) + '1 day', y serial, z text default md5(random()::text),
    aa int generated always as (a*2+c) stored, ab text generated always as (k || ' ' || m) stored, ac amount default 3,
    ad varchar default cast('a' as varchar(3)), ae bytea default '', af real default -1.5, ag mood[] default '{sad}', ah int default ((3)));
select adnum, pg_get_expr(adbin, adrelid), pg_get_expr(adbin, adrelid, true) from pg_attrdef where adrelid = 'd'::regclass order by 1;

create table c (i int, s smallint, b bigint, n numeric(6, 2), f float8, r real, v varchar(9), t text, h char(2), "On" date, m mood, a int[],
    j jsonb, y bool, d amount,
    check (i>=0), check (s > 0 and b < 10 or not y), check (n > 0), check (f <= 1 and r > 0), check (v <> ''), check (h = 'a'),
    check (i between 1 and 5), check (i not between s and b), check (i in (1, 2)), check (v in ('a', 'b')), check (t not in ('a', 'b')),
    check (m in ('sad')), check (m in ('sad', 'fine')), check (b in (1, 2)), check (v like 'a%' and t not ilike '%b'), check (v ~* '^a'),
    check (char_length(v) > 1), check ((i + 1) * 2 - (s - 1) > b / 2 % 3), check (-i < 0), check ("On" > '2000-01-01'),
    check ("On" <= current_date), check (t is not null or y is true), check (i is distinct from 3), check (coalesce(n, 0) < greatest(i, 1)),
    check (nullif(t, '') = lower(v)), check (i = any (a)), check (i <> all ('{1,2}')), check (a @> '{1}'), check (j ->> 'k' = 'v'),
    check (case when y then i else 0 end = 0), check (case t when 'a' then true end), check (d > 1), check (i::text <> t), check (y),
    check ((i + 1)::numeric > n), check (trim(t) = t), check (extract(year from "On") > 1900), check (position('@' in t) > 0),
    check (substring(t from 1 for 2) = 'ab'), check ((i is null) = (s is null)), check (not (i = 1 or s = 1) and i in (3, 4)), check (i::amount > 0));
select conname, conkey, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) from pg_constraint where connamespace = 'public'::regnamespace order by 1;
select pg_get_expr(typdefaultbin, 0) from pg_type where typname = 'amount';
set search_path = '';
select pg_get_expr(adbin, adrelid) from pg_attrdef where adrelid = 'public.d'::regclass order by adnum;
