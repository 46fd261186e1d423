// Typed databases on Windows, also in a process that is ended without warning. <windows.h> comes first, as in many programs.

#define NOMINMAX 1
#include <windows.h>

#include <phantomdb/env/windows.hpp>
#include <phantomdb/phantomdb.hpp>

#include "env/environment_laws.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <cstdlib>
#include <map>
#include <thread>

namespace pdb = phantomdb;

struct commit_part {
    int id, commit;
};

namespace {

using parts = pdb::table<"parts", commit_part, pdb::primary_key<&commit_part::id>>;
using ledger = pdb::schema_of<parts>;
constexpr auto all_parts = pdb::from<parts>;
constexpr int parts_per_commit = 5;

/// This program once more, running the hidden test case below.
class writer {
public:
    explicit writer(std::filesystem::path const& folder) {
        wchar_t program[MAX_PATH], command[] = L"test [writer]";
        GetModuleFileNameW(nullptr, program, MAX_PATH);
        STARTUPINFOW start{};
        start.cb = sizeof start;
        REQUIRE(
            CreateProcessW(program, command, nullptr, nullptr, false, 0, nullptr, folder.c_str(), &start, &process_));
        CloseHandle(process_.hThread);
    }
    writer(writer const&) = delete;
    writer& operator=(writer const&) = delete;
    ~writer() {
        TerminateProcess(process_.hProcess, 1);
        WaitForSingleObject(process_.hProcess, INFINITE);
        CloseHandle(process_.hProcess);
    }

    bool is_running() const { return WaitForSingleObject(process_.hProcess, 0) == WAIT_TIMEOUT; }
    DWORD id() const { return process_.dwProcessId; }

private:
    PROCESS_INFORMATION process_{};
};

}  // namespace

TEST_CASE("commits until it is ended", "[.][writer]") {
    auto db = pdb::open<ledger>("db");
    auto acknowledged = pdb::env::windows().open("acknowledged", pdb::env::open_mode::write);
    for (int commit = static_cast<int>(db.run<all_parts>().size()) / parts_per_commit;; ++commit) {
        db.transact([&](pdb::database<ledger>::transaction& tx) {
            for (int i = 0; i < parts_per_commit; ++i) tx.insert(commit_part{commit * parts_per_commit + i, commit});
        });
        acknowledged.truncate(static_cast<std::uint64_t>(commit) + 1);  // its size is the count
        if (commit % 7 == 0) db.checkpoint();
    }
}

TEST_CASE("TerminateProcess under load: the lock is freed, every acknowledged commit is there, none partial") {
    pdb::test::temporary_folder const folder;
    auto const acknowledged = pdb::env::windows().open(folder / "acknowledged", pdb::env::open_mode::create);
    for (std::uint64_t round = 0; round < 10; ++round) {
        {
            std::uint64_t const enough = acknowledged.size() + 10 + round;
            writer const other(folder.path());
            while (other.is_running() && acknowledged.size() < enough) Sleep(1);
            REQUIRE(other.is_running());
            pdb::error const refusal = pdb::test::caught([&] { pdb::open<ledger>(folder / "db"); });
            REQUIRE(refusal.code == pdb::errc::lock_file_exists);
            REQUIRE(refusal.detail == "It is held by process " + std::to_string(other.id()) + ".");
        }
        std::map<int, int> found;
        for (commit_part const& part : pdb::open<ledger>(folder / "db").run<all_parts>()) ++found[part.commit];
        REQUIRE(found.size() >= acknowledged.size());
        REQUIRE(found.rbegin()->first + 1 == static_cast<int>(found.size()));
        for (auto const& [commit, count] : found) REQUIRE(count == parts_per_commit);
    }
}

TEST_CASE("a directory is shared under any spelling of its path") {
    pdb::test::temporary_folder const folder;
    auto db = pdb::open<ledger>(folder / "b\u00e4r\\db");
    db.insert(commit_part{1, 1});
    REQUIRE(pdb::open<ledger>(folder / "b\u00e4r/./db/").run<all_parts>().size() == 1);
}

TEST_CASE("now() is the time of the system") {
    auto const microseconds = [] {
        return pdb::env::windows().now().time_since_epoch() / std::chrono::microseconds(1);
    };
    constexpr std::int64_t coarseness = 100'000;  // of the system's clock in some C++ libraries
    auto const before = microseconds();
    auto const now = pdb::timestamptz(pdb::now()).microseconds - pdb::unix_epoch_microseconds;
    REQUIRE(now >= before - coarseness);
    REQUIRE(now <= microseconds() + coarseness);
}
