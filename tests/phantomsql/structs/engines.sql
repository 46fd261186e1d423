-- This script continues awkward.sql with features that only PhantomDB has.
create index on people (phantom.path(doc, 'home.city'));
create unique index on people using lsm (phantom.path(doc, 'firstName'));
create index by_mixed on people (phantom.path(doc, 'mixed'));
create index stay_score on stay using bm25 (remark) with (text_config = 'english');
create table visits (region text, id int, n int, primary key (region, id, n)) with (shard_by = 'region, id', place = 'by region');
create table measurements (id int primary key, value float8) using columnar;
create index visit_columns on visits using columnar (n, region);

set phantomdb.row_order = insertion;
create table events (id int primary key, at int, kind int) using lsm;
create index by_time on events using hybrid (at);
create index by_kind on events using btree (kind);
create index by_kind_again on events using lsm (kind);
insert into events values (2, 1, 1), (1, 2, 2);
create extension vector;
create table embedded (id int primary key, tenant int, meaning vector(3));
create index on embedded using hnsw (tenant, meaning vector_cosine_ops);
insert into embedded values (1, 2, '[1,0.5,-3]');
