// Instantiates the definitions of routines and triggers.
#include <phantomdb/sql/routine/aggregate.ipp>
#include <phantomdb/sql/routine/alter_routine.ipp>
#include <phantomdb/sql/routine/create_routine.ipp>
#include <phantomdb/sql/routine/define_operator.ipp>
#include <phantomdb/sql/routine/define_trigger.ipp>
#include <phantomdb/sql/routine/dependents.ipp>
