-- The type xml stores well-formed documents and content.
create table letters (id int primary key, body xml, drafts xml[]);
insert into letters values (1, '<to  name = "Åse &amp; Bo">hi<br/><!-- x --><![CDATA[<]]></to>', '{<a/>,b}'), (2, '', null),
    (3, E'<?xml version="1.0" encoding="ISO-8859-1"?>\n<a/>', null), (4, '<?xml version="1.1" standalone=''yes''?>a<b/>', null),
    (5, '<!DOCTYPE html PUBLIC "-//A//B" "b.dtd"><html>&nbsp;</html>', null), (6, null, null);
select id, body, body::text, drafts, body is document, body is not document, to_json(body) from letters order by id;
insert into letters values (7, '<a>');
insert into letters values (7, '<a/>'::text);
select '<?xml encoding="x"?>'::xml;
select t, xml_is_well_formed_content(t), xml_is_well_formed_document(t), xml_is_well_formed(t)
    from unnest(array['<a></b>', '<a/><b/>', '<a b="1" b="2"/>', '<a b="<"/>', '<a b="1"c="2"/>', '<a b=1/>', '<1/>', '<é·/>', 'a & b', '&x;',
    '&#0;', '&#xD800;', '&#x10FFFF;', ']]>', '<!-- a -- b -->', '<a/><?XML x?>', '<?xml-model x?><a/>', ' <?xml version="1.0"?><a/>',
    E'\x01', '<x:a/>', '<!DOCTYPE a><a/>b', 'b<!DOCTYPE a><a/>', '</a>', '<a><![CDATA[</a>']) t;
select xmlparse(content 'a<b/>'), xmlparse(document '<b/>'), xmlparse(content null), xml '<c/>', xml('<d/>'::text);
select xmlparse(document 'a<b/>');
select xmlserialize(content body as varchar), xmlserialize(document '<a/>' as char(6)) from letters where id = 3;
select xmlserialize(document 'a' as text);
select xmlserialize(content 'a' as int);
select 1 is document;
set xmloption = document;
select 'a'::xml;
select xml_is_well_formed('a');
reset xmloption;
select body = body from letters;
select id from letters order by body;
select distinct body from letters;
select body from letters union select body from letters;
select id, body from letters group by id order by id;
create index on letters (body);
alter table letters add unique (body);
create table forms (body xml check (body is document), copy text generated always as (xmlserialize(content body as text)) stored);
insert into forms values ('<a/>') returning copy;
insert into forms values ('a');
alter table letters alter body type text;
alter table letters alter body type xml using body::xml;
select body from letters order by id;
select 'xml'::regtype::oid, typinput, typsend, typarray::regtype from pg_type where typname = 'xml';
