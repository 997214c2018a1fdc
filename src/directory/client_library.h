// The client libraries of LDAP, PostgreSQL and MariaDB, which are loaded when the first connection needs them.
// docs/decisions/0156-fast-start.md
#pragma once

#include "base/result.h"

namespace directory {

// These are the names of the libraries whose headers the program was compiled with.
extern const char* const kLdapSoname;
extern const char* const kPostgresqlSoname;
extern const char* const kMariadbSoname;

// Loads a library for the life of the process. Any thread may call it, any number of times.
// Errors: kIo, after which a later call tries again.
base::Result<> LoadClientLibrary(const char* soname);

// Returns the address of a function or variable, which a loaded library must have.
void* AddressOfSymbol(const char* name);

}  // namespace directory

// Hides the C function `name` behind an object that is called in the same way, once LoadClientLibrary() has succeeded.
// A function that is called without this declaration is an undefined symbol for the linker.
// NOLINTBEGIN
#define IMPORT_FUNCTION(name)                                            \
  constexpr struct {                                                     \
    operator decltype (&::name)() const {                                \
      static void* const kAddress = ::directory::AddressOfSymbol(#name); \
      return reinterpret_cast<decltype(&::name)>(kAddress);              \
    }                                                                    \
  } name {                                                               \
  }
// NOLINTEND
