#include <phantomdb/server/http/channel.ipp>
#include <phantomdb/server/http/port.ipp>
