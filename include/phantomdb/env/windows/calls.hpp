/// @file Declares what PhantomDB calls of Windows. Empty on other systems.
///
/// `<windows.h>` would bring thousands of macros (`min`, `far`, `ERROR`) into every program. These declarations have names of their own,
/// tied to the system's by assembler labels, so a program may include that header before, after or not at all.
/// tests/platforms/windows/calls.cpp holds each type, number and signature to it.
#pragma once

#if defined(_WIN32)

#if !defined(_WIN64)
#error "PhantomDB needs 64-bit Windows: use a compiler for x86_64-w64-mingw32"
#endif

#include <cstddef>
#include <cstdint>

namespace phantomdb::win32 {

using handle = void*;
using dword = unsigned long;

struct overlapped {
    std::uintptr_t status = 0, bytes = 0;
    dword offset_low = 0, offset_high = 0;
    handle event = nullptr;
};
struct found_file {
    dword attributes, times[6], size[2], reserved[2];
    wchar_t name[260], short_name[14];
};
struct file_information {
    dword attributes, created[2], accessed[2], written[2], volume, size_high, size_low, links, index_high, index_low;
};
struct memory_status {
    dword struct_bytes = sizeof(memory_status), load_percent = 0;
    std::uint64_t physical_bytes = 0, others[6]{};
};
struct process_memory {
    dword struct_bytes, page_faults;
    std::size_t peak_resident_bytes, resident_bytes, others[6];
};
/// The name goes on behind the struct.
struct rename_request {
    dword flags;
    handle root;
    dword name_bytes;
    wchar_t name[1];
};

inline bool is_valid(handle opened) { return reinterpret_cast<std::intptr_t>(opened) != -1; }

inline constexpr dword generic_read = 0x8000'0000, generic_write = 0x4000'0000, delete_access = 0x1'0000,
                       add_file_access = 2, add_directory_access = 4;
inline constexpr dword share_nothing = 0, share_all = 7;
inline constexpr dword disk_file = 1, pages_writable = 4, view_readable = 4;
inline constexpr dword create_new = 1, open_existing = 3, open_always = 4;
inline constexpr dword flag_overlapped = 0x4000'0000, flag_delete_on_close = 0x0400'0000,
                       flag_backup_semantics = 0x0200'0000, flag_open_reparse_point = 0x0020'0000;
inline constexpr dword attribute_directory = 0x10, attribute_reparse_point = 0x400, no_attributes = 0xffff'ffff;
inline constexpr dword move_replace = 1, move_write_through = 8;
inline constexpr dword rename_replace = 1, rename_posix_semantics = 2;
inline constexpr dword lock_at_once = 1, lock_exclusive = 2;
inline constexpr dword message_from_system = 0x1000, message_without_inserts = 0x200;
inline constexpr dword refuse_invalid_bytes = 8;
inline constexpr unsigned utf8_code_page = 65001;
inline constexpr int end_of_file_class = 6, rename_class = 22;

inline constexpr dword invalid_function = 1, file_not_found = 2, path_not_found = 3, access_denied = 5,
                       no_more_files = 18, sharing_violation = 32, lock_violation = 33, end_of_file = 38,
                       handle_disk_full = 39, not_supported = 50, invalid_parameter = 87, disk_full = 112,
                       already_exists = 183, not_a_directory = 267, io_pending = 997, quota_exceeded = 1295;

// clang-format off
dword last_error() __asm__("GetLastError");
dword format_message(dword flags, void const* source, dword code, dword language, wchar_t* into, dword room, void* inserts) __asm__("FormatMessageW");
int to_utf16(unsigned code_page, dword flags, char const* text, int size, wchar_t* into, int room) __asm__("MultiByteToWideChar");
int from_utf16(unsigned code_page, dword flags, wchar_t const* text, int size, char* into, int room, char const* substitute, int* substituted) __asm__("WideCharToMultiByte");
int is_valid_code_page(unsigned code_page) __asm__("IsValidCodePage");

handle create_file(wchar_t const* name, dword access, dword sharing, void* security, dword disposition, dword flags, handle model) __asm__("CreateFileW");
handle create_event(void* security, int is_manual, int is_set, wchar_t const* name) __asm__("CreateEventW");
int close_handle(handle) __asm__("CloseHandle");
int read_file(handle, void* into, dword size, dword* done, overlapped*) __asm__("ReadFile");
int write_file(handle, void const* bytes, dword size, dword* done, overlapped*) __asm__("WriteFile");
int lock_file(handle, dword flags, dword reserved, dword size_low, dword size_high, overlapped*) __asm__("LockFileEx");
int overlapped_result(handle, overlapped*, dword* done, int wait) __asm__("GetOverlappedResult");
int flush_file(handle) __asm__("FlushFileBuffers");
int file_size(handle, std::int64_t* size) __asm__("GetFileSizeEx");
dword file_kind(handle) __asm__("GetFileType");
int describe_file(handle, file_information*) __asm__("GetFileInformationByHandle");
handle create_mapping(handle, void* security, dword protection, dword size_high, dword size_low, wchar_t const* name) __asm__("CreateFileMappingW");
void* map_view(handle mapping, dword access, dword offset_high, dword offset_low, std::size_t size) __asm__("MapViewOfFile");
int unmap_view(void const* address) __asm__("UnmapViewOfFile");
int change_file(handle, int kind, void* request, dword request_bytes) __asm__("SetFileInformationByHandle");

dword file_attributes(wchar_t const* name) __asm__("GetFileAttributesW");
int move_file(wchar_t const* from, wchar_t const* to, dword flags) __asm__("MoveFileExW");
int delete_file(wchar_t const* name) __asm__("DeleteFileW");
int create_directory(wchar_t const* name, void* security) __asm__("CreateDirectoryW");
int remove_directory(wchar_t const* name) __asm__("RemoveDirectoryW");
handle find_first(wchar_t const* pattern, found_file*) __asm__("FindFirstFileW");
int find_next(handle, found_file*) __asm__("FindNextFileW");
int find_close(handle) __asm__("FindClose");
dword full_path(wchar_t const* name, dword room, wchar_t* into, wchar_t** last_part) __asm__("GetFullPathNameW");
dword final_path(handle, wchar_t* into, dword room, dword flags) __asm__("GetFinalPathNameByHandleW");
dword temporary_path(dword room, wchar_t* into) __asm__("GetTempPathW");

void precise_time(std::uint64_t* tenths_of_microseconds_since_1601) __asm__("GetSystemTimePreciseAsFileTime");
dword process_id() __asm__("GetCurrentProcessId");
handle this_process() __asm__("GetCurrentProcess");
dword program_path(handle library, wchar_t* into, dword room) __asm__("GetModuleFileNameW");
handle load_library(wchar_t const* name, handle reserved, dword flags) __asm__("LoadLibraryExW");
void* find_function(handle library, char const* name) __asm__("GetProcAddress");
int describe_memory(memory_status*) __asm__("GlobalMemoryStatusEx");
int describe_process_memory(handle, process_memory*, dword struct_bytes) __asm__("K32GetProcessMemoryInfo");
void sleep(dword milliseconds) __asm__("Sleep");
void stack_limits(std::uintptr_t* lowest, std::uintptr_t* end) __asm__("GetCurrentThreadStackLimits");
/// RtlGenRandom: the generator behind BCryptGenRandom, from a library that every program is linked with.
unsigned char random_bytes(void* into, dword size) __asm__("SystemFunction036");
// clang-format on

}  // namespace phantomdb::win32

#endif
