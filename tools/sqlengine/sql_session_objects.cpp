#include <phantomdb/sql/define/stored_settings.ipp>
#include <phantomdb/sql/define/temporary.ipp>
#include <phantomdb/sql/session/notifications.ipp>
#include <phantomdb/sql/session/temporary_objects.ipp>
