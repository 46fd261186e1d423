-- Under COLLATE "C", no character beyond ASCII has a case or a class in a regular expression.
create table t (n text collate "C" check (n ~ '\S'), v varchar(20) collate "C", c char(8) collate "C");
insert into t select n, n, n from unnest(array['José', 'a b', 'Zoë x', 'éÉ', 'aA', U&'a\2003b', U&'\212A\0085']) n;
select n, n ~ '^\w+$', n ~ '\s', n !~ '\W', n ~ '[[:digit:]]', n ~ '^[[:alpha:]]+$', n ~ '[^[:print:]]', n ~ '[[:cntrl:]]' from t;
select n, n ~* 'JOS', n ~* 'JOSÉ', n !~* 'k', n ~* '^[à-ÿ]+$', n ~* '^[a-é]+$', n ~* '(.)\1', n ~ '(?i)ZOË', n ~ '(?:é|J)' from t;
select n, v ~ 's\M', c ~ 'o\y', n::name ~ '[[:<:]]x', n ~ 'o\Y', n ~ '***=é', n ~ U&'(?x)a\2003b' from t;
select n, regexp_replace(n, '\s+', '_'), regexp_replace(n, 'é', '-', 'gi'), regexp_replace(n, 'É', '-', 'qi'),
       regexp_split_to_array(n, '\W'), regexp_split_to_array(n, ''), substring(n from '\w+'), regexp_count(n, '\w') from t;
select n, regexp_matches(n, '\w+', 'g') from t;
select n, n ~ any (array['^\w+$', null]), n ~* all (array['É', '.']::varchar[]), n ~ any (select '^\w+$'), n ~ v, n ~ null,
       n similar to '[[:alpha:]]+' from t;
select n, n collate "en-x-icu" ~ '^\w+$' from t where n < 'b';
create extension citext;
select n, n::citext ~ 'JOSÉ', n::citext ~ 'JOS'::citext, regexp_replace(n::citext, 'é'::citext, '-', 'g') from t;
create index on t (regexp_replace(n, '\w', '', 'g'));
insert into t values ('Zoé');
select n from t where regexp_replace(n, '\w', '', 'g') = 'é';
