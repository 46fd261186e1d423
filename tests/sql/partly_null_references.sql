-- Foreign keys of several columns: MATCH FULL, and actions that set some of the columns.
create table author (tenant int, name text, primary key (tenant, name));
insert into author values (1, 'a'), (1, 'b'), (1, 'c'), (1, 'nobody'), (0, '');

create table whole (tenant int, name text);
insert into whole values (1, 'a'), (null, null), (0, null);
alter table whole add foreign key (tenant, name) references author match full;
delete from whole where tenant = 0;
alter table whole add foreign key (tenant, name) references author match full deferrable;
insert into whole values (null, '');
insert into whole values (null, null);
update whole set name = null;
begin;
set constraints all deferred;
insert into whole values (1, null);
update whole set name = 'a' where tenant = 1;
commit;
begin;
set constraints all deferred;
insert into whole values (1, null);
commit;

create table post (tenant int, name text, editor text default 'nobody',
    foreign key (tenant, name) references author on update set null on delete set null (name),
    foreign key (tenant, editor) references author on delete set default (editor));
insert into post values (1, 'b', 'b'), (1, 'c', null);
delete from author where name = 'b';
update author set name = 'd' where name = 'c';
select * from post;
delete from author where name = 'nobody';
alter table post rename editor to reviser;
select pg_get_constraintdef(oid), confmatchtype from pg_constraint where contype = 'f';
select constraint_name, match_option from information_schema.referential_constraints;

create table torn (tenant int, name text, foreign key (tenant, name) references author match full on delete set null (name));
insert into torn values (1, 'd');
delete from author where name = 'd';
