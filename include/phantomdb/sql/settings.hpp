/// @file Where programs have found instance/settings.hpp before.
#pragma once

#include <phantomdb/instance/settings.hpp>
