-- Each statement is followed by what psql prints for it, behind "-->". `run.py BUILD --rewrite` writes those lines anew.
create table people (_id text primary key default uuidv7()::text, doc jsonb not null check (phantom.valid('{"required": ["name"], "properties": {"address": {"properties": {"zip": {"type": "integer"}}}}}', doc)));
create index by_age on people (phantom.path(doc, 'age'));
create index by_tag on people (phantom.path(doc, 'tags'));
create unique index by_mail on people (phantom.path(doc, 'mail'));
-- Insert
select * from phantom.insert('people', '[{"_id": "b", "name": "Bo", "age": 41, "tags": ["run", "math"], "mail": ["b@x", "bo@x"]}, {"_id": "a", "name": "Ada", "age": 36, "tags": ["math"], "address": {"city": "London", "zip": 1}}, {"_id": "c", "name": "Cy"}]');
select length(_id), substr(_id, 15, 1) from phantom.insert('people', '{"name": "Di", "age": 7}');
select count(*) from phantom.delete('people', '{"name": "Di"}');
select * from phantom.insert('people', '{"name": "x", "address": {"zip": "x"}}');
select * from phantom.insert('people', '{"name": "x", "mail": "bo@x"}');
select * from phantom.insert('people', '{"name": "x", "mail": ["a@x", "b@x"]}');
select * from phantom.insert('people', '{"_id": 1, "name": "x"}');
select * from phantom.insert('people', '[1]');
select * from phantom.insert('people', null);
select bool_and(before < id) from (select id, lag(id) over (order by n) before from (select n, uuidv7() id from generate_series(1, 1000) n) a) b;
-- Find
select doc from phantom.find('people', '{"age": 36.0}');
select _id from phantom.find('people', '{}', '{"sort": [{"age": -1}, {"_id": 1}], "skip": 1, "limit": 1}');
select doc from phantom.find('people', '{"_id": "a"}', '{"fields": {"address.city": 1, "years": "$age"}}');
select doc from phantom.find('people', '{"_id": "a"}', '{"fields": {"address.city": 0, "_id": 0, "tags": 0}}');
select n, _id from (values (36), (41)) v (n), phantom.find('people', jsonb_build_object('age', n)) order by n;
select _id from people where phantom.path(doc, 'age') = '41';
-- One text with other constants: the statement cache must mind their shape.
select _id from phantom.find('people', '{"age": 36}');
select _id from phantom.find('people', '{"age": 41}');
select _id from phantom.find('people', '{"age": 36}');
select _id from phantom.find('people', '{"age": {"$gt": 36}}');
select _id from phantom.find('people', '{"name": "Cy"}');
prepare by_text (text, json) as select _id from phantom.find('people', $1::jsonb, $2);
execute by_text('{"age": 41}', null);
execute by_text('{"tags": "math"}', '{"sort": {"_id": -1}}');
execute by_text('{"age": 36}', null);
execute by_text(null, null);
create function first_of(filter jsonb) returns text language plpgsql as $$ declare r record; begin for r in select _id from phantom.find('people', filter, '{"sort": {"name": 1}}') loop return r._id; end loop; return (select count(*) from phantom.find('people', filter)); end $$;
select first_of('{"age": 41}'), first_of('{"age": null}'), first_of('{"age": 1}');
create temp table copied as select * from phantom.find('people'); alter table copied add primary key (_id); select count(*) from phantom.find('copied');
-- Wrong calls
select * from phantom.find('poeple');
select * from phantom.find('pg_class');
select * from phantom.find(lower('people'));
select * from phantom.update('people', '{}');
select * from phantom.find('people', '{"age": {"$gtt": 1}}');
select * from phantom.find('people', '{"$where": "1"}');
select * from phantom.find('people', '{"a..b": 1}');
select * from phantom.find('people', '{"a": {"$regex": "("}}');
select * from phantom.find('people', '{}', '{"sort": {"age": 1, "name": 1}}');
select * from phantom.find('people', '{}', '{"limt": 1}');
select * from phantom.find('people', '{}', '{"fields": {"a": 1, "b": 0}}');
select count(*) from phantom.find('people', '{"it''s \\": "'') or true --"}');
select phantom.matches('{}', (repeat('{"$or": [', 200) || '{}' || repeat(']}', 200))::jsonb);
create view v as select * from phantom.find('people');
create index on people using hash (phantom.path(doc, 'age'));
select * from people p, phantom.delete('people', p.doc);
-- Changes
select phantom.changed('{"a": 1, "l": [1, 5, 9], "s": [1], "u": [1, 2], "x": 0}', '{"$inc": {"a": 0.5, "n": 2}, "$set": {"o.p": 1, "u.3": 4}, "$unset": {"x": 1, "u.0": 1, "no.where": 1}, "$pull": {"l": {"$lt": 6}}, "$addToSet": {"s": {"$each": [1.0, 2, 2]}}, "$push": {"p": [1]}}');
select phantom.changed('{"_id": 1, "a": 1}', '{"b": 2}'), phantom.changed('{"o": [{"k": 1, "v": 1}, {"k": 2}]}', '{"$pull": {"o": {"k": 1}}}');
select phantom.changed('{"a": "x"}', '{"$inc": {"a": 1}}');
select phantom.changed('{"a": 1}', '{"$set": {"a.b": 1}}');
select phantom.changed('{}', '{"$set": {"a.b": 1}, "$unset": {"a": 1}}');
select * from phantom.update('people', '{"age": 0}', '{"$sett": {"a": 1}}');
select * from phantom.update('people', '{"_id": "a"}', '{"$set": {"_id": "z"}}');
select * from phantom.update('people', '{"tags": "math"}', '{"$inc": {"age": 1}}', '{"sort": {"age": -1}, "limit": 1, "give": "before", "fields": {"age": 1}}');
select * from phantom.update('people', '{"age": 42}', '{"$push": {"mail": "a@x"}}', '{"give": "after"}');
select from phantom.update('people', '{}', '{"$inc": {"seen": 1}}') limit 0;
select 1 from phantom.update('people', '{}', '{"$inc": {"seen": 1}}') where false;
select count(*) from generate_series(1, 2), phantom.update('people', '{}', '{"$inc": {"seen": 1}}');
select doc -> 'seen', doc ? '_id' from people;
select doc - '_id', inserted from phantom.update('people', '{"mail": "e@x"}', '{"$set": {"name": "Em"}}', '{"upsert": true, "give": "after"}');
select doc - '_id', inserted from phantom.update('people', '{"mail": "e@x"}', '{"$inc": {"age": 1}}', '{"upsert": true, "give": "after", "limit": 1}');
select * from phantom.update('people', '{"_id": "f"}', '{"name": "Fay"}', '{"upsert": true, "give": "before"}');
select * from phantom.update('people', '{"_id": "f", "age": 3}', '{"name": "Fay"}', '{"upsert": true}');
select * from phantom.update('people', '{"age": 3}', '{"name": "Fay"}', '{"upsert": true}');
with gone as (select * from phantom.delete('people', '{}', '{"sort": {"name": -1}, "limit": 2, "give": "before"}')) select doc -> 'name' from gone order by 1;
begin read only; select from phantom.delete('people', '{}'); rollback;
-- Aggregates
select doc from phantom.aggregate('people', '[{"$match": {"age": {"$gte": 18}}}, {"$sort": {"age": -1}}, {"$unwind": "$tags"}, {"$group": {"_id": "$tags", "n": {"$count": {}}, "avg": {"$avg": "$age"}, "sum": {"$sum": 1}, "min": {"$min": "$name"}, "max": {"$max": "$age"}, "ids": {"$push": "$_id"}}}, {"$sort": {"n": -1}}]');
select doc from phantom.aggregate('people', '[{"$sort": {"name": -1}}, {"$project": {"city": "$address.city"}}, {"$limit": 3}, {"$skip": 1}, {"$match": {"_id": {"$lt": "c"}}}]');
select doc from phantom.aggregate('people', '[{"$group": {"_id": {"city": "$address.city"}, "sum": {"$sum": "$name"}, "avg": {"$avg": "$name"}}}, {"$sort": {"_id.city": 1}}]');
select doc from phantom.aggregate('people', '[{"$match": {"age": 0}}, {"$count": "n"}]');
select doc from phantom.aggregate('people', '[{"$lookup": {}}]');
-- Other kinds of _id
create table numbered (_id bigint generated by default as identity primary key, doc jsonb); create table "Random" (doc jsonb, _id uuid primary key);
select * from phantom.insert('numbered', '[{}, {"_id": 7}, {}]');
select doc from phantom.find('numbered', '{"_id": {"$in": [1, 2.0, "7"], "$gt": 1.5}}');
select count(*) from phantom.insert('public."Random"', '[{}, {"_id": "00000000-0000-0000-0000-00000000000a"}]');
select doc from phantom.find('"Random"', '{"_id": {"$in": ["x", "00000000-0000-0000-0000-00000000000a"]}}');
-- Plans
create table many (_id text primary key, doc jsonb); insert into many select n, jsonb_build_object('n', n, 'k', n % 10) from generate_series(1, 2000) n;
create index by_n on many (phantom.path(doc, 'n')); create index by_k_n on many (phantom.path(doc, 'k'), phantom.path(doc, 'n'));
explain (costs off) select _id from phantom.find('many', '{"n": {"$in": [1, 2]}}');
explain (costs off) select _id from phantom.find('many', '{"k": 3, "n": {"$gt": 5}}', '{"sort": {"n": -1}, "limit": 3}');
explain (costs off) select _id from phantom.find('many', '{"_id": {"$gt": "5"}}', '{"sort": {"_id": 1}, "limit": 3}');
explain (costs off) select _id from phantom.find('many', '{"_id": {"$in": ["5"]}}');
explain (costs off) select _id from phantom.find('many', '{"m": 1}');
explain (costs off) execute by_text('{"age": 1}', null);
explain (costs off) select _id from phantom.update('many', '{"n": 1}', '{}', '{"limit": 1}');
select * from phantom.insert('many', (select jsonb_build_object('_id', 'long', 'n', jsonb_agg(-n)) from generate_series(1, 3000) n));
select _id from phantom.find('many', '{"n": {"$lt": 2}}', '{"sort": {"n": 1}, "limit": 5}');
-- Rights
create role clerk; grant select, delete on people to clerk; set role clerk;
select from phantom.find('many');
select from phantom.update('people', '{}', '{}');
select _id from phantom.delete('people', '{"name": "Cy"}', '{"limit": 1}');
reset role;
-- JSON Schema
select phantom.violation('{"$defs": {"n": {"minimum": 0, "items": {"$ref": "#/$defs/n"}}}, "allOf": [{"properties": {"a": {"$ref": "#/$defs/n"}}}], "unevaluatedProperties": false}', d::jsonb) from unnest(array['{"a": [1, [-1]]}', '{"a": 1, "b": 2}']) d;
select phantom.valid(s::jsonb, '[1, 1.0, "ab"]') from unnest(array['{"uniqueItems": true}', '{"contains": {"type": "integer"}, "minContains": 2}', '{"prefixItems": [true, {"const": 1}], "items": {"pattern": "^b"}}', '{"oneOf": [{"maxItems": 2}, {"not": {"type": "object"}}]}']) s;
select phantom.valid('{"type": "int"}', '1');
select phantom.valid('{"$ref": "other.json"}', '1');
select phantom.valid('{"$ref": "#"}', '1');
