// env/windows/calls.hpp beside <windows.h>: it brings none of its macros, and agrees with it in every number and signature.

#include <phantomdb/env/paths.hpp>

#if defined(_WINDOWS_) || defined(_WINDEF_) || defined(ERROR) || defined(far)
#error "a header of PhantomDB includes one of Windows"
#endif

#include <windows.h>

#include <ntsecapi.h>
#include <psapi.h>

#include <type_traits>

using namespace phantomdb::win32;

namespace {

/// Whether values of both types are passed in the same way.
template <class Ours, class Theirs>
constexpr bool is_alike() {
    if constexpr (std::is_pointer_v<Ours>) return std::is_pointer_v<Theirs>;
    else if constexpr (std::is_enum_v<Theirs>) return sizeof(Ours) == sizeof(Theirs);
    else return std::is_same_v<Ours, Theirs>;
}
template <class R, class... A, class S, class... B>
constexpr bool agree(R (*)(A...), S (*)(B...)) {
    return is_alike<R, S>() && (is_alike<A, B>() && ...);
}

}  // namespace

#define SAME_CALL(ours, theirs) static_assert(agree(decltype(&phantomdb::win32::ours){}, decltype(&theirs){}))
SAME_CALL(last_error, GetLastError);
SAME_CALL(format_message, FormatMessageW);
SAME_CALL(to_utf16, MultiByteToWideChar);
SAME_CALL(from_utf16, WideCharToMultiByte);
SAME_CALL(is_valid_code_page, IsValidCodePage);
SAME_CALL(create_file, CreateFileW);
SAME_CALL(create_event, CreateEventW);
SAME_CALL(close_handle, CloseHandle);
SAME_CALL(read_file, ReadFile);
SAME_CALL(write_file, WriteFile);
SAME_CALL(lock_file, LockFileEx);
SAME_CALL(overlapped_result, GetOverlappedResult);
SAME_CALL(flush_file, FlushFileBuffers);
SAME_CALL(file_size, GetFileSizeEx);
SAME_CALL(change_file, SetFileInformationByHandle);
SAME_CALL(file_attributes, GetFileAttributesW);
SAME_CALL(move_file, MoveFileExW);
SAME_CALL(delete_file, DeleteFileW);
SAME_CALL(create_directory, CreateDirectoryW);
SAME_CALL(remove_directory, RemoveDirectoryW);
SAME_CALL(find_first, FindFirstFileW);
SAME_CALL(find_next, FindNextFileW);
SAME_CALL(find_close, FindClose);
SAME_CALL(full_path, GetFullPathNameW);
SAME_CALL(final_path, GetFinalPathNameByHandleW);
SAME_CALL(temporary_path, GetTempPathW);
SAME_CALL(precise_time, GetSystemTimePreciseAsFileTime);
SAME_CALL(process_id, GetCurrentProcessId);
SAME_CALL(file_kind, GetFileType);
SAME_CALL(describe_file, GetFileInformationByHandle);
SAME_CALL(create_mapping, CreateFileMappingW);
SAME_CALL(map_view, MapViewOfFile);
SAME_CALL(unmap_view, UnmapViewOfFile);
SAME_CALL(this_process, GetCurrentProcess);
SAME_CALL(program_path, GetModuleFileNameW);
SAME_CALL(load_library, LoadLibraryExW);
SAME_CALL(find_function, GetProcAddress);
SAME_CALL(describe_memory, GlobalMemoryStatusEx);
SAME_CALL(describe_process_memory, GetProcessMemoryInfo);
SAME_CALL(sleep, Sleep);
SAME_CALL(stack_limits, GetCurrentThreadStackLimits);
SAME_CALL(random_bytes, SystemFunction036);

static_assert(generic_read == GENERIC_READ && generic_write == GENERIC_WRITE && delete_access == DELETE);
static_assert(add_file_access == FILE_ADD_FILE && add_directory_access == FILE_ADD_SUBDIRECTORY);
static_assert(share_all == (FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE));
static_assert(open_existing == OPEN_EXISTING && open_always == OPEN_ALWAYS);
static_assert(flag_overlapped == FILE_FLAG_OVERLAPPED && flag_delete_on_close == FILE_FLAG_DELETE_ON_CLOSE);
static_assert(flag_backup_semantics == FILE_FLAG_BACKUP_SEMANTICS &&
              flag_open_reparse_point == FILE_FLAG_OPEN_REPARSE_POINT);
static_assert(attribute_directory == FILE_ATTRIBUTE_DIRECTORY &&
              attribute_reparse_point == FILE_ATTRIBUTE_REPARSE_POINT && no_attributes == INVALID_FILE_ATTRIBUTES);
static_assert(move_replace == MOVEFILE_REPLACE_EXISTING && move_write_through == MOVEFILE_WRITE_THROUGH);
static_assert(lock_at_once == LOCKFILE_FAIL_IMMEDIATELY && lock_exclusive == LOCKFILE_EXCLUSIVE_LOCK);
static_assert(message_from_system == FORMAT_MESSAGE_FROM_SYSTEM &&
              message_without_inserts == FORMAT_MESSAGE_IGNORE_INSERTS);
static_assert(refuse_invalid_bytes == MB_ERR_INVALID_CHARS && utf8_code_page == CP_UTF8);
static_assert(end_of_file_class == FileEndOfFileInfo);
static_assert(rename_class == FileIdExtdDirectoryRestartInfo + 2);  // FileRenameInfoEx, which mingw-w64 10 hides
static_assert(rename_replace == FILE_RENAME_FLAG_REPLACE_IF_EXISTS &&
              rename_posix_semantics == FILE_RENAME_FLAG_POSIX_SEMANTICS);
static_assert(invalid_function == ERROR_INVALID_FUNCTION && file_not_found == ERROR_FILE_NOT_FOUND &&
              path_not_found == ERROR_PATH_NOT_FOUND);
static_assert(access_denied == ERROR_ACCESS_DENIED && no_more_files == ERROR_NO_MORE_FILES &&
              sharing_violation == ERROR_SHARING_VIOLATION);
static_assert(lock_violation == ERROR_LOCK_VIOLATION && end_of_file == ERROR_HANDLE_EOF &&
              handle_disk_full == ERROR_HANDLE_DISK_FULL);
static_assert(not_supported == ERROR_NOT_SUPPORTED && invalid_parameter == ERROR_INVALID_PARAMETER &&
              disk_full == ERROR_DISK_FULL);
static_assert(already_exists == ERROR_ALREADY_EXISTS && not_a_directory == ERROR_DIRECTORY &&
              io_pending == ERROR_IO_PENDING);  // mingw-w64 10 lacks ERROR_DISK_QUOTA_EXCEEDED

static_assert(sizeof(overlapped) == sizeof(OVERLAPPED) &&
              offsetof(overlapped, bytes) == offsetof(OVERLAPPED, InternalHigh) &&
              offsetof(overlapped, offset_high) == offsetof(OVERLAPPED, OffsetHigh) &&
              offsetof(overlapped, event) == offsetof(OVERLAPPED, hEvent));
static_assert(create_new == CREATE_NEW && disk_file == FILE_TYPE_DISK && pages_writable == PAGE_READWRITE &&
              view_readable == FILE_MAP_READ);
static_assert(sizeof(file_information) == sizeof(BY_HANDLE_FILE_INFORMATION) &&
              offsetof(file_information, written) == offsetof(BY_HANDLE_FILE_INFORMATION, ftLastWriteTime) &&
              offsetof(file_information, links) == offsetof(BY_HANDLE_FILE_INFORMATION, nNumberOfLinks));
static_assert(sizeof(memory_status) == sizeof(MEMORYSTATUSEX) &&
              offsetof(memory_status, physical_bytes) == offsetof(MEMORYSTATUSEX, ullTotalPhys));
static_assert(sizeof(process_memory) == sizeof(PROCESS_MEMORY_COUNTERS) &&
              offsetof(process_memory, resident_bytes) == offsetof(PROCESS_MEMORY_COUNTERS, WorkingSetSize));
static_assert(sizeof(found_file) == sizeof(WIN32_FIND_DATAW) &&
              offsetof(found_file, name) == offsetof(WIN32_FIND_DATAW, cFileName));
static_assert(sizeof(rename_request) == sizeof(FILE_RENAME_INFO) &&
              offsetof(rename_request, name_bytes) == offsetof(FILE_RENAME_INFO, FileNameLength) &&
              offsetof(rename_request, name) == offsetof(FILE_RENAME_INFO, FileName));
