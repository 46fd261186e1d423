#include <phantomdb/table/reservations/reservations.ipp>
