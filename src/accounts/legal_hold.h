// Legal holds: accounts and domains whose mail must not be removed for good. docs/design/legal-hold.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"
#include "queue/mail_queue.h"
#include "store/deleted/holds.h"

namespace accounts {

// A row of the site table, by KeyOf() the account or HoldKeyOf() the domain. docs/format/accounts.md
struct LegalHold {
  static constexpr std::string_view kName = "hold/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string name{};  // Of the account or the domain when the hold was placed.
  std::string reason{};
  std::string placed_by{};  // As AuditEntry::actor.
  base::WallTime placed_at{};

  friend bool operator==(const LegalHold&, const LegalHold&) = default;
  friend auto Fields(base::Of<LegalHold> auto& v) { return std::tie(v.name, v.reason, v.placed_by, v.placed_at); }
};

// A row of the site table, by KeyOf() an account that has left a domain while that was held. The domain's hold still
// covers it.
struct HoldOrigins {
  static constexpr std::string_view kName = "hold-origins/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<std::string> keys{};  // Of the holds.

  friend bool operator==(const HoldOrigins&, const HoldOrigins&) = default;
  friend auto Fields(base::Of<HoldOrigins> auto& v) { return std::tie(v.keys); }
};

// "@" and the domain's id.
std::string HoldKeyOf(const store::SiteTable& table, std::string_view domain);
// The keys of the holds that cover the account, by this replica of the table. Thread: any.
std::vector<std::string> FindHoldKeys(const store::SiteTable& table, const store::Account& account);
bool IsHeld(const store::SiteTable& table, const store::Account& account);

// Whatever removes an account or its mail for good asks this first. It decides by a table that has every acknowledged
// change. Errors: kDenied (it is held), kBusy (this node cannot know).
async::Task<base::Result<>> CheckNotHeld(gateway::Client* mail, store::Account account);
// The same for a hold on the domain itself.
async::Task<base::Result<>> CheckDomainNotHeld(gateway::Client* mail, std::string domain);
// The same for the account that has this canonical address or was renamed from it. If there is none: for the address's
// former owners and its domain.
async::Task<base::Result<>> CheckAddressNotHeld(gateway::Client* mail, std::string address);
// Whether the error is the refusal of one of these checks, whose reason only administrators may learn.
bool IsRefusalForHold(const base::Error& error);
// The same for each account that still waits for this mail, which is to be removed from the queue or the quarantine.
async::Task<base::Result<>> CheckRecipientsNotHeld(const Site* site, queue::QueuedMail mail);

// Before the account gets another address: a hold on the domain that it leaves goes on covering it. The caller holds
// Site::changes.
async::Task<base::Result<>> CarryDomainHolds(const Site* site, store::Account account, std::string to);

// The names that the domain with this id has now: none after its removal, and two during a rename. `former_name` is
// one that it has had.
async::Task<base::Result<std::vector<std::string>>> FindDomainsById(gateway::Client* mail, std::string id,
                                                                    std::string former_name);

// The holds of the site table, for the store. Borrows the client.
class SiteHolds final : public store::Holds {
 public:
  explicit SiteHolds(gateway::Client* mail) : mail_(mail) {}

  async::Task<base::Result<>> AwaitCurrent() const override;
  bool MayHoldAny() const override { return mail_->site_table().MayHave(LegalHold::kName); }
  bool IsHeld(const store::Account& account) const override { return accounts::IsHeld(mail_->site_table(), account); }

 private:
  gateway::Client* mail_;
};

}  // namespace accounts
