-- Text search configurations and dictionaries.
select cfgname, obj_description(oid, 'pg_ts_config'), pg_ts_config_is_visible(oid) from pg_ts_config order by 1;
select dictname, dictinitoption, obj_description(oid, 'pg_ts_dict') from pg_ts_dict order by 1;
select mapcfg::regconfig, maptokentype, mapseqno, mapdict::regdictionary from pg_ts_config_map;
select * from pg_ts_parser;

create extension unaccent;
create schema words;
create text search dictionary words.stop (template = pg_catalog.simple, stopwords = english, accept = false);
create text search dictionary stem (template = snowball, language = 'French');
create text search dictionary bad (template = snowball);
create text search dictionary bad (template = snowball, language = klingon);
create text search dictionary bad (template = simple, other = 1);
create text search dictionary bad (template = simple, stopwords = '../english');
-- any message
create text search dictionary bad (template = synonym, synonyms = missing);
create text search dictionary bad (template = other);
create text search dictionary bad (accept = true);
select ts_lexize('words.stop', 'The'), ts_lexize('words.stop', 'ship'), ts_lexize('unaccent', 'é'), unaccent('unaccent'::regdictionary, 'é');

create text search configuration mine (copy = english);
-- any message
create text search configuration mine (parser = default);
create text search configuration bad (parser = default, copy = english);
alter text search configuration mine alter mapping for word, asciiword with unaccent, words.stop, stem;
alter text search configuration mine drop mapping for uint, email;
alter text search configuration mine drop mapping for uint;
alter text search configuration mine drop mapping if exists for uint;
alter text search configuration mine add mapping for tag with simple;
-- any message
alter text search configuration mine add mapping for tag with simple;
alter text search configuration mine add mapping for other with simple;
select to_tsvector('mine', 'Thé Hôtels 12 <B> chevaux'), phraseto_tsquery('mine', 'hôtel the chevaux'), ts_headline('mine', 'Hôtels', 'hotel');
select * from ts_debug('mine', 'the Hôtels chevaux');

-- Stored expressions and prepared statements follow ALTER.
create domain meaningful as text check (length(to_tsvector('mine', value)) > 0);
create table note (id int primary key, body text, language regconfig default 'mine',
    a tsvector generated always as (to_tsvector('mine', body)) stored, b tsvector generated always as (to_tsvector(language, body)) stored);
create index by_words on note (to_tsvector('mine', body));
create view vectors as select id, to_tsvector('mine', body) from note;
prepare ask as select to_tsvector('mine', 'the chevaux'), to_tsvector('the chevaux');
set default_text_search_config = mine;
insert into note values (1, 'the chevaux') returning *;
execute ask;
select 'the'::meaningful;
begin;
alter text search configuration mine alter mapping replace stem with simple;
select to_tsvector('mine', 'the chevaux'), to_tsvector('the chevaux');
rollback;
execute ask;
alter text search dictionary words.stop (stopwords, accept = 1);
select dictinitoption from pg_ts_dict where dictname = 'stop';
insert into note values (2, 'the chevaux') returning *;
select 'the'::meaningful;
select * from vectors order by id;
delete from note where id = 1;
select id from note where to_tsvector('mine', body) = 'the:1 chevaux:2';
reset default_text_search_config;

-- Names, owners and dependencies
alter text search configuration mine rename to english;
select pg_get_indexdef('by_words'::regclass), language, pg_ts_config_is_visible(language) from note;
alter text search configuration public.english set schema words;
comment on text search configuration words.english is 'ours';
select obj_description('words.english'::regconfig, 'pg_ts_config'), * from vectors;
select pg_describe_object(classid, objid, 0), pg_describe_object(refclassid, refobjid, 0) from pg_depend
where classid = 'pg_ts_config'::regclass and objid > 16384 or refclassid = 'pg_ts_config'::regclass;
create role text_search_owner;
set role text_search_owner;
select 'words.english'::regconfig;
alter text search dictionary stem (language = german);
drop text search dictionary stem;
create text search dictionary theirs (template = simple);
reset role;
alter text search dictionary stem owner to text_search_owner;
drop role text_search_owner;
reassign owned by text_search_owner to postgres;
drop role text_search_owner;
-- any message
drop text search dictionary stem;
-- any message
drop extension unaccent;
set client_min_messages = warning;
drop text search dictionary stem cascade;
reset client_min_messages;
select attname from pg_attribute where attrelid = 'note'::regclass and attnum > 0 and not attisdropped;
select to_regclass('vectors'), to_regclass('by_words');
drop text search configuration if exists words.english;
drop schema words cascade;
