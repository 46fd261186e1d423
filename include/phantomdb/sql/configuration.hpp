/// @file Where programs have found instance/configuration.hpp before.
#pragma once

#include <phantomdb/instance/configuration.hpp>
