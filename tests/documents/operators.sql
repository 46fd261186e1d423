-- What the comparison with MongoDB cannot check: messages, time, plans, privileges and sizes. The format is that of statements.sql.
create table orders (_id bigint primary key, doc jsonb); create table "stockItems" (_id text primary key, doc jsonb);
select count(*) from phantom.insert('orders', '[{"_id": 1, "items": [{"sku": "a", "q": 1}, {"sku": "b", "q": 5}], "paid": 0, "due": 8}, {"_id": 2, "items": [{"sku": "b", "q": 2}], "paid": 4, "due": 2}]');
--> 2
select count(*) from phantom.insert('"stockItems"', '[{"_id": "a", "code": "a", "price": 0.1}, {"_id": "b", "code": ["b", "bb"], "price": 7}, {"_id": "c"}]');
--> 3
select phantom.insert('orders', '{}');
--> ERROR:  42809: phantom.insert returns rows, and must be called in FROM
--> HINT:  Write SELECT * FROM phantom.insert(...).
select 1 where exists (select phantom.find('orders'));
--> ERROR:  42809: phantom.find returns rows, and must be called in FROM
--> HINT:  Write SELECT * FROM phantom.find(...).
-- Filters
select _id from phantom.find('orders', '{"$expr": {"$gt": [{"$divide": ["$due", "$paid"]}, 0]}, "paid.x": null, "items": {"$type": "array"}, "paid": {"$ne": 0}}');
--> 2
select _id from phantom.find('orders', '{"$expr": {"$gt": [{"$divide": ["$due", "$paid"]}, 0]}}');
--> ERROR:  22012: division by zero
select _id from phantom.find('orders', '{"$expr": {"$eq": [{"$size": [["$$ROOT"]]}, {"$min": ["$$ROOT._id", 9]}]}}');
--> 1
select _id from orders where phantom.matches(doc, '{"$expr": {"$lt": ["$paid", "$due"]}, "due": {"$mod": [4, 0]}}');
--> 1
select phantom.matches('{"n": 100000000000000000000000000000000000000001}', '{"n": {"$mod": [10, 1]}}');
--> t
select from phantom.find('orders', '{"paid": {"$type": "int"}}');
--> ERROR:  22023: $type cannot test for "int"
--> HINT:  The types of JSON are "number", "string", "bool", "object", "array" and "null". An instant is a string.
select from phantom.find('orders', '{"paid": {"$mod": [0.5, 0]}}');
--> ERROR:  22023: $mod needs a divisor whose whole part is not 0
select from phantom.find('orders', '{"items": {"$elemMatch": {"$or": [{"$expr": true}]}}}');
--> ERROR:  22023: $expr cannot be applied to a path or an array element
--> HINT:  Make it a member of the filter.
select from phantom.find('orders', '{"$expr": {"$toUpper": "$a"}}');
--> ERROR:  22023: unknown operator $toUpper
--> HINT:  Expressions have $abs, $add, $and, $arrayElemAt, $avg, $ceil, $cmp, $concat, $concatArrays, $cond, $divide, $eq, $first, $floor, $gt, $gte, $ifNull, $in, $isArray, $isNumber, $last, $lt, $lte, $max, $min, $mod, $multiply, $ne, $not, $or, $round, $size, $slice, $subtract, $sum, $trunc, $type, and $literal. SQL computes the rest.
select from phantom.find('orders', '{"$expr": "$$NOW"}');
--> ERROR:  22023: unknown variable $$NOW
--> HINT:  The variables are $$ROOT, $$CURRENT and $$REMOVE.
select from phantom.find('orders', '{"$expr": {"$slice": [1]}}');
--> ERROR:  22023: $slice needs 2 or 3 arguments, not 1
select phantom.matches('{}', ('{"$expr": ' || repeat('{"$not": ', 101) || '1' || repeat('}', 102))::jsonb);
--> ERROR:  54001: expression is nested too deeply
create index on "stockItems" using gin (to_tsvector('simple', doc));
select _id from phantom.find('"stockItems"', '{"$text": {"$search": "a bb"}, "$expr": {"$gt": ["$price", 1]}}');
--> b
-- Positional steps. The statement cache must tell changes with and without them apart.
prepare change as select doc -> 'items' from phantom.update('orders', $1, $2, $3);
execute change('{"_id": 1, "items.sku": "b"}', '{"$inc": {"due": 0}}', '{"give": "after"}');
--> [{"q": 1, "sku": "a"}, {"q": 5, "sku": "b"}]
execute change('{"_id": 1, "items.sku": "b"}', '{"$inc": {"items.$.q": 1}}', '{"give": "after"}');
--> [{"q": 1, "sku": "a"}, {"q": 6, "sku": "b"}]
execute change('{"_id": 1, "items.sku": "a"}', '{"$inc": {"items.$.q": 1}}', '{"give": "after"}');
--> [{"q": 2, "sku": "a"}, {"q": 6, "sku": "b"}]
execute change('{"_id": 1}', '{"$mul": {"items.$[big].q": 2}}', '{"give": "after", "arrayFilters": [{"big.q": {"$gt": 5}}]}');
--> [{"q": 2, "sku": "a"}, {"q": 12, "sku": "b"}]
execute change('{"_id": 1}', '{"$mul": {"items.$[big].q": 2}}', '{"give": "after", "arrayFilters": [{"big.q": {"$gt": 1}}]}');
--> [{"q": 4, "sku": "a"}, {"q": 24, "sku": "b"}]
execute change('{"items.sku": "b", "items.q": {"$gt": 0}}', '{"$inc": {"items.$.q": 1}}', null);
--> ERROR:  22023: the filter does not determine one array element for $
--> HINT:  Combine the conditions on the array with $elemMatch, or use $[name] with arrayFilters.
execute change('{}', '{"$inc": {"items.$.q": 1}}', null);
--> ERROR:  22023: the filter did not match an array element for $
--> HINT:  It needs a condition on the elements, outside of $or and negations. $[] updates all elements.
execute change('{"_id": 0}', '{"$inc": {"items.$[x].q": 1}}', null);
--> ERROR:  22023: there is no array filter for "x"
--> HINT:  Pass one in the option arrayFilters of phantom.update.
execute change('{"_id": 0}', '{"$inc": {"items.$[].q": 1}}', '{"arrayFilters": [{"x": 1}]}');
--> ERROR:  22023: the change does not use the array filter for "x"
execute change('{"_id": 0}', '{"$inc": {"items.$[x].q": 1}}', '{"arrayFilters": [{"x": 1, "y": 1}]}');
--> ERROR:  22023: an array filter cannot test both "x" and "y"
--> HINT:  Give each name a filter of its own.
execute change('{"_id": 0}', '{"$inc": {"items.$[x].q": 1}}', '{"arrayFilters": [{"x": 1}, {"x.q": 1}]}');
--> ERROR:  22023: two array filters test "x"
execute change('{"_id": 0}', '{"$inc": {"$[].q": 1}}', null);
--> ERROR:  22023: invalid path "$[].q"
--> HINT:  A path has up to 100 names between dots. After the first, a name may be $[], $[name] or, once, $.
execute change('{"_id": 1}', '{"$inc": {"due.$[]": 1}}', null);
--> ERROR:  22023: $[] in "due.$[]" needs an array, not 8
select doc -> 'items' from phantom.update('orders', jsonb_build_object('_id', 2, 'items.q', (select 2)), '{"$set": {"items.$.q": 3}}'::jsonb || '{}', '{"give": "after"}');
--> [{"q": 3, "sku": "b"}]
create sequence once; select _id from phantom.update('orders', jsonb_build_object('_id', nextval('once')), '{"$inc": {"due": 0}}'::jsonb || '{}'); select currval('once');
--> 1
--> 1
select from phantom.update('orders', jsonb_build_object('items.q', nextval('once') + 1), '{"$inc": {"items.$.q": 1}}');
--> ERROR:  0A000: the step $ is not supported without a filter
--> HINT:  Use phantom.update, with a filter that is not volatile.
select phantom.changed('{"a": [[1, 2], [3]]}', '{"$inc": {"a.$[].$[]": 1}, "$setOnInsert": {"b": 1}}');
--> {"a": [[2, 3], [4]]}
select phantom.changed('{"a": [1]}', '{"$inc": {"a.$": 1}}');
--> ERROR:  0A000: the step $ is not supported without a filter
--> HINT:  Use phantom.update, with a filter that is not volatile.
select phantom.changed('{"a": [{"k": 1, "v": 1}, {"k": 2}, {"k": 1, "v": 2}]}', '{"$push": {"a": {"$each": [], "$sort": [{"k": 1}, {"v": -1}]}}}');
--> {"a": [{"k": 1, "v": 2}, {"k": 1, "v": 1}, {"k": 2}]}
select phantom.changed('{}', '{"$push": {"a": {"$each": [], "$sort": {"k": 1, "v": -1}}}}');
--> ERROR:  22023: cannot sort by {"k": 1, "v": -1}
--> HINT:  Use 1 or -1, or give each path an object of its own: [{"age": -1}, {"name": 1}].
select phantom.changed(('{"a": ' || repeat('[', 999) || repeat(']', 999) || '}')::jsonb, '{"$rename": {"a": "b.c.d"}}');
--> ERROR:  54001: document is nested too deeply
select phantom.changed('{"a": 1, "b": 2, "c": 3, "kept": 4}', '{"$unset": {"a": 1}, "$inc": {"b": 1}, "$rename": {"c": "d"}, "$set": {"e": 5, "f": 6, "g": 7, "h": 8, "ii": 9}}');
--> {"b": 3, "d": 3, "e": 5, "f": 6, "g": 7, "h": 8, "ii": 9, "kept": 4}
select phantom.changed('{"a": []}', '{"$set": {"a.$[].b": 1}, "$rename": {"missing": "a.c"}}');
--> ERROR:  22023: paths "a.$[].b" and "a.c" overlap
-- Upserts and time
prepare visit as select doc, inserted from phantom.update('orders', '{"_id": 3}', $1, '{"upsert": true, "give": "after"}');
execute visit('{"$setOnInsert": {"first": 1}, "$max": {"last": 1}}');
--> {"_id": 3, "last": 1, "first": 1}|t
execute visit('{"$setOnInsert": {"first": 2}, "$max": {"last": 2}}');
--> {"_id": 3, "last": 2, "first": 1}|f
select from phantom.update('orders', '{"_id": 3, "$expr": true}', '{}', '{"upsert": true}');
--> ERROR:  22023: $expr is not supported in the filter of an upsert
set timezone = 'Asia/Tokyo';
prepare touch (jsonb) as select doc ->> 'at' = to_char(statement_timestamp() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') from phantom.update('orders', $1, '{"$currentDate": {"at": {"$type": "date"}}}', '{"upsert": true, "give": "after"}');
execute touch('{"_id": 4}'); do $$ begin perform pg_sleep(0.01); end $$; execute touch('{"_id": 4}');
--> t
--> t
select count(*) from phantom.delete('orders', '{"_id": {"$gt": 2}}');
--> 2
select phantom.changed('{}', '{"$currentDate": {"at": true}}');
--> ERROR:  0A000: $currentDate is not supported in phantom.changed
--> HINT:  That function is immutable. Use phantom.update, or $set the time.
select from phantom.update('orders', '{}', '{"$currentDate": {"at": {"$type": "timestamp"}}}');
--> ERROR:  22023: $currentDate needs true or {"$type": "date"}, not {"$type": "timestamp"}
-- Expressions compute with exact decimals.
select doc from phantom.aggregate('"stockItems"', '[{"$match": {"_id": "a"}}, {"$project": {"sum": {"$add": ["$price", 0.2]}, "third": {"$divide": [1, 3]}, "round": [{"$round": [2.675, 2]}, {"$round": [2.665, 2]}, {"$round": [-2.5]}]}}]');
--> {"_id": "a", "sum": 0.3, "round": [2.68, 2.66, -2], "third": 0.33333333333333333333}
select doc from phantom.aggregate('orders', '[{"$project": {"items": {"$slice": 1}}}]');
--> ERROR:  22023: $slice needs 2 or 3 arguments, not 1
select doc from phantom.aggregate('orders', '[{"$sort": {"due": 1}}, {"$group": {"_id": null, "order": {"$first": "$$ROOT"}}}, {"$replaceRoot": {"newRoot": "$order"}}, {"$unset": "items"}]');
--> {"_id": 2, "due": 2, "paid": 4}
select phantom.matches(jsonb_build_object('s', repeat('x', 1000000)), jsonb_build_object('$expr', jsonb_build_object('$concat', array_fill('$s'::text, '{300}'))));
--> ERROR:  54000: a computed value cannot be larger than 256 MB
-- $lookup. One prepared statement reads different collections.
prepare joined as select doc from phantom.aggregate('orders', $1);
\set steps '[{"$match": {"_id": 1}}, {"$lookup": {"from": "stockItems", "localField": "items.sku", "foreignField": "code", "as": "stock"}}, {"$project": {"stock.price": 1}}]'
execute joined(:'steps');
--> {"_id": 1, "stock": [{"price": 0.1}, {"price": 7}]}
execute joined('[{"$match": {"_id": 1}}, {"$lookup": {"from": "public.orders", "localField": "items.sku", "foreignField": "items.sku", "as": "stock"}}, {"$project": {"stock._id": 1}}]');
--> {"_id": 1, "stock": [{"_id": 1}, {"_id": 2}]}
execute joined('[{"$lookup": {"from": "stockItems", "localField": "items.sku", "foreignField": "_id", "as": "s", "pipeline": [{"$sort": {"price": 1}}, {"$limit": 1}]}}, {"$project": {"s": "$s._id"}}]');
--> {"s": ["a"], "_id": 1}
--> {"s": ["b"], "_id": 2}
execute joined('[{"$lookup": {"from": "nothing", "localField": "a", "foreignField": "b", "as": "c"}}]');
--> ERROR:  42P01: collection "nothing" does not exist
--> HINT:  CREATE TABLE nothing (_id text PRIMARY KEY DEFAULT uuidv7()::text, doc jsonb NOT NULL) makes a collection. In an SDK, call the collection's create method.
execute joined('[{"$lookup": {"from": "pg_authid", "pipeline": [], "as": "c"}}]');
--> ERROR:  42809: "pg_authid" is not a collection
--> DETAIL:  A collection is a table with the primary key _id (text, bigint or uuid) and a column doc of type jsonb.
execute joined('[{"$lookup": {"from": "orders", "let": {}, "pipeline": [], "as": "c"}}]');
--> ERROR:  0A000: let is not supported in $lookup
--> HINT:  Join by localField and foreignField, which can be combined with a pipeline, or join in SQL.
select doc from phantom.aggregate('orders', '[{"$limit": 1}, {"$lookup": {"from": "orders", "pipeline": [{"$count": "n"}], "as": "x"}}, {"$project": {"x": 1}}]');
--> {"x": [{"n": 2}], "_id": 1}
select doc from phantom.aggregate('orders', '[{"$limit": 1}, {"$lookup": {"from": "stockItems", "pipeline": [{"$count": "n"}], "as": "x"}}, {"$project": {"x": 1}}]');
--> {"x": [{"n": 3}], "_id": 1}
select doc from phantom.aggregate('orders', '[{"$limit": 1}, {"$lookup": {"from": "orders", "pipeline": [{"$count": "n"}], "as": "x"}}, {"$project": {"x": 1}}]');
--> {"x": [{"n": 2}], "_id": 1}
begin read only; execute joined(:'steps'); rollback;
--> {"_id": 1, "stock": [{"price": 0.1}, {"price": 7}]}
create index by_code on "stockItems" (phantom.path(doc, 'code'));
execute joined(:'steps');
--> {"_id": 1, "stock": [{"price": 0.1}, {"price": 7}]}
create role buyer; grant select on orders to buyer; set role buyer;
execute joined(:'steps');
--> ERROR:  42501: permission denied for table stockItems
execute joined('[{"$lookup": {"from": "stockItems", "pipeline": [], "as": "c"}}]');
--> ERROR:  42501: permission denied for table stockItems
reset role; grant select on "stockItems" to buyer; alter table "stockItems" enable row level security; create policy cheap on "stockItems" using (_id = 'a'); set role buyer;
execute joined(:'steps');
--> {"_id": 1, "stock": [{"price": 0.1}]}
execute joined('[{"$lookup": {"from": "stockItems", "localField": "items.sku", "foreignField": "_id", "as": "s"}}, {"$project": {"s": "$s._id"}}]');
--> {"s": ["a"], "_id": 1}
--> {"s": [], "_id": 2}
-- The hidden documents would make these expressions fail.
execute joined('[{"$limit": 1}, {"$lookup": {"from": "stockItems", "pipeline": [{"$match": {"$expr": {"$concat": ["$code"]}}}], "as": "s"}}, {"$project": {"s": "$s._id"}}]');
--> {"s": ["a"], "_id": 1}
select _id from phantom.find('"stockItems"', '{"$expr": {"$concat": ["$code"]}}');
--> a
reset role;
-- Plans of $lookup: the primary key, a path index, and one hash join.
create table parts (_id bigint primary key, doc jsonb); insert into parts select n, jsonb_build_object('a', n, 'b', n) from generate_series(1, 3000) n; create index by_a on parts (phantom.path(doc, 'a'));
create function joins_of(path text) returns setof text language plpgsql as $$ declare line text; begin for line in execute format('explain (costs off) select * from phantom.aggregate(''parts'', ''[{"$lookup": {"from": "parts", "localField": "b", "foreignField": "%s", "as": "x"}}]'')', path) loop if line ~ 'Join|Scan.* on f' then return next ltrim(line, ' ->'); end if; end loop; end $$;
select joins_of('_id');
--> Index Scan using parts_pkey on f
select joins_of('a');
--> Index Scan using by_a on f
select joins_of('b');
--> Hash Left Join
--> Seq Scan on f
--> Index Scan using parts_pkey on f
-- The order of a sort reaches $first and $last through a join and a group that spill to disk.
set work_mem = '64kB';
select count(*) from phantom.aggregate('parts', '[{"$set": {"v": ["$a", {"$add": ["$a", 3000]}]}}, {"$unwind": "$v"}, {"$sort": {"v": -1}}, {"$lookup": {"from": "parts", "localField": "a", "foreignField": "b", "as": "x"}}, {"$group": {"_id": {"$first": "$x.a"}, "first": {"$first": "$v"}, "last": {"$last": "$v"}}}, {"$match": {"$expr": {"$eq": [["$first", "$last"], [{"$add": ["$_id", 3000]}, "$_id"]]}}}]');
--> 3000
reset work_mem;
-- Long arrays are changed in one pass.
select jsonb_array_length(d -> 'a'), d -> 'a' -> -1, jsonb_array_length(d -> 'b') from (select jsonb_agg(n) l from generate_series(1, 50000) n) s, phantom.changed(jsonb_build_object('a', l, 'b', l), jsonb_build_object('$inc', '{"a.$[]": 1}'::jsonb, '$addToSet', jsonb_build_object('b', jsonb_build_object('$each', l || '0')))) d;
--> 50000|50001|50001
-- These calls differ from MongoDB's, because programs depend on their results.
create table places (_id bigint primary key, doc jsonb not null); insert into places values (1, '{"at": {"city": "Oslo"}, "secret": 7}');
select doc from phantom.aggregate('places', '[{"$group": {"_id": {"at.city": "$at.city"}, "all": {"$push": {"a.b": "$secret"}}}}]');
--> {"_id": {"at.city": "Oslo"}, "all": [{"a.b": 7}]}
select doc from phantom.aggregate('places', '[{"$project": {"by": {"at.city": "$at.city"}}}]');
--> {"by": {"at.city": "Oslo"}, "_id": 1}
select doc from phantom.aggregate('places', '[{"$project": {"by": {"at.city": 1}}}]');
--> ERROR:  22023: nested field "at.city" cannot contain a dot
select doc from phantom.aggregate('places', '[{"$project": {"_id": "$at.city", "secret": 0}}]');
--> {"at": {"city": "Oslo"}, "_id": "Oslo"}
select doc from phantom.update('places', '{"_id": 2, "tags": {"$all": ["a"]}, "kind": {"$in": ["b"]}, "$or": [{"n": 1}]}', '{"$addToSet": {"tags": "a"}}', '{"upsert": true, "give": "after"}');
--> {"_id": 2, "tags": ["a"]}
