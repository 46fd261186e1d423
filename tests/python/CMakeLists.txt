# python.embedded    A wheel of this build's library is installed, and one suite runs on a directory, in memory and on phantomd.
# python.release     The tutorial runs on the release wheel, and on an install from git.
if(NOT PHANTOMDB_SANITIZE)  # Python lacks the sanitizers' runtime.
    add_script_suite(python.embedded default run.py NEEDS phantomd phantomsql phantomdb_c LOCK python_packages TIMEOUT 1200)
    add_script_suite(python.release long run.py ARGUMENTS --release NEEDS LOCK build TIMEOUT 3600)
endif()
