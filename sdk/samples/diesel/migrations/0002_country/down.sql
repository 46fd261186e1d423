alter table artists drop country;
