-- In stored SQL, an untyped constant that is concatenated with a tsvector is a tsvector too.
create table notes (id int, v tsvector check (v || 'x' <> 'x y'), g tsvector generated always as (v || 'g:1') stored,
    d tsvector default 'a'::tsvector || 'b');
create unique index on notes ((v || 'x'));
insert into notes (id, v) values (1, 'b:1 a:2') returning *;
insert into notes (id, v) values (2, 'y');
-- any message
insert into notes (id, v) values (3, 'b:1 a:2 x');
create view joined as select v || 'x' as a, ('x') || v as b, v || null as c, v || tsvector 'x' as d,
    v || cast('x' as tsvector) as e, v || 'x'::text as f, v || 'x'::tsvector as g, v || $$x$$ as h from notes;
create materialized view kept as select v || 'x' as a from notes;
create domain not_only_y as tsvector check (value || 'x' <> 'x y');
create function with_x(v tsvector, w tsvector default 'a'::tsvector || 'b') returns tsvector return v || 'x' || w;
alter table notes rename column v to words;
refresh materialized view kept;
select *, pg_typeof(a), pg_typeof(c), pg_typeof(f) from joined;
select * from kept;
select 'y'::not_only_y;
select with_x('c');
create table marks (v tsvector);
create function fail() returns trigger language plpgsql as $$ begin raise 'fired'; end $$;
create trigger on_y before insert on marks for each row when (new.v || 'x' = 'x y') execute function fail();
insert into marks values ('y');
alter table marks add column w tsvector generated always as (v || 'w') stored, add check (v || 'x' <> 'x z');
insert into marks values ('a') returning *;
insert into marks values ('z');
alter table marks alter column v set default 'a'::tsvector || 'b';
insert into marks default values returning *;
