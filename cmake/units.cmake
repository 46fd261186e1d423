# Generates the translation units of the libraries from the lists of .ipp files in include/phantomdb/*.ipp.
# Included by the build; alone, it prints the units:
#     cmake -Dgenerated_folder=FOLDER -P cmake/units.cmake

cmake_policy(VERSION 3.25)

# The files of one folder and one library are one unit, unless this table says otherwise. A row has the name of a unit, its
# optimization level in the development build, and patterns for its files, without the suffix. `*` does not match a slash. A file
# belongs to the first row that matches it. A unit gets O1 if tests spend their time in it, as do the units that have no row.
#
# Every unit parses the headers and emits inline functions again, so units are as large as 1.5 GB of memory allow, with g++ 12 at -O2.
# They start in the order of the rows, so the slow ones come first.
set(units_of_engine
    "storage            O1  storage/*"  # Nothing joins this one: an edit of a storage engine rebuilds only the store.
    "mvcc               O1  mvcc/*"
    "functions          O1  functions/*"
    "packed_functions   O1  functions/packed/*"
    "columns            O1  exec/typed/column_reader exec/vector/*/*"
    "database           O1  database/* exec/* exec/*/*"
    "instance           O1  instance/* instance/*/*"
    "search_indexes     O1  table/postings/* table/search/*"
    "vector_indexes     O1  table/vectors/* functions/vectors/* value/packed/*"
    "table              O1  table/* table/*/* catalog/*"
    "patterns           O1  functions/regex/* functions/documents/*"
    "key_classes        O1  functions/search/*"
    "spill              O1  storage/spill/* mvcc/staging/* env/*"
    "value              O1  base/* codec/* query/* schema/* value/*")
set(units_of_sql
    "exec               O1  exec/compiler/* exec/spread/* table/*/*"
    "cluster            O1  cluster/*"
    "replica_host       O1  cluster/groups/group_role cluster/groups/replica_host"
    "moves              O0  cluster/groups/change_watch cluster/groups/map_change cluster/groups/move*"
    "shard_plan         O0  cluster/groups/shard_loads cluster/groups/shard_plan*"
    "groups             O1  cluster/groups/*"
    "vectors            O1  exec/vector/*/*"
    "parallel           O1  exec/parallel/*"
    "dispatch           O1  sql/dispatch/*"
    "session            O1  sql/session/* sql/spread/*"
    "routine            O0  sql/routine/* sql/large_objects/*"
    "define_1           O0  sql/define/[a-c]*"
    "define_2           O0  sql/define/[d-n]*"
    "define_3           O0  sql/define/*"
    "system             O0  sql/system/* sql/debug/*"
    "monitor            O0  sql/monitor/* sql/sagas/*"
    "rebalancer         O0  sql/shards/rebalancer sql/shards/shard_meter sql/shards/wanted_tables sql/shards/legacy/*"
    "shards             O0  sql/shards/* sql/leader_duties sql/maintenance sql/upkeep"
    "connection         O0  sql/* sql/completion/*"
    "copy               O0  sql/copy/* sql/documents/*"
    "replication        O0  sql/replication/*"
    "plan               O1  plan/* sql/index/* sql/statistics/* sql/estimation/*"
    "bind_1             O1  sql/bind/[a-l]*"
    "bind_2             O1  sql/bind/* sql/parse/*"
    "server             O0  server/* net/plain_http"
    "access             O0  server/access/* sql/access/*"
    "backups            O0  sql/backups/* net/*"
    "http               O0  server/http/*"
    "functions_1        O1  functions/[a-i]*"
    "functions_2        O1  functions/*"
    "formats            O1  formats/* formats/sqlite/* formats/xlsx/*"
    "models             O0  models/* sql/models/*"
    "import             O0  sql/import/* sql/collation/* value/*")
set(units_of_client
    "transport          O0  client/address client/channel client/login client/server_connection"
    "client             O0  client/*")
set(units_of_testing
    "testing            O1  testing/* testing/*/*")

# Sets `result` to the .ipp files that `file` includes. All paths are relative to `folder`.
function(phantomdb_included_definitions folder file result)
    file(STRINGS "${folder}/${file}" lines REGEX "^#include <phantomdb/.*\\.ipp>")
    list(TRANSFORM lines REPLACE "^#include <phantomdb/([^>]*)>.*" "\\1")
    set(${result} ${lines} PARENT_SCOPE)
endfunction()

# Sets `result` to the name of the unit that `file` belongs to by the rows of `table`, and `result`_level to that unit's level.
function(phantomdb_unit_of file table result)
    foreach(row IN LISTS table)
        string(REGEX REPLACE " +" ";" patterns "${row}")
        list(POP_FRONT patterns unit level)
        list(JOIN patterns "|" pattern)
        string(REPLACE "*" "[^/]*" pattern "${pattern}")
        if(file MATCHES "^(${pattern})\\.ipp$")
            set(${result} ${unit} PARENT_SCOPE)
            set(${result}_level ${level} PARENT_SCOPE)
            return()
        endif()
    endforeach()
    cmake_path(GET file PARENT_PATH folder)
    string(REPLACE "/" "_" unit "${folder}")
    set(${result} ${unit} PARENT_SCOPE)
    set(${result}_level O1 PARENT_SCOPE)
endfunction()

# Writes the units to `output`/<library>/, and sets <library>_sources to them. Fails unless each .ipp file in the subfolders of `folder`
# is compiled exactly once.
function(phantomdb_write_units folder output)
    set(libraries engine crypto sql client testing)
    set(lists phantomdb.ipp crypto.ipp sql.ipp client.ipp testing.ipp)
    foreach(library list IN ZIP_LISTS libraries lists)
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${folder}/${list}")
        phantomdb_included_definitions("${folder}" ${list} files)
        list(REMOVE_ITEM files ${lists})
        list(TRANSFORM units_of_${library} REPLACE " .*" "" OUTPUT_VARIABLE units)
        foreach(file IN LISTS files)
            if(NOT EXISTS "${folder}/${file}")
                message(SEND_ERROR "${list} lists ${file}, which does not exist")
            elseif(list_of_${file})
                message(SEND_ERROR "${file} is listed twice: in ${list_of_${file}} and in ${list}")
            endif()
            phantomdb_unit_of(${file} "${units_of_${library}}" unit)
            set(list_of_${file} ${list})
            set(unit_of_${file} ${library}/${unit})
            string(APPEND text_of_${library}/${unit} "#include <phantomdb/${file}>\n")
            set(level_of_${library}/${unit} ${unit_level})
            list(APPEND units ${unit})
        endforeach()
        list(REMOVE_DUPLICATES units)
        set(sources "")
        foreach(unit IN LISTS units)
            if(DEFINED text_of_${library}/${unit})
                file(CONFIGURE OUTPUT "${output}/${library}/${unit}.cpp" CONTENT "${text_of_${library}/${unit}}")
                list(APPEND sources "${output}/${library}/${unit}.cpp")
                if(NOT CMAKE_SCRIPT_MODE_FILE)
                    set_property(SOURCE "${output}/${library}/${unit}.cpp" PROPERTY PHANTOMDB_LEVEL ${level_of_${library}/${unit}})
                endif()
            endif()
        endforeach()
        set(${library}_sources ${sources} PARENT_SCOPE)
    endforeach()

    if(NOT CMAKE_SCRIPT_MODE_FILE)
        set(watched CONFIGURE_DEPENDS)
    endif()
    file(GLOB_RECURSE files ${watched} RELATIVE "${folder}" "${folder}/*.ipp")
    list(REMOVE_ITEM files ${lists})
    foreach(file IN LISTS files)
        if(NOT list_of_${file})
            message(SEND_ERROR "${file} is in no list: add it to phantomdb.ipp, sql.ipp, client.ipp or testing.ipp")
            continue()
        endif()
        phantomdb_included_definitions("${folder}" ${file} others)
        foreach(other IN LISTS others)
            if(NOT "${unit_of_${other}}" STREQUAL "${unit_of_${file}}")
                message(SEND_ERROR "${file} includes ${other}, so both must be in one unit: see the table in cmake/units.cmake")
            endif()
        endforeach()
    endforeach()
endfunction()

get_filename_component(generated_folder "${generated_folder}" ABSOLUTE)
get_filename_component(library_folder "${CMAKE_CURRENT_LIST_DIR}/../include/phantomdb" ABSOLUTE)
phantomdb_write_units("${library_folder}" "${generated_folder}")
if(CMAKE_SCRIPT_MODE_FILE)
    foreach(source IN LISTS engine_sources crypto_sources sql_sources client_sources testing_sources)
        message(STATUS "${source}")
    endforeach()
endif()
