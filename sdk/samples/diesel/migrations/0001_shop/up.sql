create type medium as enum ('mp3', 'flac', 'vinyl');
create table artists (id serial primary key, name text not null unique);
create table albums (id serial primary key, artist_id int not null references artists, title text not null);
create table tracks (
    id serial primary key,
    album_id int not null references albums on delete cascade,
    title text not null,
    seconds int not null,
    medium medium not null,
    tags text[] not null,
    extras jsonb not null
);
create index on tracks (album_id);
create table customers (id serial primary key, name text not null);
create table concerts (id serial primary key, tickets int not null);
create table orders (id serial primary key, customer_id int not null references customers, concert_id int not null references concerts);
