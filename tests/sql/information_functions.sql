-- Functions about values, the session and the server.
select t, normalize(t), normalize(t, nfd), normalize(t, nfkc), normalize(t, nfkd), t is normalized, t is not nfkd normalized
    from unnest(array['', U&'a\0308\0323', U&'\00E4\FB01\2460', U&'\1100\1161', null]) t;
select "normalize"('a', 'nfx');
select to_ascii('a');
select pg_size_bytes(t) from unnest(array['1', ' -1.5 kB ', '.5bytes', '1e2MB', '+2.gb', '1 TB', '8191 PB']) t;
select pg_size_bytes('1 EB');
select pg_size_bytes('kB');
select pg_size_bytes('8192 PB');
select pg_column_size(1), pg_column_size(now()), pg_column_size('åb'::text), pg_column_size(12345.6), pg_column_size(null::int), pg_column_compression('a'::text);
select pg_encoding_to_char(n), pg_encoding_max_length(n), pg_char_to_encoding(pg_encoding_to_char(n)) from generate_series(-1, 42) n order by n;
select pg_char_to_encoding('iso-8859-15'), pg_char_to_encoding('Unicode');
select collation for ('a'), collation for ('a'::text), collation for ('a'::name), collation for ('a' collate "POSIX");
select collation for (1);
create schema far;
create collation far.bytes from "C";
select collation for ('a' collate far.bytes);
create table words (a text collate "C", b text collate "en-x-icu", n numeric unique);
insert into words values ('a', null, 1.0);
select collation for (a), collation for (lower(b)), collation for (a || b) from words;
select collname, pg_collation_actual_version(oid) is null from pg_collation where collname in ('C', 'en-x-icu');
select jsonb_contains('[1, 2]', '[1]'), jsonb_contained('[1, 2]', '[1]'), jsonb_delete('{"a": 1}', 'a'), jsonb_delete('[1, 2]', 0),
    jsonb_delete_path('{"a": [1]}', '{a,0}'), ts_match_vq('a', 'a');
-- The name of a type is a cast.
select uuid('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::varchar), jsonb('{}'::text), int4('7'::text), text(7), date('2020-02-03'::text);
select text(words) from words;
select 'a'::information_schema.sql_identifier, 'b'::information_schema.character_data, 'NO'::information_schema.yes_or_no, 1::information_schema.cardinal_number;
select (-1)::information_schema.cardinal_number;
select 'no'::information_schema.yes_or_no;
create view identifiers as select a::information_schema.sql_identifier from words;
table identifiers;
-- The session and its transaction.
create function sent() returns text language plpgsql as $$ begin return current_query(); end $$;
select sent() like '%sent() like%', current_query() = sent();
select pg_conf_load_time() between pg_postmaster_start_time() - interval '1 minute' and now(), getpgusername() = current_user;
begin;
select txid_current_if_assigned(), pg_current_xact_id_if_assigned();
update words set b = 'b';
select txid_current_if_assigned() = txid_current();
commit;
begin;
select pg_current_xact_id() is null;
select pg_current_xact_id_if_assigned() = pg_current_xact_id();
commit;
select txid_current_if_assigned();
select system_identifier = (pg_control_system()).system_identifier from pg_control_system();
select pg_xact_commit_timestamp('5');
select * from pg_last_committed_xact();
select pg_current_logfile('xml');
select pg_safe_snapshot_blocking_pids(pg_backend_pid());
select * from pg_timezone_names where name in ('UTC', 'Asia/Kolkata', 'Europe/Oslo', 'Australia/Sydney', 'Europe', 'zone.tab') order by name;
select * from pg_timezone_abbrevs where abbrev in ('CEST', 'EST', 'MSK', 'NDT') order by abbrev;
-- Privileges.
select makeaclitem(0, 'pg_monitor'::regrole, 'select', false)::text, makeaclitem(3373, 3373, 'TEMP', true)::text;
select makeaclitem(0, 10, 'read', false);
select (aclexplode(acldefault('s', 3373))).* order by 3;
select pg_options_to_table('{a=1,b}');
select has_server_privilege(1, 'usage'), has_foreign_data_wrapper_privilege(current_user, 1, 'usage');
select has_server_privilege('far', 'usage');
-- Indexes.
select amname, array(select pg_indexam_has_property(oid, p) from unnest('{can_order,can_unique,can_multi_col,can_exclude,can_include,x}'::text[]) p)
    from pg_am where amname in ('heap', 'btree', 'hash', 'gin', 'gist');
create index words_sorted on words (a desc) include (b);
create index words_inverted on words using gin ((array[n]));
select i, p, pg_index_has_property(i, p), pg_index_column_has_property(i, 1, p), pg_index_column_has_property(i, 2, p)
    from unnest('{words_sorted,words_inverted,words}'::regclass[]) i, unnest('{asc,desc,nulls_first,orderable,returnable,search_nulls,backward_scan}'::text[]) p;
select information_schema._pg_index_position('words_sorted'::regclass, 2::int2), pg_filenode_relation(0, pg_relation_filenode('words'));
select count(*) from pg_tablespace_databases(1663) d join pg_database on oid = d where datname = current_database();
select oid::regprocedure::text, prokind, prorettype::regtype from pg_proc where proname in ('ntile', 'pg_identify_object');
select 'pg_blocking_pids'::regproc, oprresult::regtype from pg_operator where oprname = '@?';
-- An update that changes nothing is skipped.
create trigger unchanged before update on words for each row execute function suppress_redundant_updates_trigger();
update words set n = 1.0 returning n;
update words set n = 1.00 returning n;
update words set b = null returning n;
update words set b = null returning n;
select pg_get_triggerdef(oid), tgfoid::regproc from pg_trigger where tgname = 'unchanged';
create trigger misplaced after insert on words execute function suppress_redundant_updates_trigger();
insert into words default values;
select array_to_json(a, true), array_to_json(a, false), array_to_json(a, null)
    from (values ('{}'::text[]), ('{"a,\\","b\",["}'), ('{{a,b},{c,NULL}}'), (null)) v (a);
select array_to_json(array[row(1, 'a'), row(2, 'b')], true), array_to_json(array['{"a": 1, "b": 2}', '"c,"']::json[], true);
select e, length('\xc3a461'::bytea, e) from unnest('{UTF8,LATIN1,SQL_ASCII,NULL}'::name[]) e;
select length('\xc3'::bytea, 'UTF8');
select length('\x81'::bytea, 'WIN1252');
select length('a'::bytea, 'none');
select pg_tablespace_size('pg_default') >= 0, pg_tablespace_size(1663) >= 0, pg_tablespace_size(null::name);
select pg_tablespace_size('nowhere');
select pg_terminate_backend(2000000000, 10), pg_terminate_backend(2000000000, null);
select pg_terminate_backend(2000000000, -1);
