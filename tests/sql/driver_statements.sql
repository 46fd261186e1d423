-- Parameters choose the partial index of ON CONFLICT.
create table accounts (id int primary key, name text, kind varchar(9), level int);
create unique index on accounts (name) where kind = 'user';
create unique index on accounts (name) where kind = 'group';
prepare upsert (int, varchar) as insert into accounts values ($1, 'ann', $2, 0)
    on conflict (name) where kind = $2 do update set level = accounts.level + 1 returning *;
execute upsert(1, 'user');
execute upsert(2, 'group');
execute upsert(3, 'group');
execute upsert(4, 'other');
execute upsert(5, 'user');

-- Casts to pseudo-types.
select array_length('{1,2}'::int[]::anyarray, 1), 1::anyelement, 2::anynonarray, ''::void;
select 1::anyarray;
select array[1]::anynonarray;
select 1::void;
create table nothing as select ''::void;

select null::bit(83886080), null::varbit(83886080);
select null::bit(83886081);
