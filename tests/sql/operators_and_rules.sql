-- An operator that comes later changes neither what is built in nor what is stored.
create extension citext;
create domain one_more as numeric default floor(random())::numeric + 1;
create table amounts (x numeric, next numeric generated always as (x + 1) stored);
insert into amounts values (-1);
alter table amounts add constraint positive check (x > 0) not valid;

create function wrong_sum(numeric, int) returns numeric language sql immutable as 'select 777';
create function wrong_sum(int8, int4) returns int8 language sql immutable as 'select 777';
create function always(numeric, int) returns bool language sql immutable as 'select true';
create function always("char", "char") returns bool language sql immutable as 'select true';
create function always(timestamp, timestamptz) returns bool language sql immutable as 'select true';
create function always(name, text) returns bool language sql immutable as 'select true';
create function always(citext, citext) returns bool language sql immutable as 'select true';
create operator + (leftarg = numeric, rightarg = int, function = wrong_sum);
create operator + (leftarg = int8, rightarg = int4, function = wrong_sum);
create operator > (leftarg = numeric, rightarg = int, function = always);
create operator = (leftarg = "char", rightarg = "char", function = always);
create operator > (leftarg = timestamp, rightarg = timestamptz, function = always);
create operator ~~ (leftarg = name, rightarg = text, function = always);
create operator = (leftarg = citext, rightarg = citext, function = always);

select 5::numeric + 1, 5::int8 + 1, timestamp '2020-01-01' > now(), 'a'::name ~~ 'b'::text, 'a'::citext = 'b'::citext;
select count(*) from pg_class where relname = 'amounts' and relkind = 'v';
alter table amounts validate constraint positive;
create table copied (like amounts including all);
insert into copied values (-1);
insert into copied values (1) returning *;
alter table copied add y one_more;
select * from copied;
