alter table artists add country text;
create index on artists (country);
