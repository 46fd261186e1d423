-- A routine compares text in the collation of its arguments; fields and declared variables have their own.
create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
create domain nick as text collate caseless;
create table person (id int primary key, m text collate caseless, n text collate "en-x-icu", plain text);
insert into person values (1, 'Ann', 'apple', 'Ann'), (2, 'ann', 'Banana', 'ann'), (3, 'bob', 'cherry', 'bob');

create function same(a text, b text) returns boolean language sql immutable as 'select a = b';
create function same_in_steps(a text, b text) returns boolean language plpgsql as $$
declare copy text := 'ANN'; begin return same(a, b) and copy = 'ann'; end $$;
create function same_as_defined(a text, b text) returns boolean return a = b;
create function smaller(a anyelement, b anyelement) returns anyelement language sql strict as 'select least(a, b)';
select id, same(m, 'ANN'), same(plain, 'ANN'), same(plain collate caseless, 'ANN'), same_in_steps(m, 'ANN'), same_as_defined(m, 'ANN'),
    smaller(n, 'Zoo'), smaller(plain, 'Zoo'), smaller(m, 'c') = 'ANN' from person order by id;
select count(*) from person where same(m, 'ANN');
select same(m, 'ANN'), count(*) from person group by 1 order by 1;
create function sorted(variadic words text[]) returns setof text language sql as 'select w from unnest(words) w order by w';
select array(select sorted('a' collate "en-x-icu", 'B')), array(select * from sorted('a' collate "en-x-icu", 'B')), array(select sorted('a', 'B'));
create function matching(wanted text) returns setof person language sql as 'select * from person where plain = wanted';
select (matching('ANN' collate caseless)).id order by 1;
select matching('ANN' collate caseless) order by 1;
select id, m = 'ANN', plain = 'ANN' from matching('ann' collate "C");
create procedure compare(a text, inout equal boolean) language plpgsql as $$ begin equal := a = 'A'; end $$;
call compare('a' collate caseless, null);
call compare('a', null);
create operator === (leftarg = text, rightarg = text, function = same);
select count(*) from person where m === 'ANN';

create aggregate smallest(text) (sfunc = smaller, stype = text);
create function count_same(total int, a text, b text) returns int language sql as 'select total + (a = b)::int';
create aggregate sames(text, text) (sfunc = count_same, stype = int, initcond = '0');
select smallest(n), smallest(n collate "C"), sames(m, 'ANN'), sames(plain, 'ANN') from person;

create function is_ann(who nick) returns boolean language sql as $$ select who = 'ANN' $$;
create function first_nick() returns nick language sql as $$ select 'ann' $$;
create function nicks(out who nick, out other text) language sql as $$ select 'ann', 'ann' $$;
select is_ann('ann'), first_nick() = 'ANN';
select who = 'ANN', other = 'ANN' from nicks();

create function variables() returns boolean[] language plpgsql as $$
declare
    of_domain nick := 'ann';
    of_column person.m%type := 'ann';
    of_variable of_column%type := 'ann';
    simple text := 'ann';
    whole person;
    loose record;
    answers boolean[];
begin
    select * into whole from person where id = 1;
    answers := array[of_domain = 'ANN', of_column = 'ANN', of_variable = 'ANN', simple = 'ANN', whole.m = 'ANN', whole.plain = 'ANN'];
    for loose in select m, m || '' as computed, m collate "C" as bytewise from person where id = 1 loop
        answers := answers || array[loose.m = 'ANN', loose.computed = 'ANN', loose.bytewise = 'ANN'];
    end loop;
    execute 'select m from person where id = 1' into loose;
    return answers || (loose.m = 'ANN');
end $$;
select variables();
create view contact as select id, m || '' as computed, m collate "C" as bytewise from person;
create function dynamic_fields(query text) returns boolean[] language plpgsql as $$
declare
    executed record;
    fetched record;
    rows refcursor;
begin
    execute query into executed;
    open rows for execute query;
    fetch rows into fetched;
    return array[executed.computed = 'ANN', executed.bytewise = 'ANN', fetched.computed = 'ANN', fetched.bytewise = 'ANN'];
end $$;
select dynamic_fields($$select m || '' as computed, m collate "C" as bytewise from person where id = 1$$);
select dynamic_fields('select * from contact where id = 1');
select dynamic_fields($$select * from (select m || '' as computed, m collate "C" as bytewise from person where id = 1) s$$);
select dynamic_fields($$update person set id = 1 where id = 1 returning m || '' as computed, plain as bytewise$$);

create table audit (what text);
create function note_change() returns trigger language plpgsql as $$
begin
    insert into audit values (tg_name || case when new.m = old.m then ' same' else ' other' end);
    return new;
end $$;
create trigger always before update on person for each row execute function note_change();
create trigger on_change before update on person for each row when (new.m <> old.m) execute function note_change();
update person set m = 'ANN' where id in (1, 3);
select what from audit order by what;
