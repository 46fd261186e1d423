/// @file Defines the tables of completion: what follows which words. Lists of keywords have commas between their entries.
#pragma once

#include <phantomdb/sql/completion.hpp>

#include <string_view>

namespace phantomdb::sql::completing {

struct phrase {
    std::string_view before;  ///< a pattern of `statement_outline::follows`
    std::string_view keywords;
    completion_kind names = completion_kind::keyword;  ///< offered beside the keywords
};

/// The first that matches counts.
inline constexpr phrase phrases[] = {
    {"^",
     "select,insert into,update,delete "
     "from,with,create,alter,drop,explain,begin,commit,rollback,analyze,call,checkpoint,close,comment "
     "on,copy,deallocate,declare,discard,do,execute,fetch,grant,listen,lock,merge into,notify,prepare,refresh "
     "materialized view,reindex,release,reset,revoke,savepoint,set,show,table,truncate,unlisten,vacuum,values"},
    {"^ explain", "analyze,select,insert into,update,delete from,with"},
    {"^ explain analyze", "select,insert into,update,delete from,with"},
    {"^ create",
     "table,index,unique index,view,materialized view,or replace,temporary "
     "table,schema,sequence,function,procedure,trigger,type,domain,role,user,database,extension,statistics"},
    {"^ create or replace", "view,function,procedure,trigger"},
    {"^ create table|index|schema|sequence", "if not exists"},
    {"^ create view|function|procedure|type|domain|role|user|database", ""},
    {"^ create index *", "on"},
    {"^ alter|drop",
     "table,index,view,materialized "
     "view,schema,sequence,function,procedure,trigger,type,domain,role,user,database,extension,statistics,system"},
    {"^ alter table *", "add,alter column,drop,rename,owner to,set schema,validate constraint"},
    {"^ alter table * add", "column,constraint,primary key,foreign key,unique,check"},
    {"^ alter table * add column", "if not exists"},
    {"^ alter table * alter|drop|rename", "column,constraint,to", completion_kind::column},
    {"alter|drop|rename column", "", completion_kind::column},
    {"alter column *", "type,set default,drop default,set not null,drop not null"},
    {"alter column * type", "", completion_kind::type},
    {"add column *", "", completion_kind::type},
    {"^ alter table * add *", "primary key,foreign key,key,unique,check", completion_kind::type},
    {"::|returns", "", completion_kind::type},
    {"^ alter|drop type|domain", "", completion_kind::type},
    {"alter|drop|materialized view", "if exists", completion_kind::view},
    {"^ alter|drop|reindex index", "if exists", completion_kind::index},
    {"alter|drop|on sequence", "if exists", completion_kind::sequence},
    {"alter|drop|on|in|set schema", "if exists", completion_kind::schema},
    {"alter|drop|on|execute function|procedure", "", completion_kind::function},
    {"^ call", "", completion_kind::function},
    {"alter|drop|on database", "", completion_kind::database},
    {"^ alter|drop|set role|user", "", completion_kind::role},
    {"owner to", "", completion_kind::role},
    {"^ set|show|reset", "all,local,role,transaction", completion_kind::setting},
    {"^ set local|session", "", completion_kind::setting},
    {"^ alter system set|reset", "", completion_kind::setting},
    {"^ set search_path to|=", "", completion_kind::schema},
    {"^ grant|revoke", "select,insert,update,delete,usage,execute,all privileges", completion_kind::role},
    {"^ begin", "isolation level,read only"},
    {"isolation level", "read committed,repeatable read,serializable"},
    {"^ insert|merge", "into"},
    {"^ delete", "from"},
    {"^ copy *", "from stdin,to stdout"},
    {"on conflict", "do nothing,on constraint"},
    {"group|order|partition", "by"},
    {"left|right|full", "join,outer join"},
    {"inner|cross|natural|outer", "join"},
    {"union|intersect|except", "all,select"},
    {"is", "null,not null,true,false,distinct from"},
    {"is not", "null,true,false,distinct from"},
    {"nulls", "first,last"},
};

/// After a whole name or expression in the clause that `before` begins.
inline constexpr phrase continuations[] = {
    {"select", "from,as,over,filter"},
    {"from",
     "where,join,left join,group by,order by,limit,as,inner join,right join,full join,cross join,union,returning"},
    {"join", "on,using,as"},
    {"on using", "where,and,or,join,left join,group by,order by,limit"},
    {"where having", "and,or,is,in,like,ilike,between,not,group by,order by,limit,returning,for update,union"},
    {"group", "having,order by,limit"},
    {"order", "asc,desc,nulls,limit,offset"},
    {"limit", "offset,for update"},
    {"update", "set"},
    {"set", "where,from,returning"},
    {"into", "values,select,default values"},
    {"values", "on conflict,returning"},
};

inline constexpr std::string_view expression_keywords =
    "case,cast,coalesce,current_date,current_timestamp,default,distinct,exists,false,greatest,interval,least,not,null,"
    "nullif,select,true,when";

/// SQL's own names, which pg_type does not have.
inline constexpr std::string_view type_keywords =
    "bigint,bigserial,boolean,double precision,integer,real,serial,smallint";

/// For a word that nothing else completes.
inline constexpr std::string_view other_keywords =
    "add,all,alter,analyze,and,any,as,asc,between,by,cascade,check,column,conflict,constraint,cross,database,default,"
    "delete,desc,distinct,do,drop,else,end,except,exists,fetch,filter,first,for,foreign key,from,full,generated,group "
    "by,having,identity,if,ilike,in,index,inner,insert,intersect,into,is,join,key,last,lateral,left,like,limit,not,"
    "nothing,null,nulls,offset,on,or,order by,outer,over,partition by,primary "
    "key,recursive,references,rename,restrict,returning,right,row,rows,savepoint,schema,select,sequence,set,table,then,"
    "to,transaction,union,unique,update,using,values,view,when,where,window,with";

}  // namespace phantomdb::sql::completing
