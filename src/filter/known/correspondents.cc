#include "filter/known/correspondents.h"

#include <algorithm>

#include "filter/known/saved_table.h"

namespace filter::known {
namespace {

constexpr Minute kFirst = 180 * kDay;
constexpr Minute kFurther = 30 * kDay;
constexpr Minute kLongest = 730 * kDay;

}  // namespace

base::Result<Correspondents> Correspondents::Read(std::string_view text) {
  Correspondents read({});
  RETURN_IF_ERROR(ReadTable(text, kKind, &read.key_, &read.bonds_));
  return read;
}

std::string Correspondents::Write(Minute now) const {
  return SaveTable(kKind, key_, bonds_, now);
}

void Correspondents::AddWrittenTo(std::string_view account, std::string_view address, Minute now) {
  Bond& bond = bonds_.Touch(HashPair(key_, account, address), now);
  const Minute longer = bond.until > now ? bond.until + kFurther : 0;
  bond.until = std::clamp(longer, now + kFirst, now + kLongest);
}

Minute Correspondents::Until(std::string_view account, std::string_view address) const {
  const Bond* const bond = bonds_.Find(HashPair(key_, account, address));
  return bond == nullptr ? 0 : bond->until;
}

void Correspondents::Restore(std::string_view account, std::string_view address, Minute until, Minute now) {
  Bond& bond = bonds_.Touch(HashPair(key_, account, address), now);
  bond.until = std::max(bond.until, until);
}

}  // namespace filter::known
