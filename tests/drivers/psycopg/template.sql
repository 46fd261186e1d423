-- One of each thing that holds an object id. exercise() has to give the same in a copy of the database.
create schema shop;
create extension citext;
create collation shop.german (provider = icu, locale = 'de');
create type shop.mood as enum ('sad', 'fine');
create domain shop.amount as int check (value > 0);
create domain shop.small as shop.amount check (value < 100);
create type shop.line as (mood shop.mood, count shop.amount, source regclass);
create type shop.span as range (subtype = float8);
create table shop.spans as select shop.span(1, 2) as one, shop.span_multirange(shop.span(3, 4)) as many;
create sequence shop.tickets start 7;
create table shop.people (
    id int generated always as identity primary key,
    name text collate shop.german unique,
    mail citext,
    mood shop.mood default 'fine' check (mood::text <> ''),
    ticket text default 'T' || nextval('shop.tickets'),
    size shop.small default 1::shop.amount);
create index on shop.people (lower(name)) where mood = 'sad';
create index on shop.people using hash (ticket);
create statistics shop.together on name, mood from shop.people;
create table orders (number serial, person int references shop.people on delete cascade, line shop.line unique, lines shop.line[], whole shop.people);
create table sources (source regclass primary key, kinds regtype[]);
create table pages (number int primary key, content text);
insert into shop.people (name, mail) values ('Zoe', 'Z@x'), ('Änne', 'a@x');
insert into orders (person, line, lines, whole) select id, (mood, id, 'orders')::shop.line, '{"(sad,2,sources)",null}', p from shop.people p;
alter table orders add later shop.line default '(fine,3,pages)';
insert into sources values ('orders', '{shop.mood,shop.line[],orders,int4}'), ('pg_class', null);
insert into pages select i, repeat('x', 100000) from generate_series(1, 30) i;
create view known as select * from sources where source = 'orders'::regclass;
create materialized view moods as select mood, count(*) from shop.people group by 1;
create function shop.better(shop.mood, shop.mood default 'sad') returns shop.mood language sql return greatest($1, $2);
create aggregate shop.best(shop.mood) (sfunc = shop.better, stype = shop.mood);
create function shop.shout() returns trigger language plpgsql as $$ begin new.name = upper(new.name); return new; end $$;
create trigger shout before insert on shop.people for each row when (new.mood = 'sad') execute function shop.shout();
comment on table orders is 'what was bought';
alter default privileges in schema shop grant select on tables to public;
create temporary table scratch (a int);

create function exercise() returns setof text language plpgsql as $$
declare
    statement text;
begin
    foreach statement in array array[
        $s$ insert into shop.people (name, mood) values ('new', 'sad') $s$,
        $s$ insert into shop.people (name) values ('Zoe') $s$,
        $s$ insert into shop.people (size) values (0) $s$,
        $s$ insert into orders (person) values (99) $s$,
        $s$ insert into orders (line) values ('(fine,1,orders)') $s$,
        $s$ insert into orders (person) values (1) $s$,
        $s$ delete from shop.people where mail = 'A@X' $s$,
        $s$ create table shop.fresh () $s$,
        $s$ drop collation shop.german $s$,
        $s$ refresh materialized view moods $s$]
    loop
        begin
            execute statement;
        exception when others then
            return next sqlerrm;
        end;
    end loop;
    return query select to_json(p)::text from shop.people p order by name;
    return query select to_json(o)::text from orders o order by number;
    return query select k::text from known k;
    return query select m::text from moods m order by 1;
    return query select shop.better(shop.best(mood))::text from shop.people;
    return query select sum(length(content))::text from pages;
    return query select relacl::text from pg_class where relname = 'fresh';
    return query select stxnamespace::regnamespace::text from pg_statistic_ext;
    return next obj_description('orders'::regclass, 'pg_class') || pg_get_serial_sequence('orders', 'number');
end $$;
