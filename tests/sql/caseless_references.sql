-- Foreign keys compare as the referenced column does.
create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
create table account (name varchar(20) collate caseless primary key, boss text references account);
create table indexed (name varchar(20) collate caseless unique references account on update cascade on delete cascade);
create table exact (name text primary key references account);
insert into account values ('Ann', 'ANN'), ('Bob', null), ('Cy', null);
insert into indexed values ('ANN'), ('bob'), ('cy'), (null);
insert into exact values ('BOB'), ('bob');
insert into exact values ('böb');
delete from account where name = 'bob';
update account set name = 'BoB' where name = 'bob';
update account set name = 'Rob' where name = 'bob';
update account set name = 'Anne', boss = null where name = 'ann';
delete from account where name = 'CY';
select * from indexed;
alter table account drop constraint account_pkey;

-- The key stays while another transaction refers to it.
begin;
insert into exact values ('anne');
-- on b
-- waits
update account set name = 'Zoe' where name = 'anne';
-- on a
commit;

-- Several columns, and a collation that comes later.
create table tag (site int, label char(5), unique (label, site));
create table tagged (site bigint, label char(8), foreign key (site, label) references tag (site, label) on delete set null);
create index on tagged (site, label);
insert into tag values (1, 'new'), (2, 'new');
insert into tagged values (1, 'new');
alter table tag alter label type char(5) collate caseless;
insert into tagged values (1, 'NEW'), (2, 'New');
delete from tag where site = 1;
select * from tagged;
create table moved (name text references account on delete restrict on update restrict);
insert into moved values ('BOB');
update account set name = 'bOB' where name = 'bob';
