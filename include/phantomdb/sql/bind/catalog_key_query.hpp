/// @file Defines the query behind `pg_get_catalog_foreign_keys`. Private to the library.
#pragma once

#include <string_view>

namespace phantomdb::sql {

/// Each system table lists its references as `columns>target`, without the prefix `pg_`. `[]` marks an array, and `?`
/// a column that may be 0. The query leaves out the tables and columns that the catalog lacks.
inline constexpr std::string_view catalog_key_query = R"sql(* from (select
    to_regclass('pg_catalog.pg_' || source) as fktable,
    string_to_array(rtrim(split_part(item, '>', 1), '[]?'), ',') as fkcols,
    to_regclass('pg_catalog.pg_' || split_part(item, '>', 2)) as pktable,
    case when item like '%>attribute' then array['attrelid', 'attnum'] else array['oid'] end as pkcols,
    strpos(item, '[]') > 0 as is_array, strpos(item, '?') > 0 as is_opt
    from (values
        ('aggregate', 'aggfnoid>proc aggtransfn>proc aggfinalfn?>proc aggcombinefn?>proc aggserialfn?>proc
            aggdeserialfn?>proc aggmtransfn?>proc aggminvtransfn?>proc aggmfinalfn?>proc aggsortop?>operator
            aggtranstype>type aggmtranstype?>type'),
        ('am', 'amhandler>proc'),
        ('amop', 'amopfamily>opfamily amoplefttype>type amoprighttype>type amopopr>operator amopmethod>am
            amopsortfamily?>opfamily'),
        ('amproc', 'amprocfamily>opfamily amproclefttype>type amprocrighttype>type amproc>proc'),
        ('attrdef', 'adrelid>class adrelid,adnum>attribute'),
        ('attribute', 'attrelid>class atttypid?>type attcollation?>collation'),
        ('auth_members', 'roleid>authid member>authid grantor>authid'),
        ('cast', 'castsource>type casttarget>type castfunc?>proc'),
        ('class', 'relnamespace>namespace reltype?>type reloftype?>type relowner>authid relam?>am
            reltablespace?>tablespace reltoastrelid?>class relrewrite?>class'),
        ('collation', 'collnamespace>namespace collowner>authid'),
        ('constraint', 'connamespace>namespace conrelid?>class contypid?>type conindid?>class conparentid?>constraint
            confrelid?>class conpfeqop[]>operator conppeqop[]>operator conffeqop[]>operator conexclop[]>operator
            conrelid,conkey[]?>attribute confrelid,confkey[]>attribute'),
        ('conversion', 'connamespace>namespace conowner>authid conproc>proc'),
        ('database', 'datdba>authid dattablespace>tablespace'),
        ('db_role_setting', 'setdatabase?>database setrole?>authid'),
        ('default_acl', 'defaclrole>authid defaclnamespace?>namespace'),
        ('depend', 'classid>class refclassid>class'),
        ('description', 'classoid>class'),
        ('enum', 'enumtypid>type'),
        ('event_trigger', 'evtowner>authid evtfoid>proc'),
        ('extension', 'extowner>authid extnamespace>namespace extconfig[]>class'),
        ('foreign_data_wrapper', 'fdwowner>authid fdwhandler?>proc fdwvalidator?>proc'),
        ('foreign_server', 'srvowner>authid srvfdw>foreign_data_wrapper'),
        ('foreign_table', 'ftrelid>class ftserver>foreign_server'),
        ('index', 'indexrelid>class indrelid>class indcollation[]?>collation indclass[]>opclass
            indrelid,indkey[]?>attribute'),
        ('inherits', 'inhrelid>class inhparent>class'),
        ('init_privs', 'classoid>class'),
        ('language', 'lanowner>authid lanplcallfoid?>proc laninline?>proc lanvalidator?>proc'),
        ('largeobject', 'loid>largeobject_metadata'),
        ('largeobject_metadata', 'lomowner>authid'),
        ('namespace', 'nspowner>authid'),
        ('opclass', 'opcmethod>am opcnamespace>namespace opcowner>authid opcfamily>opfamily opcintype>type
            opckeytype?>type'),
        ('operator', 'oprnamespace>namespace oprowner>authid oprleft?>type oprright>type oprresult?>type
            oprcom?>operator oprnegate?>operator oprcode?>proc oprrest?>proc oprjoin?>proc'),
        ('opfamily', 'opfmethod>am opfnamespace>namespace opfowner>authid'),
        ('partitioned_table', 'partrelid>class partdefid?>class partclass[]>opclass partcollation[]?>collation
            partrelid,partattrs[]?>attribute'),
        ('policy', 'polrelid>class polroles[]?>authid'),
        ('proc', 'pronamespace>namespace proowner>authid prolang>language provariadic?>type prosupport?>proc
            prorettype>type proargtypes[]>type proallargtypes[]>type protrftypes[]>type'),
        ('publication', 'pubowner>authid'),
        ('publication_namespace', 'pnpubid>publication pnnspid>namespace'),
        ('publication_rel', 'prpubid>publication prrelid>class'),
        ('range', 'rngtypid>type rngsubtype>type rngmultitypid>type rngcollation?>collation rngsubopc>opclass
            rngcanonical?>proc rngsubdiff?>proc'),
        ('rewrite', 'ev_class>class'),
        ('seclabel', 'classoid>class'),
        ('sequence', 'seqrelid>class seqtypid>type'),
        ('shdepend', 'dbid?>database classid>class refclassid>class'),
        ('shdescription', 'classoid>class'),
        ('shseclabel', 'classoid>class'),
        ('statistic', 'starelid>class staop1?>operator staop2?>operator staop3?>operator staop4?>operator
            staop5?>operator stacoll1?>collation stacoll2?>collation stacoll3?>collation stacoll4?>collation
            stacoll5?>collation starelid,staattnum>attribute'),
        ('statistic_ext', 'stxrelid>class stxnamespace>namespace stxowner>authid stxrelid,stxkeys[]>attribute'),
        ('statistic_ext_data', 'stxoid>statistic_ext'),
        ('subscription', 'subdbid>database subowner>authid'),
        ('subscription_rel', 'srsubid>subscription srrelid>class'),
        ('tablespace', 'spcowner>authid'),
        ('transform', 'trftype>type trflang>language trffromsql?>proc trftosql?>proc'),
        ('trigger', 'tgrelid>class tgparentid?>trigger tgfoid>proc tgconstrrelid?>class tgconstrindid?>class
            tgconstraint?>constraint tgrelid,tgattr[]>attribute'),
        ('ts_config', 'cfgnamespace>namespace cfgowner>authid cfgparser>ts_parser'),
        ('ts_config_map', 'mapcfg>ts_config mapdict>ts_dict'),
        ('ts_dict', 'dictnamespace>namespace dictowner>authid dicttemplate>ts_template'),
        ('ts_parser', 'prsnamespace>namespace prsstart>proc prstoken>proc prsend>proc prsheadline?>proc
            prslextype>proc'),
        ('ts_template', 'tmplnamespace>namespace tmplinit?>proc tmpllexize>proc'),
        ('type', 'typnamespace>namespace typowner>authid typrelid?>class typsubscript?>proc typelem?>type
            typarray?>type typinput>proc typoutput>proc typreceive?>proc typsend?>proc typmodin?>proc typmodout?>proc
            typanalyze?>proc typbasetype?>type typcollation?>collation'),
        ('user_mapping', 'umuser?>authid umserver>foreign_server')
    ) t (source, items), regexp_split_to_table(items, '[[:space:]]+') item) k
    where pktable is not null
    and fkcols <@ array(select attname::text from pg_attribute where attrelid = fktable::oid))sql";

}  // namespace phantomdb::sql
