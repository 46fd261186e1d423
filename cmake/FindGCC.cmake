# Finds the system's g++ beside the compiler of this build. Defines GCC_COMPILER.
find_program(GCC_COMPILER NAMES g++)
include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(GCC REQUIRED_VARS GCC_COMPILER)
