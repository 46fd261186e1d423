-- Definitions as ORMs read them back.
create type pair as (a int, b text);
create table item (id int, name varchar(20), note text, tags int[], doc jsonb, both_ pair, span int4range, host inet, flags varbit);
create index i1 on item (lower(name)) where name <> 'x' and id > 0;
create index i2 on item ((lower(name) collate "C") desc, ((note || 'x') collate "POSIX"), (((upper(note)) collate "C")));
create index i3 on item (lower(name collate "C"), nullif(id, 0));
create index i4 on item ((tags[1]), (tags[1:id + 1]), (doc['a'][0]), ((both_).a), ((string_to_array(note, ','))[2]));
create index i5 on item (span, host) where span && '[1,3]' and host << '10.0.0.0/8';
select indexname, indexdef from pg_indexes where tablename = 'item';
select pg_get_indexdef(indexrelid, 0, true) from pg_index where indrelid = 'item'::regclass;
select pg_get_indexdef(indexrelid, 1, true), pg_get_expr(indexprs, indrelid) from pg_index where indrelid = 'item'::regclass;
select opcname from pg_index join pg_opclass c on c.oid = any (indclass) where indexrelid = 'i5'::regclass;
alter table item add check (name collate "C" > 'a'), add check (note < 'z' collate "C"), add check (tags[1] > 0 and (both_).b <> ''),
    add check (span @> 1), add check (flags <> '1');
select pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) from pg_constraint where conrelid = 'item'::regclass;

create index i6 on item (host cidr_ops, host inet_ops, name varchar_ops, note text_ops, tags array_ops);
select pg_get_indexdef('i6'::regclass), quote_ident('id$');

create table counted (id int generated always as identity (cache 4));
create table copied (like counted including identity);
create sequence many cache 20;
alter sequence many increment 2;
alter table counted alter id set cache 5;
select sequencename, cache_size, seqcache from pg_sequences join pg_sequence on seqrelid = sequencename::text::regclass;

-- DISTINCT ON sorts without being asked to.
select array(select distinct on (a) b from (values (null, 0), (2, 20), (1, 10), (2, 20), (3, 30)) v (a, b) limit 3);
select array(select distinct on (a, b) b from (values (1, 2), (1, 1), (2, 3)) v (a, b) order by a desc);
