#include <phantomdb/exec/table/reservations.ipp>
