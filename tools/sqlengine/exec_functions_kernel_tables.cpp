#include <phantomdb/functions/kernel_tables.ipp>
