-- Views, rules and indexes follow a field's new name, and only that field's.
create type size as (w int, h int);
create type other as (w size);
create table base (w int);
create table t (s size check ((s).w > 0), o other, l size[], b base check ((b).w < 9));
create index on t (((s).w));
create view v as select w, deep, first from (select (s).w, (o).w.w deep, l[1].w + (b).w as first from t) x;
create view whole as select (base).w as field, w from base;
create view sorted as select (s).w::int from t order by w;
alter type size rename attribute w to width;
alter table base rename w to weight;
insert into t values ('(1,2)', '("(3,4)")', '{"(5,6)"}', '(7)');
insert into t (s) values ('(0,0)');
insert into t (b) values ('(9)');
insert into base values (1);
select * from v, whole, sorted;
create aggregate total(int) (sfunc = int4pl, stype = int);
select total((s).width) from t;
