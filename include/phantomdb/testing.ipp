/// @file Defines what the testing library only declares: the simulated nodes. It needs Linux.
///
/// A program without CMake compiles this file beside phantomdb.ipp; CMake's target phantomdb::testing is made of it.
///
///     g++ -std=c++20 -O2 -I include test.cpp -x c++ include/phantomdb/testing.ipp include/phantomdb/phantomdb.ipp
#ifndef PHANTOMDB_TESTING_IPP  // not #pragma once: a compiler may be given this file as its main one
#define PHANTOMDB_TESTING_IPP

#include <phantomdb/testing/simulation/simulated_sagas.ipp>
#include <phantomdb/testing/simulation/simulated_world.ipp>
#include <phantomdb/testing/untyped_world.ipp>

#endif
