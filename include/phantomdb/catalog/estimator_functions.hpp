/// @file Defines `estimator_functions`: the names that RESTRICT and JOIN of CREATE OPERATOR take, with PostgreSQL's object ids. They cannot
/// be called. Those for joins end in "joinsel".
#pragma once

#include <phantomdb/catalog/value_functions.hpp>

namespace phantomdb::sql {

// clang-format off
inline constexpr value_function estimator_functions[] = {
    {"eqsel", 101}, {"neqsel", 102}, {"scalarltsel", 103}, {"scalargtsel", 104}, {"eqjoinsel", 105},
    {"neqjoinsel", 106}, {"scalarltjoinsel", 107}, {"scalargtjoinsel", 108}, {"scalarlesel", 336}, {"scalargesel", 337},
    {"scalarlejoinsel", 386}, {"scalargejoinsel", 398}, {"areasel", 139}, {"areajoinsel", 140}, {"arraycontsel", 3817},
    {"arraycontjoinsel", 3818}, {"positionsel", 1300}, {"positionjoinsel", 1301}, {"contsel", 1302}, {"contjoinsel", 1303},
    {"networksel", 3560}, {"networkjoinsel", 3561}, {"iclikesel", 1814}, {"icnlikesel", 1815}, {"iclikejoinsel", 1816},
    {"icnlikejoinsel", 1817}, {"regexeqsel", 1818}, {"likesel", 1819}, {"icregexeqsel", 1820}, {"regexnesel", 1821},
    {"nlikesel", 1822}, {"icregexnesel", 1823}, {"regexeqjoinsel", 1824}, {"likejoinsel", 1825}, {"icregexeqjoinsel", 1826},
    {"regexnejoinsel", 1827}, {"nlikejoinsel", 1828}, {"icregexnejoinsel", 1829}, {"prefixsel", 3437}, {"prefixjoinsel", 3438},
    {"rangesel", 3169}, {"multirangesel", 4243}, {"matchingsel", 5040}, {"matchingjoinsel", 5041}};
// clang-format on

}  // namespace phantomdb::sql
