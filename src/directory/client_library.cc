#include "directory/client_library.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include "base/check.h"

namespace directory {

base::Result<> LoadClientLibrary(const char* soname) {
  if (::dlopen(soname, RTLD_NOW | RTLD_GLOBAL) != nullptr) return {};
  return base::Error(base::Errc::kIo, fmt::format("the client library {} cannot be loaded ({}); install its package",
                                                  soname, ::dlerror()));
}

void* AddressOfSymbol(const char* name) {
  void* const address = ::dlsym(RTLD_DEFAULT, name);
  CHECK(address != nullptr);
  return address;
}

}  // namespace directory
