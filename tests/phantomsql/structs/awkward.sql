-- Names, types and keys that are hard to declare in C++. Both PhantomDB and PostgreSQL load this script.
create schema "Other Side";
create type "Other Side".mood as enum ('new', 'PG-13', '', '1st', 'NEW', 'say "no"\');
create type vacant as enum ();
create domain amount as numeric(8, 2) not null default 1.5;
create domain price as amount check (value >= 0);
create domain tags as varchar(5)[];

create table "class" (
    "ID" serial primary key, id int, "delete" bool, errno int, "NULL" int, "Unit Price" price, "Größe" int, "имя" text,
    "2nd" serial, "?" int, __x int, std text, class_row int, mood "Other Side".mood not null default 'new', "HTTPCode" int
);
insert into "class" values (default, 2, true, 3, 4, 5.25, 6, 'я', 7, 8, 9, 's', 10, 'say "no"\', 404);

create table "odd""};
#error \" ("*/ ??/" text default '"\
#error', U&"\202Eflip" int, after_comment int, "
#error" inet);
insert into "odd""};
#error \" values (default, 1, 2);
comment on table "class" is E'First line\r#error\n#error ??/';
comment on column "class".id is E'It ends with a backslash \\ ';

create table types (
    id uuid primary key default gen_random_uuid(), dropped int, address inet, small smallint, big bigint, r real,
    d float8, n numeric, long numeric(50, 2), hundreds numeric(3, -2), bytes bytea, day date, t time, ts timestamp(0),
    tz timestamptz, span interval, code char(3), j json, jb jsonb, numbers int[], flags bool[], tags tags,
    moods "Other Side".mood[], vacant vacant, twice bigint generated always as (big * 2) stored
);
alter table types drop dropped;
insert into types values (default, '127.0.0.1', 1, 2, 0.5, 0.25, 1.50, 2.5, 1234, '\x00ff', '2024-02-29', '12:30',
    '2024-01-01 10:00', '2024-01-01 10:00+02', '1 mon 2 days', 'ab', '{"a":  1}', '[1, {"b": null}]', '{1,NULL}', '{t,f}',
    '{x,y}', '{new}');
insert into types default values;
create index by_address on types (address);
create index by_content on types using gin (jb, numbers);

create extension pg_trgm;
create extension btree_gist;
create table stay (id int primary key, room int, nights daterange, place point, remark varchar(80), extra jsonb);
insert into stay values (1, 7, '[2024-02-27,2024-03-01]', '(1.5,2)', 'Quiet rooms', '{"a": 1}');
create index stay_extra on stay using gin (extra jsonb_path_ops) where room is not null;
create index stay_nights on stay using gist (room, nights);
alter table stay add constraint stay_once exclude using gist (id with =, nights with &&);
create index stay_part on stay using gin (remark gin_trgm_ops);
create index stay_place on stay using gist (place);
create index stay_word on stay using gin (to_tsvector('english', remark));

create table team (code char(3) primary key, captain int, league int not null, rank int not null, unique (league, rank));
create table player (
    id int generated always as identity primary key, team char(3) not null references team on delete cascade,
    name varchar(20) not null unique, league int, rank int, active bool, level smallint check (level > 0),
    mentor bigint references player, shirt int unique deferrable,
    constraint straight foreign key (league, rank) references team (league, rank) on update cascade,
    constraint swapped foreign key (rank, league) references team (rank, league)
);
alter table team add foreign key (captain) references player on delete set null;
insert into team values ('NL', null, 1, 1);
insert into player (team, name, active, level) values ('NL', 'Ada', true, 1);
create index by_team on player (team) include (name);
create index by_level on player using hash (level);
create unique index playing on player (rank) where active and mentor is null and level = 1;
create index resting on player (rank) where not active and name <> 'it''s' and league is not null;
create index listed on player (league) where active = false and (mentor in (1) and shirt notnull);
create index either on player (league) where active or level = 1;
create index neither on player (league) where not (active and level = 1);
create index descending on player (level desc);
create index lowered on player (lower(name));
create index collated on "class" (std collate "en-x-icu");

create table host (address inet primary key, name text not null unique);
insert into host values ('127.0.0.1', 'here');
create table parent (id int primary key);
create table child (other int references parent) inherits (parent);
insert into child values (1);
create table hollow ();
create view captains as select captain from team;
create materialized view leagues as select league from team;
create table "Other Side".schema (mood "Other Side".mood primary key, player int references player);
insert into "Other Side".schema values ('PG-13', 1);

select format('create table wide (%s, primary key ("Column 70"))', string_agg(format('"Column %s" int', i), ', ' order by i))
from generate_series(1, 70) i \gexec
insert into wide ("Column 1", "Column 70") values (1, 70);

create table people (_id text primary key, doc jsonb not null);
insert into people values
    ('a', '{"firstName": "Ada", "age": 36, "home": {"city": "London"}, "score": 1, "mixed": 1, "class": 1, "seen": [true]}'),
    ('b', '{"firstName": "Bo", "score": 1.5, "mixed": "x", "pets": [{"kind": "cat"}], "lossy": [{"a": 1, "b c": 2}], "EOF": 1}');
create table drafts (_id text primary key, doc jsonb not null, foreign key (_id) references people);
