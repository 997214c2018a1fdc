// VacatedNames: the names that hidden mailboxes had before a rename or a deletion. Rules name their folder, and would
// otherwise create it again with the rights on all mailboxes. docs/format/account-values.md, "Records"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/fields.h"
#include "base/result.h"
#include "store/types.h"

namespace store {

class MailStore;

struct VacatedName {
  std::string name;
  // The UIDVALIDITY of the renamed mailbox, or kDeletedMailboxes. Nobody gets more rights on a new mailbox of this name
  // than on that one. The grants themselves stay in the AccessList, where they follow their users.
  std::uint32_t successor = 0;

  friend auto Fields(base::Of<VacatedName> auto& v) { return std::tie(v.name, v.successor); }
};

// An account record.
struct VacatedNames {
  static constexpr std::string_view kName = "vacated-names";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<VacatedName> names{};  // The oldest first.

  // Returns null if no hidden mailbox has left the name.
  const VacatedName* Find(std::string_view name) const;

  friend auto Fields(base::Of<VacatedNames> auto& v) { return std::tie(v.names); }
};

enum class Vacating : std::uint8_t { kByRename, kByDeletion };

// Call it before the mailbox leaves its canonical name, so that no delivery finds the name free and unrecorded. A
// deletion calls AccessList::KeepRestrictions() first. Borrows the store. Errors: those of the store, and kBusy.
async::Task<base::Result<>> RecordVacatedNames(MailStore* store, AccountId account, std::string name, Vacating how);

}  // namespace store
