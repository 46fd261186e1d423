/// What programs that use `phantomdb::testing` link: the simulated nodes, compiled once.
#include <phantomdb/testing/simulation/simulated_sagas.ipp>
#include <phantomdb/testing/simulation/simulated_world.ipp>
#include <phantomdb/testing/untyped_world.ipp>
