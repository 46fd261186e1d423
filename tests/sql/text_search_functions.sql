-- The functions of text search. tests/search/text_parser.py compares their algorithms on random input.
select to_tsvector('two slow harbours'), get_current_ts_config(), 'simple'::regconfig, 'english_stem'::regdictionary;
select to_tsvector('german', 'Die Häuser am Fluss'), to_tsvector('russian', 'Ёлками running'), to_tsvector('simple', '');
select to_tsvector('nowhere.english', 'a');
select to_tsvector('klingon', 'a');
select * from ts_debug('See http://docs.example/a?b=1, me@mail.example or <b>well-known</b> v1.2.3 -4.5e3 &amp; /usr/bin');
select ts_debug('simple', 'One'), ts_parse('default', 'two'), ts_lexize('english_stem', 'The'), ts_lexize('english_stem', 'Ships');
select * from ts_token_type('default');
select * from ts_parse('other', 'a');

-- The limits of words and positions
select to_tsvector(repeat('ship ', 300)), length(to_tsvector(repeat('ships', 300))), to_tsvector(repeat('a ', 16400) || 'ship ship');
select to_tsvector(t) from (values ('ship ' || repeat('x', 2047) || ' boat')) v (t);
select repeat('x', 2047)::tsquery;
select numnode((repeat('b | ', 5000) || 'c')::tsquery), 'c'::tsvector @@ ('c' || repeat(' | b', 5000))::tsquery;

-- Vectors
select setweight('a:1 b:2B c', 'A') || 'b:1'::tsvector, setweight('a:1 b:2', 'c', '{b,null}'), strip('a:1 b:2'), length('a b'::tsvector);
select ts_delete('a:1 b c', 'b'), ts_delete('a b c', '{c,null,a}'::text[]), tsvector_to_array('b a:1'), array_to_tsvector('{b,a,b}');
select 'a:1dB,2c7'::tsvector, U&'a\2003b'::tsvector;
select 'a:1Bd'::tsvector;
select array_to_tsvector('{a,null}');
select array_to_tsvector('{""}');
select ts_filter('a:1', '{x}');
select * from unnest('a:1A,3 b'::tsvector);
select unnest('a:2'::tsvector), unnest(array[1]);

-- Queries
select 'a'::tsquery && 'b | c', 'a'::tsquery || 'b', !! 'a & b'::tsquery, 'a'::tsquery <-> 'b <-> c', tsquery_phrase('a', 'b', 7);
select to_tsquery('ship <-> (the | of <2> the) <-> boat'), 'b:16381 c:16382'::tsvector @@ '!d <2> (b <-> c <2> !c)';
select tsquery_phrase('a', 'b', -1);
select to_tsquery('the') && 'a', !! plainto_tsquery(''), 'a:A'::tsquery = 'a:*', 'slow ships' @@ 'ship', 'ships'::text @@ 'ship'::tsquery;
select 'a'::tsquery @@@ 'a'::tsvector, ts_rank('a:1', 'a'), ts_rank_cd('{-1,0,0,1}', 'a:1 b:3A', 'a & b');
select ts_rank('{1,1}'::real[], 'a'::tsvector, 'a');
select ts_rank('{1,1,1,2}'::real[], 'a'::tsvector, 'a');
create table rule (target tsquery primary key, substitute tsquery);
insert into rule values ('ship', 'ship | boat'), ('slow & harbour', 'port'), ('a <2> b', 'c'), ('a <-> b', null);
select * from rule order by target;
select ts_rewrite('harbour & ship & slow', 'select * from rule order by target');
select ts_rewrite('a', 'select target from rule');

-- Headlines and JSON
select ts_headline('Two <i>slow</i> ships', 'ship'::tsquery), ts_headline('Two ships', 'ship'::tsquery, $$StartSel="a""", stopsel = 'b, ''c'$$);
select ts_headline('a', 'a'::tsquery, 'MaxWords=3');
select ts_headline('a', 'a'::tsquery, 'Other=3');
select ts_headline('a', 'a'::tsquery, 'MaxWords');
select to_tsvector(d), to_tsvector('simple', d::jsonb), json_to_tsvector(d, '"all"'), jsonb_to_tsvector(d::jsonb, '["key", "numeric"]'),
    ts_headline(d, 'ship'::tsquery), ts_headline('english', d::jsonb, 'ship', 'StartSel=[')
from unnest(array['{"ships": ["slow ships", "the", 1e2, {}], "b": {"c": "a \"ship\"", "d": true, "e": null}}', '"ship"', '[]']::json[]) d;
select jsonb_to_tsvector('{}', '"other"');

-- Stored expressions
create table note (id int primary key, language regconfig default 'english', title varchar(40), body text,
    words tsvector generated always as (setweight(to_tsvector(language, title), 'A') || to_tsvector('english', body)) stored);
create unique index by_words on note (to_tsvector('english', body));
create index by_title on note (to_tsvector(language, title));
create index on note (to_tsvector(body));
insert into note (id, title, body) values (1, 'Ships', 'slow ships'), (2, 'Harbours', 'a ship in harbour');
insert into note (id, body) values (3, 'fast boats');
-- any message
insert into note (id, body) values (4, 'Slow ship');
select id, words, ts_rank(words, q) from note, websearch_to_tsquery('ships -fast') q where words @@ q order by id;
select pg_get_indexdef('by_words'::regclass);
select * from ts_stat('select words from note');
select * from ts_stat('select words from note', 'a');
select * from ts_stat('select id from note');
-- any message
select * from ts_stat('delete from note returning words');
create role text_search_reader;
set role text_search_reader;
select * from ts_stat('select words from note');
reset role;
drop role text_search_reader;

-- Triggers
create table message (language regconfig, title text, body varchar, a tsvector, b tsvector);
create trigger a before insert or update on message for each row execute function tsvector_update_trigger(a, 'pg_catalog.english', title, body);
create trigger b before insert or update on message for each row execute function tsvector_update_trigger_column(b, language, body);
insert into message values ('simple', 'Ships of the', 'harbours'), ('simple', null, null) returning *;
update message set a = 'mine' returning *;
update message set title = 'Boats' returning *;
insert into message default values;
select pg_get_triggerdef(oid), tgfoid::regproc from pg_trigger order by tgname;
create trigger c before insert on message for each row execute function tsvector_update_trigger(a, 'english', title);
insert into message values ('simple');
create or replace trigger c before insert on message for each row execute function tsvector_update_trigger(title, 'pg_catalog.english', body);
insert into message values ('simple');

set default_text_search_config = german;
show default_text_search_config;
select to_tsvector('Die Häuser');
set default_text_search_config = klingon;
select tsvectorin(tsvectorout('b:2A a'::tsvector)), tsqueryin(tsqueryout('a & !b:*'::tsquery));
