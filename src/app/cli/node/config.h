// `posthorn config`: what is wrong with a configuration and its tables, and where mail for an address goes by them.
#pragma once

#include <string>
#include <vector>

#include "routing/problem.h"

namespace app {

// All problems of the file, and of the tables, addresses and certificate that it names. Reads only.
std::vector<routing::Problem> CheckConfigFile(const std::string& path);

}  // namespace app
