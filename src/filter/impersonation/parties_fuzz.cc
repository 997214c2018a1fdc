#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/flood/sign_up.h"
#include "filter/impersonation/domain_likeness.h"
#include "filter/impersonation/parties.h"
#include "filter/impersonation/person_name.h"
#include "filter/reputation/trusted_relay.h"

// Any header gives few names, and no domain is a look-alike of itself.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const filter::DomainPrint known = filter::DomainName("example.com").Print({});
  CHECK(filter::KeysInName(bytes).size() <= 24);
  filter::LooksLikeSignUp(bytes, bytes);
  const std::string list = filter::ListAddressIn(bytes);
  CHECK(list.empty() || list.contains('@'));
  for (const filter::Party& party : filter::PartiesIn(bytes, "From", 4)) {
    CHECK(party.NameKeys().size() <= 24);
    filter::DomainProbe probe(&party.domain, {});
    CHECK(probe.LikenessTo(party.domain.Print({})) == filter::Likeness::kNone);
    probe.LikenessTo(known);
  }
  return 0;
}
