#include <phantomdb/exec/compiler/executable.ipp>
