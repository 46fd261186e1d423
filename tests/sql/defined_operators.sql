-- CREATE OPERATOR: which operator a symbol means, what the catalog shows, and what depends on operators.
create function near(int, int) returns boolean language sql immutable strict as 'select abs($1 - $2) <= 1';
create function far(int, int) returns boolean language sql immutable strict as 'select abs($1 - $2) > 1';
create function near(text, text) returns boolean language sql immutable strict as 'select left($1, 1) = left($2, 1)';
create function twice(int) returns int language plpgsql immutable as 'begin return 2 * $1; end';
create function masked(numeric, int) returns int language sql immutable as 'select $1::int & $2';
create operator === (leftarg = int, rightarg = int, function = near, commutator = ===, negator = !==, restrict = eqsel, join = eqjoinsel);
create operator === (leftarg = text, rightarg = text, procedure = near, hashes, merges = false);
create operator !! (rightarg = int, function = twice);
create operator & (leftarg = numeric, rightarg = int, function = masked);
create operator ^^ (leftarg = text, rightarg = text, function = starts_with);
select 1 === 2, 1 === 3, null === 1, 1::smallint === '2', 'ab' === 'ac', !! 4, !! !! 4 + 1, 'abc' ^^ 'ab';
select 6.2 & 3, 6 & 3, pg_typeof(6::bigint & 3::bigint), 1 operator(public.===) 2, 1 operator(===) 5;
select 1::smallint & 3;
select 1.5 === 2;
-- any message
select 1 operator(pg_catalog.===) 2;
select 1 operator(public.===) true;
select 1 operator(nowhere.===) 2;
prepare both_sides as select $1 === 3;
execute both_sides(4);

-- A negator that is not there yet is a shell.
select 1 !== 2;
select oid::regoperator, oprkind, oprresult::regtype, oprcode::oid::regprocedure, nullif(oprcom, 0)::regoperator,
       nullif(oprnegate, 0)::regoperator, oprrest, oprjoin, oprcanhash, oprcanmerge from pg_operator where oid > 16383 and oprname <> '^^' order by oid::regoperator::text;
create operator !== (leftarg = int, rightarg = int, function = far, negator = ===);
select 1 !== 2, oprnegate::regoperator from pg_operator where oid = '!==(int, int)'::regoperator;
select '!=='::regoper, '!!(none, int)'::regoperator, to_regoperator('===(int, text)'), to_regoper('===');
select '==='::regoper;
select oprcode::text from pg_operator where oprname = '^^';

-- Quantifiers.
create table t (a int primary key, b int, c text);
insert into t values (1, 2, 'x'), (5, 9, 'y'), (7, null, 'z');
select a, a === any (array[0, 8]), a === all (array[6, 8]), a === any (array[b, 100]), a === all ('{}'), a === any (null::int[]) from t order by a;
select a, a === any (select b from t), a !== all (select b from t where b is not null) from t order by a;
select max(a) === any (array[8]), max(a) === all (select 8) from t;
select a === b, count(*) from t group by a === b order by 1;
select x.a, y.a from t x join t y on x.a === y.b order by 1, 2;
select 1.5 & any (array[1]);

-- Symbols that are built in for other types, and the constructs that imply them.
create type pair as (x int, y int);
create function add(pair, pair) returns pair language sql immutable as 'select $1.x + $2.x, $1.y + $2.y';
create function times(pair, int) returns pair language sql immutable as 'select $1.x * $2, $1.y * $2';
create function minus(pair) returns pair language sql immutable as 'select -$1.x, -$1.y';
create function has_length(text, int) returns boolean language sql immutable strict as 'select length($1) = $2';
create function first_of(anyarray, anyelement) returns anyelement language sql as 'select coalesce($1[1], $2)';
create function counted(int, int) returns setof int language sql as 'select generate_series($1, $2)';
create operator + (leftarg = pair, rightarg = pair, function = add);
create operator * (leftarg = pair, rightarg = int, function = times);
create operator - (rightarg = pair, function = minus);
create operator = (leftarg = text, rightarg = int, function = has_length);
create operator ?? (leftarg = anyarray, rightarg = anyelement, function = first_of);
create operator ->>> (leftarg = int, rightarg = int, function = counted);
select (1, 2)::pair + (3, 4)::pair * 2, - (1, 2)::pair + '(1,1)', 1 + 2 * 3, array[4] ?? 5, '{}'::text[] ?? 'none';
select 1 ->>> 3;
select c = 1, c = 'x', c in (2, 1), c in (2, 3), c is distinct from 1, c is not distinct from null::int, nullif(c, 1), nullif(c, 2),
       case c when 2 then 'two' when 1 then 'one' end, c in (select 1), c = any (array[3, 1]) from t order by a;
select count(*) from (select c as k from t) l join (select a as k from t) r on l.k = r.k;

-- The search path.
create schema other;
create function other.wrong(int, int) returns int language sql immutable as 'select 0';
create operator other.+ (leftarg = int, rightarg = int, function = other.wrong);
create view plain as select a + 1 as n from t;
set search_path = other, public;
select 1 + 1, 1 operator(other.+) 1;
select oid::regoperator, pg_operator_is_visible(oid) from pg_operator where oprnamespace = 'other'::regnamespace;
set search_path = other, pg_catalog, public;
select 1 + 1, 1 operator(pg_catalog.+) 1;
select * from plain order by n;
reset search_path;

-- Definitions keep their operators, and the grouping of their operands, under any search path.
create table shapes (id int, p pair, q pair, n int default !! 21, m int generated always as (!!id) stored, check (id===n or id !== 0));
insert into shapes (id, p, q) values (3, (1, 2), (10, 20));
create view sums as
    select p+q*2 as a, (p + q) * (1 + 1) + -p as b, p * id::int * 2 as c, length('ab')::text = 3 - 2 and true as d, id === any (array[4]) as e,
           'abc'::text = any (select id) as f, 'x'::text = extract(day from '2020-01-01'::timestamp without time zone)::int as g from shapes;
create domain small as int check (value === 1);
create function noted() returns trigger language plpgsql as 'begin raise notice ''near''; return new; end';
create trigger noted before insert on t for each row when (new.a === new.b) execute function noted();
create index on t (a) where c ^^ 'x';
create function standard(int) returns int return !! $1;
set search_path = '';
select * from public.sums;
insert into public.shapes (id) values (1);
insert into public.shapes (id) values (5) returning n, m;
select 2::public.small, public.standard(2);
-- any message
select 3::public.small;
insert into public.t values (20, 21, 'xy'), (30, 40, 'y');
select a from public.t where c operator(public.^^) 'x' order by a;
select pg_get_constraintdef(oid) from pg_constraint where conname in ('shapes_check', 'small_check') order by conname;
reset search_path;
select pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) from pg_constraint where conname in ('shapes_check', 'small_check') order by conname;
select pg_get_expr(adbin, adrelid) from pg_attrdef where adrelid = 'shapes'::regclass order by adnum;
select pg_get_indexdef('t_a_idx'::regclass);
select pg_describe_object(classid, objid, 0) from pg_depend where refobjid = '===(int, int)'::regoperator order by 1;
select pg_describe_object(refclassid, refobjid, 0) from pg_depend where objid = '*(pair, int)'::regoperator order by 1;

-- ALTER and COMMENT.
alter operator === (int, int) set (restrict = none, join = neqjoinsel);
select oprrest, oprjoin from pg_operator where oid = '===(int, int)'::regoperator;
alter operator === (int, int) set (negator = ===);
alter operator !! (none, int) set (restrict = eqsel);
comment on operator === (int, int) is 'at most one apart';
select obj_description('===(int, int)'::regoperator, 'pg_operator');
select description from pg_description where classoid = 'pg_operator'::regclass and objoid > 16383;
alter operator * (pair, int) set schema other;
alter operator === (int, int) set schema other;
alter schema other rename to moved;
alter function times rename to stretched;
alter table shapes rename id to number;
select * from sums where e;
select 1 === 2;
select 3::small;

-- DROP.
drop function stretched;
drop operator moved.* (pair, int);
drop operator === (text, text);
drop operator === (text, text);
drop operator if exists === (text, text), nowhere.=== (int, int), === (nothing, int);
drop operator + (int, int);
drop operator moved.* (pair, int) cascade;
-- any message
drop operator moved.=== (int, int);
set client_min_messages = warning;
drop operator moved.=== (int, int) cascade;
select oprnegate from pg_operator where oprname = '!==';
select 3::small, (select count(*) from pg_trigger where tgname = 'noted');
drop type pair cascade;
drop schema moved cascade;
reset client_min_messages;
select oid::regoperator from pg_operator where oid > 16383 order by oid::regoperator::text;

-- Wrong definitions.
create operator !! (rightarg = int, function = twice);
create operator ### (leftarg = int, function = twice);
create operator ### (function = twice);
create operator ### (rightarg = int);
create operator ### (rightarg = bigint, function = twice);
create operator ### (rightarg = setof int, function = twice);
create operator ### (rightarg = int, function = twice, commutator = ###);
create operator ### (rightarg = int, function = twice, negator = !!);
create operator ### (leftarg = numeric, rightarg = int, function = masked, hashes);
create operator ### (leftarg = int, rightarg = int, function = near, negator = ###);
create operator ### (leftarg = int, rightarg = int, function = near, restrict = eqjoinsel);
create operator nowhere.### (rightarg = int, function = twice);
begin;
create operator ### (rightarg = int, function = twice, colour = red);
select ### 1;
rollback;
select ### 1;

-- Owners.
create role operator_clerk login;
grant create on schema public to operator_clerk;
revoke execute on function far from public;
-- on c as operator_clerk
select 1 !== 5;
create operator ### (leftarg = int, rightarg = int, function = far);
create operator ### (leftarg = int, rightarg = int, function = near, negator = !==);
create operator ### (leftarg = int, rightarg = int, function = near);
drop operator !! (none, int);
comment on operator !! (none, int) is 'mine';
-- on a
alter operator & (numeric, int) owner to operator_clerk;
select oprname from pg_operator where oprowner = 'operator_clerk'::regrole order by 1;
revoke create on schema public from operator_clerk;
drop role operator_clerk;
drop owned by operator_clerk;
select 1 ### 1;
drop role operator_clerk;
