#include <phantomdb/functions/session.ipp>
