# compilers.macro_names   No header uses a name that Qt, Windows or X11 defines as a macro.
# compilers.gcc14         A hash join, a program of several files and one that follows those macros compile with g++ 14.
# compilers.all           So do the engine and the examples, with every supported compiler, as C++20 and C++23.
add_script_suite(compilers.macro_names quick macro_names.py ARGUMENTS NEEDS)
add_script_suite(compilers.gcc14 default run.py ARGUMENTS "${PROJECT_BINARY_DIR}" short NEEDS)
add_script_suite(compilers.all long run.py ARGUMENTS "${PROJECT_BINARY_DIR}" long NEEDS LOCK build TIMEOUT 7200)
