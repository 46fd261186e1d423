// Instantiates the compiler of routines.
#include <phantomdb/sql/routine/plpgsql_blocks.ipp>
#include <phantomdb/sql/routine/plpgsql_statements.ipp>
#include <phantomdb/sql/routine/program.ipp>
