drop table orders, concerts, customers, tracks, albums, artists;
drop type medium;
