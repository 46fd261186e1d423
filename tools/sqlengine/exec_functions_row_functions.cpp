#include <phantomdb/functions/row_functions.ipp>
