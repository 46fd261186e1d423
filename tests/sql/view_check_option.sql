-- WITH CHECK OPTION keeps the rows that a view writes within that view.
create table t (a int primary key, b int default 10 check (b < 1000));
create table allowed (b int);
insert into allowed values (10), (20);
create view positive as select * from t where a > 0;
create view small as select b as y, a as x from positive where a < 10 with local check option;
create view strict as select * from positive where a < 10 /* with */ with check option;
create view above as select * from small where y > 5;
create view listed with (check_option = local) as select * from t where b in (select b from allowed);
insert into small (x) values (-1), (1);
insert into small (x) values (11);
insert into strict values (-2);
insert into strict values (12);
insert into strict values (-1);
insert into strict values (-3, 2000);
insert into strict values (-1) on conflict do nothing;
insert into strict values (1) on conflict (a) do update set a = 50;
insert into above values (0, 2);
insert into above values (0, 20);
update above set x = x + 9;
update strict set a = a + 5 where a = 1 returning *;
insert into listed values (30, null);
update listed set b = b + 10;
update listed set b = b + 10 where a = 6;
delete from strict where a = 2;

-- The option tests the row as triggers have left it.
create function shift() returns trigger language plpgsql as 'begin new.a = new.a + 100; return new; end';
create trigger shift before insert on t for each row execute function shift();
insert into strict values (3);
insert into strict values (-97);
drop trigger shift on t;
create table heir (c int) inherits (t);
insert into heir values (8, 1, 1);
update strict set a = 80 where a = 8;

select table_name, check_option from information_schema.views where table_schema = 'public' order by 1;
alter view small set (check_option = cascaded);
alter view strict reset (check_option);
alter view above set (check_option = here);
create or replace view listed as select * from t;
select relname, reloptions from pg_class where relkind = 'v' and relnamespace = 'public'::regnamespace order by 1;
create view counted as select count(*) from t with check option;
create view twice with (check_option = local) as select * from t with check option;
select * from t order by a;

-- The predicates of a change see no row that a security barrier hides.
create view guarded with (security_barrier) as select * from only t where b in (select b from allowed);
insert into t values (99, 0);
update guarded set b = b where 100 / b > 1;
