// For the test that compares the reference page of the configuration with the keys, and writes it.
#pragma once

#include <string>

namespace node {

// All keys, a table for each of the file's: what `make docs` writes into docs/reference/configuration.md.
std::string KeyTables();

}  // namespace node
