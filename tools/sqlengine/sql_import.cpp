#include <phantomdb/sql/import/column_profile.ipp>
#include <phantomdb/sql/import/csv_rows.ipp>
#include <phantomdb/sql/import/date_forms.ipp>
#include <phantomdb/sql/import/file_import.ipp>
#include <phantomdb/sql/import/file_text.ipp>
#include <phantomdb/sql/import/json_rows.ipp>
#include <phantomdb/sql/import/number_forms.ipp>
#include <phantomdb/sql/import/options.ipp>
