/// @file Defines the result of `pg_settings_get_flags`. Private to the library.
#pragma once

#include <phantomdb/instance/settings.hpp>

#include <string>
#include <string_view>

namespace phantomdb::sql {

struct setting_flag {
    std::string_view name;
    std::string_view settings;  ///< Each name has a space on both sides.
};

/// A setting that PostgreSQL 15 also has keeps its flags from there. tests/built_ins/names.py compares them.
inline constexpr setting_flag setting_flag_table[] = {
    {"EXPLAIN",
     " constraint_exclusion cpu_index_tuple_cost cpu_operator_cost cpu_tuple_cost cursor_tuple_fraction "
     "effective_cache_size effective_io_concurrency enable_async_append enable_bitmapscan enable_gathermerge "
     "enable_hashagg enable_hashjoin enable_incremental_sort enable_indexonlyscan enable_indexscan enable_material "
     "enable_memoize enable_mergejoin enable_nestloop enable_parallel_append enable_parallel_hash "
     "enable_partition_pruning enable_partitionwise_aggregate enable_partitionwise_join enable_seqscan enable_sort "
     "enable_tidscan force_parallel_mode from_collapse_limit geqo geqo_effort geqo_generations geqo_pool_size "
     "geqo_seed geqo_selection_bias geqo_threshold hash_mem_multiplier jit jit_above_cost jit_inline_above_cost "
     "jit_optimize_above_cost join_collapse_limit maintenance_io_concurrency max_parallel_workers "
     "max_parallel_workers_per_gather min_parallel_index_scan_size min_parallel_table_scan_size "
     "parallel_leader_participation parallel_setup_cost parallel_tuple_cost plan_cache_mode random_page_cost "
     "recursive_worktable_factor search_path seq_page_cost temp_buffers work_mem phantomdb.skip_rewrites "},
    {"NO_RESET_ALL",
     " is_superuser role session_authorization transaction_deferrable transaction_isolation transaction_read_only "},
    {"NO_SHOW_ALL", " default_with_oids is_superuser role session_authorization "},
    {"NOT_IN_SAMPLE",
     " allow_system_table_mods application_name block_size data_checksums data_directory_mode default_with_oids "
     "force_parallel_mode in_hot_standby integer_datetimes is_superuser jit_expressions jit_tuple_deforming "
     "lc_collate lc_ctype max_function_args max_identifier_length max_index_keys role server_encoding "
     "server_version server_version_num session_authorization transaction_deferrable transaction_isolation "
     "transaction_read_only wal_segment_size "},
    {"RUNTIME_COMPUTED", " data_checksums data_directory_mode wal_segment_size "},
};

/// Returns the flags of an existing setting as the text of an array.
inline std::string setting_flags(std::string_view name) {
    auto const* const definition = find_setting(name);
    if (definition == nullptr) return "{NO_SHOW_ALL,NOT_IN_SAMPLE}";  // The user has invented the name.
    std::string const word = std::string(" ").append(definition->name).append(" ");
    std::string array = "{";
    for (setting_flag const& flag : setting_flag_table) {
        if (flag.settings.find(word) != std::string_view::npos)
            array.append(array.size() > 1 ? "," : "").append(flag.name);
    }
    return array + '}';
}

}  // namespace phantomdb::sql
