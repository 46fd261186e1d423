#include <phantomdb/server/http/api_login.ipp>
#include <phantomdb/server/http/api_query.ipp>
#include <phantomdb/server/http/api_tools.ipp>
#include <phantomdb/server/http/console_files.ipp>
#include <phantomdb/server/http/logins.ipp>
#include <phantomdb/server/http/probes.ipp>
#include <phantomdb/server/http/service.ipp>
