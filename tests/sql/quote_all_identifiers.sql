-- quote_all_identifiers changes what quote_ident and format return.

select quote_ident('plain'), quote_ident('a"b'), format('%I.%s', 'plain', 'plain');
set quote_all_identifiers = on;
select quote_ident('plain'), format('%I.%s', 'plain', 'plain');
reset quote_all_identifiers;
select quote_ident('plain');
