/// @file Where programs have found instance/setting_table.hpp before.
#pragma once

#include <phantomdb/instance/setting_table.hpp>
