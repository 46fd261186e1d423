-- The travel booking of travel.cpp as a saga in SQL. It runs in any database: psql -f travel.sql
create schema travel;
set search_path = travel;

create table flights (number text primary key, seats int check (seats >= 0), price int);
create table hotels (name text primary key, rooms int check (rooms >= 0), price int);
create table accounts (traveller text primary key, balance int check (balance >= 0));
create table tickets (id serial primary key, trip text, traveller text references accounts,
                      out text references flights, back text references flights, hotel text references hotels);
insert into flights values ('PH1', 5, 200), ('PH2', 5, 180);
insert into hotels values ('Fjord', 1, 300), ('Palace', 3, 900);
insert into accounts values ('Ada', 1000), ('Bo', 1000), ('Cy', 1000);

-- $1 is the state, $3 the key. What a statement returns joins the state. A violated constraint begins the undo.
select phantom.define_saga('journey', jsonb_build_array(
    phantom.saga_step('flights',
        $$ update flights set seats = seats - 1 where number = $1->>'out' returning price as out_price;
           update flights set seats = seats - 1 where number = $1->>'back' returning price as back_price $$,
        $$ update flights set seats = seats + 1 where number in ($1->>'out', $1->>'back') $$),
    phantom.saga_step('hotel',
        $$ update hotels set rooms = rooms - 1 where name = $1->>'hotel'
           returning price + ($1->>'out_price')::int + ($1->>'back_price')::int as price $$,
        $$ update hotels set rooms = rooms + 1 where name = $1->>'hotel' $$),
    phantom.saga_step('payment',
        $$ update accounts set balance = balance - coalesce(($1->>'price')::int, 0) where traveller = $1->>'traveller' $$,
        $$ update accounts set balance = balance + coalesce(($1->>'price')::int, 0) where traveller = $1->>'traveller' $$),
    phantom.saga_step('ticket',
        $$ insert into tickets (trip, traveller, out, back, hotel)
           values ($3, $1->>'traveller', $1->>'out', $1->>'back', $1->>'hotel') returning id as ticket $$)
), '{"within": "1 hour"}');

select phantom.start_saga('journey', '{"traveller": "Ada", "out": "PH1", "back": "PH2", "hotel": "Fjord"}', 'order 1');
select phantom.wait_saga('journey', 'order 1');
select phantom.start_saga('journey', '{"traveller": "Bo", "out": "PH1", "back": "PH2", "hotel": "Fjord"}', 'order 2');
select phantom.wait_saga('journey', 'order 2');
select phantom.start_saga('journey', '{"traveller": "Cy", "out": "PH1", "back": "PH2", "hotel": "Palace"}', 'order 3');
select phantom.wait_saga('journey', 'order 3');

select saga, key, status, state->>'price' as price, reason from phantom.sagas order by saga, key;
select number, seats from flights order by number;
