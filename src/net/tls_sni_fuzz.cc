// Fuzzes the extensions of a client's hello that choose the certificate. A name is part of its input, in lower case.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "net/resolver.h"
#include "net/tls_sni.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string name = net::ParseServerName(bytes);
  CHECK(net::PlainName(std::string(bytes) + ".").contains(name));
  CHECK(!net::ListsProtocol(bytes, "acme-tls/1") || bytes.contains("\nacme-tls/1"));
  return 0;
}
