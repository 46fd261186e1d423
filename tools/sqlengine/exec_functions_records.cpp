// Instantiates the kernels of the functions of records.
#include <phantomdb/functions/record_kernels.ipp>
