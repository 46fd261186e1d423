// Instantiates the definitions of routines and triggers.
#include <phantomdb/sql/define/aggregate.ipp>
#include <phantomdb/sql/define/alter_routine.ipp>
#include <phantomdb/sql/define/create_routine.ipp>
#include <phantomdb/sql/define/operator.ipp>
#include <phantomdb/sql/define/routine_dependents.ipp>
#include <phantomdb/sql/define/trigger.ipp>
