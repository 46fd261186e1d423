// \?, \h and `help`.

#include "commands.hpp"

namespace phantomsql {
namespace {

constexpr char const* import_help = R"(\import FILE [TABLE] [OPTION=VALUE ...]
phantomsql [DATABASE] FILE ... [OPTION=VALUE ...] [--table TABLE]

Makes tables of CSV, TSV, JSON, JSON lines, Parquet, xlsx workbooks or SQLite
databases, or adds to the table named. Files may be compressed with gzip or
zstd, or be in a ZIP archive. FILE may be a pattern such as '*.csv'.
What no option says is detected:

  format=csv|json|parquet|xlsx|sqlite
  encoding=NAME          separator=C|tab|space|none
  quote=C|single|none    escape=backslash       header=yes|no|ROWS
  decimal=point|comma    dates=dmy|mdy|ymd      null=TEXT
  skip=N                 lines above the table
  footer=N               rows below the table
  text=COLUMN,...        keep these as text; * for all
  numbers=COLUMN,...     read "12", 2- and 912 345 678 as numbers in these
  century=YEAR           the first year that two digits can mean, such as 1900
  row_names=yes|no       rows begin with a name that has no heading, as in R
  formulas=keep          do not read ="007" as 007
  pad=yes                fill short rows with NULL
  rows=KEY.KEY|*         the part of a JSON object that holds the rows
  flatten=yes|KEY,...    make columns of the keys of nested JSON objects
  sheet=NAME|NUMBER|*    the sheet of a workbook; * for all
  member=PATTERN         the files of a ZIP archive
  tables=NAME,...        the tables of an SQLite database
  max_size=20GB          the most that one file may unpack to
)";

constexpr char const* export_help = R"(QUERY \g FILE                  one result
\o FILE                        all results until the next \o
\copy TABLE|(QUERY) to 'FILE' [csv|tsv|jsonl|parquet|xlsx|...]
phantomsql DATABASE -c QUERY -o FILE [--format NAME]

The file's ending chooses the format:

  .csv .tsv .json .jsonl .md .html   text; add .gz or .zst to compress it
  .parquet                           one result, with its types
  .xlsx                              a sheet for each result

An existing file is replaced only when a result is complete.
)";

/// The usual forms, each beginning with the words that it is found by.
// clang-format off
constexpr char const* statement_forms[] = {
    "SELECT [DISTINCT [ON (expression, ...)]] expression [AS name], ...\n"
    "    FROM table [alias] [[LEFT | RIGHT | FULL] JOIN table ON condition ...]\n"
    "    [WHERE condition] [GROUP BY expression, ...] [HAVING condition]\n"
    "    [UNION [ALL] | INTERSECT | EXCEPT query]\n"
    "    [ORDER BY expression [DESC], ...] [LIMIT n] [OFFSET n]\n"
    "    [FOR UPDATE [NOWAIT | SKIP LOCKED]]",
    "WITH [RECURSIVE] name [(column, ...)] AS (query), ... statement",
    "INSERT INTO table [(column, ...)] VALUES (expression, ...), ... | query\n"
    "    [ON CONFLICT [(column, ...)] DO NOTHING | DO UPDATE SET column = ...]\n"
    "    [RETURNING expression, ...]",
    "UPDATE table SET column = expression, ... [FROM table, ...]\n    [WHERE condition] [RETURNING expression, ...]",
    "DELETE FROM table [USING table, ...] [WHERE condition] [RETURNING ...]",
    "TRUNCATE table, ... [RESTART IDENTITY] [CASCADE]",
    "COPY table [(column, ...)] FROM STDIN | TO STDOUT\n    [(FORMAT csv, HEADER, DELIMITER ';', NULL 'text', ENCODING 'name')]",
    "CREATE TABLE [IF NOT EXISTS] name (\n"
    "    column type [NOT NULL] [DEFAULT expression] [PRIMARY KEY] [UNIQUE]\n"
    "        [GENERATED ALWAYS AS IDENTITY] [CHECK (condition)]\n"
    "        [REFERENCES table [ON DELETE CASCADE]], ...\n"
    "    [, PRIMARY KEY (column, ...)]\n) [USING heap | lsm]",
    "CREATE TABLE name AS query",
    "CREATE INDEX [name] ON table [USING method] (column | (expression), ...)\n    [WHERE condition]",
    "CREATE UNIQUE INDEX [name] ON table (column, ...) [WHERE condition]",
    "CREATE VIEW name [(column, ...)] AS query",
    "CREATE MATERIALIZED VIEW name AS query",
    "REFRESH MATERIALIZED VIEW name",
    "CREATE SEQUENCE name [START n] [INCREMENT n]",
    "CREATE SCHEMA name [AUTHORIZATION role]",
    "CREATE DATABASE name [OWNER role]",
    "CREATE TYPE name AS ENUM ('label', ...) | AS (field type, ...)",
    "CREATE DOMAIN name AS type [NOT NULL] [DEFAULT expression] [CHECK (VALUE ...)]",
    "CREATE FUNCTION name([argument type, ...]) RETURNS [SETOF] type\n    LANGUAGE sql | plpgsql [IMMUTABLE | STABLE] AS $$ body $$",
    "CREATE PROCEDURE name([argument type, ...]) LANGUAGE sql | plpgsql AS $$ body $$",
    "CALL procedure(argument, ...)",
    "CREATE TRIGGER name BEFORE | AFTER INSERT [OR UPDATE] [OR DELETE] ON table\n    FOR EACH ROW | STATEMENT [WHEN (condition)] EXECUTE FUNCTION name()",
    "CREATE ROLE name [LOGIN] [PASSWORD 'text'] [SUPERUSER] [CREATEDB] [IN ROLE role]",
    "ALTER TABLE name ADD COLUMN column type ... | DROP COLUMN column\n"
    "    | ALTER COLUMN column TYPE type [USING expression]\n"
    "    | ALTER COLUMN column SET NOT NULL | SET DEFAULT expression\n"
    "    | ADD CONSTRAINT name ... | DROP CONSTRAINT name\n"
    "    | RENAME [COLUMN column] TO name | OWNER TO role",
    "ALTER ROLE name [LOGIN | NOLOGIN] [PASSWORD 'text'] | SET setting = value",
    "ALTER SYSTEM SET setting = value | RESET setting",
    "DROP TABLE | VIEW | INDEX | SCHEMA | FUNCTION | ... [IF EXISTS] name [CASCADE]",
    "COMMENT ON TABLE | COLUMN | FUNCTION | ... name IS 'text'",
    "GRANT privilege, ... ON table | SCHEMA name | ALL TABLES IN SCHEMA name TO role",
    "GRANT role TO role",
    "REVOKE privilege, ... ON table | SCHEMA name FROM role",
    "BEGIN [ISOLATION LEVEL REPEATABLE READ | SERIALIZABLE] [READ ONLY]",
    "COMMIT",
    "ROLLBACK [TO savepoint]",
    "SAVEPOINT name",
    "EXPLAIN [ANALYZE | (ANALYZE, FORMAT JSON)] statement",
    "ANALYZE [table]",
    "VACUUM [table]",
    "SET [LOCAL] setting = value",
    "SHOW setting | ALL",
    "LISTEN channel",
    "NOTIFY channel [, 'payload']",
};
// clang-format on

std::string list_of_commands() {
    std::string text = "Statements end with a semicolon, or with \\g. Tab completes, Ctrl-R searches.\n";
    for (backslash_command const& command : all_commands()) {
        text += (command.run == nullptr ? "\n" : "  " + padded(command.usage, 32, false)) + std::string(command.help) +
                "\n";
    }
    return text;
}

}  // namespace

void commands::help(command_call const& call) {
    std::string topic = lowered(bare_name(call.rest)), text;
    if (topic.empty()) return call.sh.results.write(list_of_commands());
    if (topic == "import") return call.sh.results.write(import_help);
    if (topic == "export") return call.sh.results.write(export_help);
    if (topic.starts_with("drop ")) topic.resize(4);
    for (char const* const form : statement_forms) {
        if (lowered(form).starts_with(topic)) text.append(form).append("\n\n");
    }
    call.sh.results.write(
        text.empty() ? "There is no help on \"" + topic + "\". Statements are written as in PostgreSQL 15.\n" : text);
}

}  // namespace phantomsql
