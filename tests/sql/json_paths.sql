-- SQL/JSON paths.
create table paths (p jsonpath);
insert into paths values ('$'), ('$.a[*]'), ('$.a[last, 0 to 1]'), ('strict $.a[7]'), ('$.*'), ('$.**{2 to last}'), ('$.o.k'), ('strict $.o.k'),
    ('$.a ? (@ > 1 && !(@ == 3))'), ('$.a[*] > 2'), ('($.s > 1) is unknown'), ('exists($.x) || $.n == null'), ('-$.a'), ('$.a[0] + 2 * (3 - -1.5e1) / 4'),
    ('$.s like_regex "^h" flag "i"'), ('$.s ? (@ starts with "H\u0065")'), ('$.a.size()'), ('$.*.type()'), ('$.a.floor()'), ('"1.5".double()'),
    ('$.o.keyvalue().key'), ('$.d.datetime() < "2025-01-01 00:00:00".datetime()'), ('$.a ? (@ >= $least)'), ('1 / 0');
select p, d @? p, d @@ p, jsonb_path_query_array(d, p, '{"least": 2}', true), jsonb_path_query_first(d, p, '{"least": 2}', true)
from paths, (select '{"a": [1, 2.5, 3], "o": [{"k": 1}, {"k": [2]}], "s": "Hello", "n": null, "d": "2024-01-01"}'::jsonb) as docs (d);
select jsonb_path_query('[1, 2]', '$[*] * 2');
select * from jsonb_path_query('[1, 2]', '-$[*]');
select jsonb_path_exists('{}', 'strict $.a');
select jsonb_path_match('1', '$');
select jsonb_path_query('1', '$x');
select '@'::jsonpath;
select '$.'::jsonpath;
select p from paths order by p;
