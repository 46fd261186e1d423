-- Each statement is followed by what psql prints for it, behind "-->". `run.py BUILD --rewrite` writes those lines anew.
create table people (_id text primary key default uuidv7()::text, doc jsonb not null check (phantom.valid('{"required": ["name"], "properties": {"address": {"properties": {"zip": {"type": "integer"}}}}}', doc)));
create index by_age on people (phantom.path(doc, 'age'));
create index by_tag on people (phantom.path(doc, 'tags'));
create unique index by_mail on people (phantom.path(doc, 'mail'));
-- Insert
select * from phantom.insert('people', '[{"_id": "b", "name": "Bo", "age": 41, "tags": ["run", "math"], "mail": ["b@x", "bo@x"]}, {"_id": "a", "name": "Ada", "age": 36, "tags": ["math"], "address": {"city": "London", "zip": 1}}, {"_id": "c", "name": "Cy"}]');
--> b
--> a
--> c
select length(_id), substr(_id, 15, 1) from phantom.insert('people', '{"name": "Di", "age": 7}');
--> 36|7
select count(*) from phantom.delete('people', '{"name": "Di"}');
--> 1
select * from phantom.insert('people', '{"name": "x", "address": {"zip": "x"}}');
--> ERROR:  23514: new row for relation "people" violates check constraint "people_doc_check"
--> DETAIL:  /address/zip: "x" is no integer
select * from phantom.insert('people', '{"name": "x", "mail": "bo@x"}');
--> ERROR:  23505: duplicate key value violates unique constraint "by_mail"
--> DETAIL:  Key (phantom.path(doc, 'mail'))=("bo@x") already exists.
select * from phantom.insert('people', '{"name": "x", "mail": ["a@x", "b@x"]}');
--> ERROR:  23505: duplicate key value violates unique constraint "by_mail"
--> DETAIL:  Key (phantom.path(doc, 'mail'))=("b@x") already exists.
select * from phantom.insert('people', '{"_id": 1, "name": "x"}');
--> ERROR:  22023: _id must be a string in this collection, not 1
select * from phantom.insert('people', '[1]');
--> ERROR:  22023: a document must be an object, not 1
select * from phantom.insert('people', null);
--> ERROR:  22004: a filter, change or document cannot be NULL
select bool_and(before < id) from (select id, lag(id) over (order by n) before from (select n, uuidv7() id from generate_series(1, 1000) n) a) b;
--> t
-- Find
select doc from phantom.find('people', '{"age": 36.0}');
--> {"_id": "a", "age": 36, "name": "Ada", "tags": ["math"], "address": {"zip": 1, "city": "London"}}
select _id from phantom.find('people', '{}', '{"sort": [{"age": -1}, {"_id": 1}], "skip": 1, "limit": 1}');
--> b
select doc from phantom.find('people', '{"_id": "a"}', '{"fields": {"address.city": 1, "years": "$age"}}');
--> {"_id": "a", "years": 36, "address": {"city": "London"}}
select doc from phantom.find('people', '{"_id": "a"}', '{"fields": {"address.city": 0, "_id": 0, "tags": 0}}');
--> {"age": 36, "name": "Ada", "address": {"zip": 1}}
select n, _id from (values (36), (41)) v (n), phantom.find('people', jsonb_build_object('age', n)) order by n;
--> 36|a
--> 41|b
select _id from people where phantom.path(doc, 'age') = '41';
--> b
-- One text with other constants: the statement cache must mind their shape.
select _id from phantom.find('people', '{"age": 36}');
--> a
select _id from phantom.find('people', '{"age": 41}');
--> b
select _id from phantom.find('people', '{"age": 36}');
--> a
select _id from phantom.find('people', '{"age": {"$gt": 36}}');
--> b
select _id from phantom.find('people', '{"name": "Cy"}');
--> c
prepare by_text (text, json) as select _id from phantom.find('people', $1::jsonb, $2);
execute by_text('{"age": 41}', null);
--> b
execute by_text('{"tags": "math"}', '{"sort": {"_id": -1}}');
--> b
--> a
execute by_text('{"age": 36}', null);
--> a
execute by_text(null, null);
--> ERROR:  22004: a filter, change or document cannot be NULL
create function first_of(filter jsonb) returns text language plpgsql as $$ declare r record; begin for r in select _id from phantom.find('people', filter, '{"sort": {"name": 1}}') loop return r._id; end loop; return (select count(*) from phantom.find('people', filter)); end $$;
select first_of('{"age": 41}'), first_of('{"age": null}'), first_of('{"age": 1}');
--> b|c|0
create temp table copied as select * from phantom.find('people'); alter table copied add primary key (_id); select count(*) from phantom.find('copied');
--> 3
select _id from phantom.find('people', '{"age": 41}') p for update of p;
--> b
begin read only; select from phantom.find('people') for update; rollback;
--> ERROR:  25006: cannot execute SELECT FOR UPDATE in a read-only transaction
-- Wrong calls
select * from phantom.find('poeple');
--> ERROR:  42P01: collection "poeple" does not exist
--> HINT:  CREATE TABLE poeple (_id text PRIMARY KEY DEFAULT uuidv7()::text, doc jsonb NOT NULL) makes a collection. In an SDK, call the collection's create method.
select * from phantom.find('pg_class');
--> ERROR:  42809: "pg_class" is not a collection
--> DETAIL:  A collection is a table with the primary key _id (text, bigint or uuid) and a column doc of type jsonb.
select * from phantom.find(lower('people'));
--> ERROR:  0A000: phantom.find needs the name of its collection as a constant
--> HINT:  The types of its columns depend on the table.
select * from phantom.update('people', '{}');
--> ERROR:  42883: phantom.update is called as phantom.update(collection, filter, change [, options])
select * from phantom.find('people', '{"age": {"$gtt": 1}}');
--> ERROR:  22023: unknown operator $gtt
--> HINT:  A path takes $eq, $ne, $gt, $gte, $lt, $lte, $in, $nin, $exists, $type, $mod, $regex, $size, $all, $elemMatch and $not.
select * from phantom.find('people', '{"$where": "1"}');
--> ERROR:  22023: unknown operator $where
--> HINT:  The members of a filter are paths, $and, $or, $nor, $expr and $text.
select * from phantom.find('people', '{"a..b": 1}');
--> ERROR:  22023: invalid path "a..b"
--> HINT:  A path has up to 100 names between dots; none is empty or begins with $.
select * from phantom.find('people', '{"a": {"$regex": "("}}');
--> ERROR:  2201B: invalid regular expression: parentheses () not balanced
select * from phantom.find('people', '{}', '{"sort": {"age": 1, "name": 1}}');
--> ERROR:  22023: cannot sort by {"age": 1, "name": 1}
--> HINT:  Give each path an object of its own, with 1 or -1: [{"age": -1}, {"name": 1}].
select * from phantom.find('people', '{}', '{"limt": 1}');
--> ERROR:  22023: unknown option "limt"
--> HINT:  The options are sort, limit, fields and skip.
select * from phantom.find('people', '{}', '{"fields": {"a": 1, "b": 0}}');
--> ERROR:  22023: fields cannot be both kept and dropped
--> HINT:  List those to keep with 1, or those to drop with 0.
select count(*) from phantom.find('people', '{"it''s \\": "'') or true --"}');
--> 0
select phantom.matches('{}', (repeat('{"$or": [', 200) || '{}' || repeat(']}', 200))::jsonb);
--> ERROR:  54001: filter is nested too deeply
create view v as select * from phantom.find('people');
--> ERROR:  0A000: phantom.find is not supported in views
--> HINT:  Select from the table WHERE phantom.matches(doc, filter).
create index on people using hash (phantom.path(doc, 'age'));
--> ERROR:  0A000: access method "hash" does not support paths
select * from people p, phantom.delete('people', p.doc);
--> ERROR:  0A000: phantom.delete runs once, and cannot read columns of other tables
--> HINT:  Use INSERT, DELETE, or UPDATE with phantom.changed(doc, change).
-- Changes
select phantom.changed('{"a": 1, "l": [1, 5, 9], "s": [1], "u": [1, 2], "x": 0}', '{"$inc": {"a": 0.5, "n": 2}, "$set": {"o.p": 1, "u.3": 4}, "$unset": {"x": 1, "u.0": 1, "no.where": 1}, "$pull": {"l": {"$lt": 6}}, "$addToSet": {"s": {"$each": [1.0, 2, 2]}}, "$push": {"p": [1]}}');
--> {"a": 1.5, "l": [9], "n": 2, "o": {"p": 1}, "p": [[1]], "s": [1, 2], "u": [null, 2, null, 4]}
select phantom.changed('{"_id": 1, "a": 1}', '{"b": 2}'), phantom.changed('{"o": [{"k": 1, "v": 1}, {"k": 2}]}', '{"$pull": {"o": {"k": 1}}}');
--> {"b": 2, "_id": 1}|{"o": [{"k": 2}]}
select bool_and(phantom.changed(d, jsonb_build_object('$set', m)) = d || m and phantom.changed(d, jsonb_build_object('$unset', m)) = d - k) from unnest(array[0, 250, 70000]) a, unnest(array[0, 250, 70000]) b, unnest('{a,b,c,d,e}'::text[]) k, jsonb_build_object('b', repeat('x', a), 'd', 1) d, jsonb_build_object(k, repeat('y', b)) m;
--> t
select phantom.changed('{"a": "x"}', '{"$inc": {"a": 1}}');
--> ERROR:  22023: cannot apply $inc to "a", which is "x"
select phantom.changed('{"a": 1}', '{"$set": {"a.b": 1}}');
--> ERROR:  22023: cannot make member "b" in 1
select phantom.changed('{}', '{"$set": {"a.b": 1}, "$unset": {"a": 1}}');
--> ERROR:  22023: paths "a" and "a.b" overlap
select * from phantom.update('people', '{"age": 0}', '{"$sett": {"a": 1}}');
--> ERROR:  22023: unknown operator $sett
--> HINT:  A change is a whole document, or has only $set, $setOnInsert, $unset, $inc, $mul, $min, $max, $currentDate, $rename, $push, $addToSet, $pop, $pull and $pullAll.
select * from phantom.update('people', '{"_id": "a"}', '{"$set": {"_id": "z"}}');
--> ERROR:  22023: _id cannot be changed
--> HINT:  Delete the document and insert another one.
select * from phantom.update('people', '{"tags": "math"}', '{"$inc": {"age": 1}}', '{"sort": {"age": -1}, "limit": 1, "give": "before", "fields": {"age": 1}}');
--> b|{"_id": "b", "age": 41}|f
select * from phantom.update('people', '{"age": 42}', '{"$push": {"mail": "a@x"}}', '{"give": "after"}');
--> b|{"_id": "b", "age": 42, "mail": ["b@x", "bo@x", "a@x"], "name": "Bo", "tags": ["run", "math"]}|f
select from phantom.update('people', '{}', '{"$inc": {"seen": 1}}') limit 0;
select 1 from phantom.update('people', '{}', '{"$inc": {"seen": 1}}') where false;
select count(*) from generate_series(1, 2), phantom.update('people', '{}', '{"$inc": {"seen": 1}}');
--> 6
select doc -> 'seen', doc ? '_id' from people;
--> 3|f
--> 3|f
--> 3|f
select doc - '_id', inserted from phantom.update('people', '{"mail": "e@x"}', '{"$set": {"name": "Em"}}', '{"upsert": true, "give": "after"}');
--> {"mail": "e@x", "name": "Em"}|t
select doc - '_id', inserted from phantom.update('people', '{"mail": "e@x"}', '{"$inc": {"age": 1}}', '{"upsert": true, "give": "after", "limit": 1}');
--> {"age": 1, "mail": "e@x", "name": "Em"}|f
select * from phantom.update('people', '{"_id": "f"}', '{"name": "Fay"}', '{"upsert": true, "give": "before"}');
--> f||t
select * from phantom.update('people', '{"_id": "f", "age": 3}', '{"name": "Fay"}', '{"upsert": true}');
--> ERROR:  23505: duplicate key value violates unique constraint "people_pkey"
--> DETAIL:  A document has this key, but does not match the rest of the filter.
select * from phantom.update('people', '{"age": 3}', '{"name": "Fay"}', '{"upsert": true}');
--> ERROR:  42P10: the filter of an upsert must fix _id or the paths of a unique index
--> DETAIL:  Otherwise two clients could each insert a document.
--> HINT:  CREATE UNIQUE INDEX ON public.people (phantom.path(doc, 'name')) makes a path unique.
with gone as (select * from phantom.delete('people', '{}', '{"sort": {"name": -1}, "limit": 2, "give": "before"}')) select doc -> 'name' from gone order by 1;
--> "Em"
--> "Fay"
begin read only; select from phantom.delete('people', '{}'); rollback;
--> ERROR:  25006: cannot execute SELECT in a read-only transaction
-- Aggregates
select doc from phantom.aggregate('people', '[{"$match": {"age": {"$gte": 18}}}, {"$sort": {"age": -1}}, {"$unwind": "$tags"}, {"$group": {"_id": "$tags", "n": {"$count": {}}, "avg": {"$avg": "$age"}, "sum": {"$sum": 1}, "min": {"$min": "$name"}, "max": {"$max": "$age"}, "ids": {"$push": "$_id"}}}, {"$sort": {"n": -1}}]');
--> {"n": 2, "_id": "math", "avg": 39, "ids": ["b", "a"], "max": 42, "min": "Ada", "sum": 2}
--> {"n": 1, "_id": "run", "avg": 42, "ids": ["b"], "max": 42, "min": "Bo", "sum": 1}
select doc from phantom.aggregate('people', '[{"$sort": {"name": -1}}, {"$project": {"city": "$address.city"}}, {"$limit": 3}, {"$skip": 1}, {"$match": {"_id": {"$lt": "c"}}}]');
--> {"_id": "b"}
--> {"_id": "a", "city": "London"}
select doc from phantom.aggregate('people', '[{"$group": {"_id": {"city": "$address.city"}, "sum": {"$sum": "$name"}, "avg": {"$avg": "$name"}}}, {"$sort": {"_id.city": 1}}]');
--> {"_id": {"city": "London"}, "avg": null, "sum": 0}
--> {"_id": {}, "avg": null, "sum": 0}
select doc from phantom.aggregate('people', '[{"$match": {"age": 0}}, {"$count": "n"}]');
--> {"n": 0}
select doc from phantom.aggregate('people', '[{"$lookup": {}}]');
--> ERROR:  22023: $lookup needs a string in from
-- Other kinds of _id
create table numbered (_id bigint generated by default as identity primary key, doc jsonb); create table "Random" (doc jsonb, _id uuid primary key);
select * from phantom.insert('numbered', '[{}, {"_id": 7}, {}]');
--> 1
--> 7
--> 2
select doc from phantom.find('numbered', '{"_id": {"$in": [1, 2.0, "7"], "$gt": 1.5}}');
--> {"_id": 2}
select count(*) from phantom.insert('public."Random"', '[{}, {"_id": "00000000-0000-0000-0000-00000000000a"}]');
--> 2
select doc from phantom.find('"Random"', '{"_id": {"$in": ["x", "00000000-0000-0000-0000-00000000000a"]}}');
--> {"_id": "00000000-0000-0000-0000-00000000000a"}
-- A change of a row whose doc is NULL is not lost.
insert into numbered values (8, null); select doc from phantom.update('numbered', '{"_id": 8}', '{"$inc": {"n": 1}}', '{"give": "after"}');
--> {"n": 1, "_id": 8}
-- Volatile arguments are computed once.
create sequence turn; select _id from phantom.find('numbered', jsonb_build_object('_id', nextval('turn')));
--> 1
select distinct doc -> 'turn' from phantom.update('numbered', '{}', jsonb_build_object('turn', nextval('turn')), '{"give": "after"}');
--> 2
-- A statement that is bound again for the parameters of its ON CONFLICT keeps its filter.
create table picked (n bigint); create unique index on picked (n) where n > 0;
prepare pick (jsonb, int) as insert into picked select _id from phantom.find('numbered', $1) on conflict (n) where n > $2 do nothing returning n;
execute pick('{"_id": 7}', 0);
--> 7
-- Plans
create table many (_id text primary key, doc jsonb); insert into many select n, jsonb_build_object('n', n, 'k', n % 10) from generate_series(1, 2000) n;
create index by_n on many (phantom.path(doc, 'n')); create index by_k_n on many (phantom.path(doc, 'k'), phantom.path(doc, 'n'));
explain (costs off) select _id from phantom.find('many', '{"n": {"$in": [1, 2]}}');
--> Index Scan using by_n on c
--> Index Cond: (phantom.path(doc, 'n') IN '[1, 2]'::jsonb)
explain (costs off) select _id from phantom.find('many', '{"k": 3, "n": {"$gt": 5}}', '{"sort": {"n": -1}, "limit": 3}');
--> Index Scan Backward using by_k_n on c
--> Index Cond: (phantom.path(doc, 'k') = '3'::jsonb) AND (phantom.path(doc, 'n') > '5'::jsonb)
explain (costs off) select _id from phantom.find('many', '{"_id": {"$gt": "5"}}', '{"sort": {"_id": 1}, "limit": 3}');
--> Index Scan using many_pkey on c
--> Index Cond: (_id > phantom.as_id('"5"'::jsonb, NULL))
explain (costs off) select _id from phantom.find('many', '{"_id": {"$in": ["5"]}}');
--> Index Scan using many_pkey on c
--> Index Cond: (c._id = ANY (phantom.as_ids('["5"]'::jsonb, NULL)))
explain (costs off) select _id from phantom.find('many', '{"m": 1}');
--> Seq Scan on c
--> No Index: none that has these rows begins with the path 'm'
explain (costs off) execute by_text('{"age": 1}', null);
--> Index Scan using by_age on c
--> Index Cond: (phantom.path(doc, 'age') = (($1)::jsonb -> 'age'::text))
explain (costs off) select _id from phantom.update('many', '{"n": 1}', '{}', '{"limit": 1}');
--> Index Scan using by_n on c
--> Index Cond: (phantom.path(doc, 'n') = '1'::jsonb)
--> Index Scan using many_pkey on c
--> Index Cond: (_id = o._id)
select * from phantom.insert('many', (select jsonb_build_object('_id', 'long', 'n', jsonb_agg(-n)) from generate_series(1, 3000) n));
--> long
select _id from phantom.find('many', '{"n": {"$lt": 2}}', '{"sort": {"n": 1}, "limit": 5}');
--> long
--> 1
do $$ begin execute format('explain select * from phantom.aggregate(''many'', %L)', (select jsonb_agg('{"$group": {"_id": "$n", "n": {"$push": "$n"}}}'::jsonb) from generate_series(1, 40))); end $$;
-- Rights
create role clerk; grant select, delete on people to clerk; set role clerk;
select from phantom.find('many');
--> ERROR:  42501: permission denied for table many
select from phantom.update('people', '{}', '{}');
--> ERROR:  42501: permission denied for table people
select _id from phantom.delete('people', '{"name": "Cy"}', '{"limit": 1}');
--> c
reset role;
-- JSON Schema
select phantom.violation('{"$defs": {"n": {"minimum": 0, "items": {"$ref": "#/$defs/n"}}}, "allOf": [{"properties": {"a": {"$ref": "#/$defs/n"}}}], "unevaluatedProperties": false}', d::jsonb) from unnest(array['{"a": [1, [-1]]}', '{"a": 1, "b": 2}']) d;
--> /a/1/0: -1 is less than 0
--> /b: 2 is not allowed
select phantom.valid(s::jsonb, '[1, 1.0, "ab"]') from unnest(array['{"uniqueItems": true}', '{"contains": {"type": "integer"}, "minContains": 2}', '{"prefixItems": [true, {"const": 1}], "items": {"pattern": "^b"}}', '{"oneOf": [{"maxItems": 2}, {"not": {"type": "object"}}]}']) s;
--> f
--> t
--> f
--> t
select string_agg(phantom.valid(jsonb_build_object('$schema', 'https://json-schema.org/' || draft || '/schema') || s::jsonb, d::jsonb)::text, ' ' order by n) from (values (1, '{"type": "integer"}', '1.0'), (2, '{"const": 1}', '2'), (3, '{"if": true, "then": false}', '1'), (4, '{"definitions": {"n": {"type": "number"}}, "$ref": "#/definitions/n", "maximum": 0}', '1'), (5, '{"contains": {"type": "number"}, "minContains": 2}', '[1]'), (6, '{"prefixItems": [{}], "items": {"type": "string"}}', '[1]'), (7, '{"contains": {}, "unevaluatedItems": false}', '[1]')) c (id, s, d), unnest(array['draft-04', 'draft-06', 'draft-07', 'draft/2019-09', 'draft/2020-12']) with ordinality u (draft, n) group by id order by id;
--> false true true true true
--> true false false false false
--> true true false false false
--> true true true false false
--> true true true false false
--> false false false false true
--> true true true false true
select phantom.valid('{"$schema": "http://json-schema.org/draft-03/schema#", "divisibleBy": 2}', '1');
--> ERROR:  0A000: divisibleBy is not supported inside a JSON Schema
select phantom.valid('{"$schema": "http://json-schema.org/draft-02/schema#"}', '1');
--> ERROR:  0A000: JSON Schema drafts before draft 3 are not supported
select phantom.valid('{"$schema": "http://json-schema.org/draft-04/schema#", "items": {"id": "other", "items": {"$ref": "#"}}}', '1');
--> ERROR:  0A000: id is not supported inside a JSON Schema
select phantom.valid('{"type": "int"}', '1');
--> ERROR:  22023: invalid JSON Schema: type cannot be "int"
select phantom.valid('{"$ref": "other.json"}', '1');
--> ERROR:  0A000: references to other JSON Schemas are not supported
--> HINT:  Copy the schema into $defs, and refer to "#/$defs/name".
select phantom.valid('{"$ref": "#"}', '1');
--> ERROR:  54001: stack depth limit exceeded

-- A GIN index on doc, and text search
create table notes (_id bigint primary key, doc jsonb);
select count(*) from phantom.insert('notes', '[{"_id": 1, "title": "Slow harbours", "tags": ["sea"], "user_id": 7}, {"_id": 2, "title": "The harbour is slow", "comments": [{"text": "Fast ships"}, {"text": "O''Brien"}]}, {"_id": 3, "title": "Ships", "tags": ["harbour"], "de": "Häuser"}, {"_id": 4}]');
--> 4
explain (costs off) select _id from phantom.find('notes', '{"$or": [{"tags": "sea"}, {"user_id": 8}]}');
--> Seq Scan on c
--> No Index: they serve equality, $in, ranges, $all and $elemMatch, outside of $or, $nor and $not
create index by_value on notes using gin (doc);
explain (costs off) select _id from phantom.find('notes', '{"$or": [{"tags": "sea"}, {"user_id": 8}]}');
--> Index Scan using by_value on c
--> Index Cond: phantom.has_values(c.doc, '{"$or": [{"tags": "sea"}, {"user_id": 8}]}'::jsonb)
explain (costs off) select _id from phantom.find('notes', '{"tags": {"$all": ["sea", null]}}');
--> Index Scan using by_value on c
--> Index Cond: phantom.has_values(c.doc, '{"tags": {"$all": ["sea", null]}}'::jsonb)
explain (costs off) select _id from phantom.find('notes', '{"tags": {"$in": ["sea", null]}}');
--> Seq Scan on c
--> No Index: none that has these rows begins with the path 'tags'
explain (costs off) select _id from phantom.find('notes', '{"_id": 1, "tags": "sea"}');
--> Index Scan using notes_pkey on c
--> Index Cond: (_id = phantom.as_id('1'::jsonb, NULL))
select _id from notes where phantom.has_values(doc, '{"$or": 1}');
--> ERROR:  22023: $or needs an array of one or more filters
set client_min_messages = warning;
prepare search as select array_agg(_id order by _id) from phantom.find('notes', $1);
execute search('{"$text": {"$search": "harbour"}}');
--> ERROR:  42704: collection "notes" has no text index
--> HINT:  CREATE INDEX ON public.notes USING gin (to_tsvector('english', doc)) creates one.
create index by_word on notes using gin (to_tsvector('english', phantom.values_at(notes.doc, '{title, comments.text}')));
create function index_of(query text) returns text language plpgsql as $$ declare plan text; begin execute 'explain (format json) ' || query into plan; return substring(plan from 'by_\w+'); end $$;
select index_of($$select _id from phantom.find('notes', '{"$text": {"$search": "harbour"}}')$$), index_of($$execute search('{"$text": {"$search": "harbour"}}')$$);
--> by_word|by_word
select index_of($$execute search('{"tags": "sea"}')$$);
--> by_value
execute search('{"$text": {"$search": "harbour"}}');
--> {1,2}
execute search('{"$text": {"$search": "harbour,ship", "$language": "en"}}');
--> {1,2,3}
execute search('{"$text": {"$search": "ship \"slow harbour\""}}');
--> {1}
execute search('{"$text": {"$search": "harbour ship -\"fast ship\""}}');
--> {1,3}
execute search('{"$text": {"$search": "the -fast"}}');
--> 
execute search('{"$text": {"$search": "-fast"}}');
--> 
execute search('{"$text": {"$search": "o''brien \\ & ( :* - \"\" \""}}');
--> {2}
execute search('{"$text": {"$search": "harbour"}, "tags": {"$ne": "sea"}}');
--> {2}
execute search('{"$and": [{"$text": {"$search": "harbour"}}, {"$text": {"$search": "ship"}}]}');
--> {2}
execute search('{"$or": [{"$text": {"$search": "ship"}, "tags": "harbour"}, {"_id": 4}]}');
--> {3,4}
execute search('{"$nor": [{"$text": {"$search": "ship"}}, {"_id": "x"}]}');
--> {1,4}
execute search('{"title": "$text"}');
--> 
select doc from phantom.aggregate('notes', '[{"$match": {"$text": {"$search": "ship"}}}, {"$count": "n"}]');
--> {"n": 2}
select _id from phantom.update('notes', '{"$text": {"$search": "ship"}}', '{"$set": {"title": "Boats"}}', '{"sort": {"_id": -1}, "limit": 1}');
--> 3
select doc from phantom.update('notes', '{"_id": 5, "$text": {"$search": "raft"}}', '{"$set": {"title": "Rafts"}}', '{"upsert": true, "give": "after"}');
--> {"_id": 5, "title": "Rafts"}
select _id from phantom.delete('notes', '{"$text": {"$search": "raft"}}');
--> 5
execute search('{"$text": {"$search": "Haus", "$language": "german"}}');
--> ERROR:  42704: collection "notes" has no text index for language "german"
--> HINT:  CREATE INDEX ON public.notes USING gin (to_tsvector('german', doc)) creates one.
alter table notes add german tsvector generated always as (to_tsvector('pg_catalog.german'::regconfig, doc ->> 'de')) stored;
create index by_german on notes using gist (german);
execute search('{"$text": {"$search": "Haus", "$language": "german"}}');
--> {3}
execute search('{"$text": {"$search": "Haus"}}');
--> ERROR:  22023: $text is ambiguous in collection "notes"
--> DETAIL:  It could search index "by_word" or "by_german".
--> HINT:  Keep one text index for each language, and choose one with $language.
drop index by_word, by_german;
create text search configuration own (copy = english);
create index by_own on notes using gin (doc, to_tsvector('own', doc));
execute search('{"$text": {"$search": "boat seas"}}');
--> {1,3}
execute search('{"$text": "boat"}');
--> ERROR:  22023: $text needs an object with $search
execute search('{"$text": {"$search": 1}}');
--> ERROR:  22023: $search needs a string
execute search('{"$text": {"$search": "boat", "$caseSensitive": true}}');
--> ERROR:  22023: unknown option $caseSensitive of $text
--> HINT:  The options are $search and $language.
execute search('{"title": {"$text": {"$search": "boat"}}}');
--> ERROR:  22023: $text cannot be applied to a path
--> HINT:  Make it a member of the filter. The text index decides which paths are searched.
execute search('{"comments": {"$elemMatch": {"$or": [{"$text": {"$search": "boat"}}]}}}');
--> ERROR:  0A000: $text is not supported in this filter
--> HINT:  Pass it to phantom.find or a related function in a constant or a parameter, and not below a path.
select _id from notes where phantom.matches(doc, '{"$text": {"$search": "boat"}}');
--> ERROR:  0A000: $text is not supported in this filter
--> HINT:  Pass it to phantom.find or a related function in a constant or a parameter, and not below a path.
select doc from phantom.aggregate('notes', '[{"$limit": 1}, {"$match": {"$text": {"$search": "ship"}}}]');
--> ERROR:  0A000: $text is not supported after other steps than $match and $sort
--> HINT:  Move its $match to the start of the steps.
select phantom.values_at('{"a": [{"b": 1}, {"b": [2]}], "c": null}', '{a.b, a.0.b, c, d}');
--> [1, [2], null]
select phantom.values_at('{}', '{a..b}');
--> ERROR:  22023: invalid path "a..b"
--> HINT:  A path has up to 100 names between dots; none is empty or begins with $.
