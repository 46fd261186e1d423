-- The values of tsvector, unaccent, and indexes using bloom.
select v::tsvector from unnest(array['', '  ', 'b a  b', 'a:3,1A,2b,4C,5d,6*', 'a:1 a:1B a:2 a', 'a:99999', 'ü ä z ab a', ':a', 'a,b',
    $$'two words':1 'it''s' it's$$, $$a\ b 'c\'d' e\\f$$, $$'a'b$$]) v;
select ('a:' || string_agg(n::text, ','))::tsvector from generate_series(300, 1, -1) n;
select 'a:'::tsvector;
select 'a:0'::tsvector;
select 'a:1,'::tsvector;
select 'a:1x'::tsvector;
select 'a:1AB'::tsvector;
select $$'a$$::tsvector;
select $$''$$::tsvector;
select $$a\$$::tsvector;
select repeat('a', 3000)::tsvector;

create table page (words tsvector unique default 'b a', more tsvector[], title text);
insert into page select unnest(array['a', 'b', 'ab', 'a c', 'a:1', 'a:2', 'a:1A', 'a:1,2', 'ab:1', 'abcdef', '', 'a:1 b', 'a b:1', 'a bc']::tsvector[]);
insert into page (more) values ('{"b a:1", NULL}') returning *, to_json(words);
insert into page values ('c a');
create index on page using gin (words);
create index on page using gin ((title::tsvector));
select words, words < 'a:1' from page order by words;
select words from page where words = 'a:2,1';
select data_type, udt_name, column_default from information_schema.columns where table_name = 'page';

create extension unaccent;
select unaccent('Hôtel Straße, Ærø, Łódź, Việt; ёй άῷ 日本語が ½ “℃” → ' || U&'e\0301\00a0'), unaccent(''), unaccent(null);
select n, unaccent(chr(n)) from generate_series(128, 879) n;
select public.unaccent('public.unaccent', 'é'), unaccent('unaccent', 'é');
select unaccent('other', 'é');
create index on page (unaccent(title));
create view plain as select unaccent(title) from page;
drop extension unaccent;

create index signature on page using bloom (title);
create extension bloom;
create index signature on page using bloom (title) with (length = 80, col1 = 3);
create index on page using bloom (title) with (col33 = 3);
create unique index on page using bloom (title);
select pg_get_indexdef(c.oid), amname from pg_class c join pg_am a on a.oid = relam where relname = 'signature';
drop extension bloom;
drop extension bloom cascade;
select to_regclass('signature');
