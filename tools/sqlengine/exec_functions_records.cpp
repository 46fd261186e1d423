// Instantiates the kernels of the functions of records.
#include <phantomdb/exec/functions/record_kernels.ipp>
