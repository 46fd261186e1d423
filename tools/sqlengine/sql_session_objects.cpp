#include <phantomdb/sql/define/stored_settings.ipp>
#include <phantomdb/sql/define/temporary.ipp>
#include <phantomdb/sql/define/temporary_objects.ipp>
#include <phantomdb/sql/session/notifications.ipp>
