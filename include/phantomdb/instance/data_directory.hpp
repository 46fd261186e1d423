/// @file Defines `data_directory`: an open database as the typed side sees it, whatever its schema.
#pragma once

#include <phantomdb/base/chrono_shape.hpp>
#include <phantomdb/base/function_ref.hpp>

#include <memory>
#include <string>

namespace phantomdb {

/// Where the tables of a program are.
struct database_place {
    std::string database = "postgres";
    std::string schema = "public";
};

class data_directory;

namespace detail {
void refuse_server_address(std::string_view directory);
/// Opens a directory that archives to object storage. It is null in programs without <phantomdb/sql.hpp>.
inline std::unique_ptr<data_directory> (*open_with_sql_library)(std::string const& directory) = nullptr;
}  // namespace detail

/// Store, log and catalog of one directory, or of none. Thread-safe. One process has a directory open at a time; within it, all
/// who open the directory share one of these, typed databases and sessions of SQL alike.
class data_directory {
public:
    struct engine;  // instance/directory_engine.hpp

    explicit data_directory(std::unique_ptr<engine> opened) noexcept;
    ~data_directory();

    /// Opens or creates, or gives what this process has open. Throws F0001 while another process has the directory open, XX001 for
    /// damaged files.
    static std::shared_ptr<data_directory> open(std::string const& directory);
    static std::shared_ptr<data_directory> in_memory();

    /// What this process has open under `directory`, or else what `make` opens there, for others to find. Waits for who is
    /// opening or closing the same directory.
    static std::shared_ptr<data_directory> share(std::string const& directory,
                                                 function_ref<std::unique_ptr<data_directory>()> make);

    /// Writes a checkpoint, so that the next opening reads less.
    void checkpoint();

    engine& parts() { return *engine_; }

private:
    std::unique_ptr<engine> engine_;
};

}  // namespace phantomdb
