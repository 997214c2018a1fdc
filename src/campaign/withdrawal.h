// The rows of the site table that describe withdrawals. docs/design/withdrawal.md, docs/format/withdrawal.md
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/account_events.h"
#include "accounts/role.h"
#include "base/clock.h"
#include "base/fields.h"
#include "mail/envelope/envelope.h"
#include "store/site_table.h"

namespace campaign {

// By the withdrawal's id.
struct Withdrawal {
  static constexpr std::string_view kName = "withdrawal/";
  static constexpr std::uint8_t kRecordVersion = 1;
  // The first two keep a row below store::kValueBytesMax.
  static constexpr std::size_t kMailsMax = 1000;
  static constexpr std::size_t kAccountsMax = 12'000;
  static constexpr std::size_t kRowsMax = 5000;

  // On disk: never renumber.
  enum class State : std::uint8_t { kWithdrawing, kWithdrawn, kUndoing, kUndone, kDeleting, kDeleted };
  friend constexpr State LastOf(State /*any*/) { return State::kDeleted; }
  static constexpr std::array<std::string_view, 6> kStateNames{"withdrawing", "withdrawn", "undoing",
                                                               "undone",      "deleting",  "deleted"};

  State state = State::kWithdrawing;
  bool trains_filter = false;  // As spam while it is withdrawing, and as good mail while it is undoing.
  base::WallTime time{};
  base::WallTime changed{};  // When it reached its state.
  std::string actor{};
  std::string reason{};
  accounts::Role role{};                  // Of the actor. It limits the accounts.
  std::vector<std::string> domain_ids{};  // Of the role's domains.
  std::string sender{};                   // These three are of the first message.
  store::AccountId sender_account{};
  std::string subject{};
  std::vector<std::string> mail_ids{};
  // Ascending. An account is listed here before its mail is touched.
  std::vector<store::AccountId> accounts{};
  std::uint64_t copies = 0;         // Taken from folders.
  std::uint64_t queued = 0;         // Recipients held in the queue.
  std::uint64_t kept_for_hold = 0;  // Accounts and queued mails that a legal hold has kept from being deleted.

  std::string_view state_name() const { return kStateNames.at(static_cast<std::size_t>(state)); }
  bool is_running() const {
    return state == State::kWithdrawing || state == State::kUndoing || state == State::kDeleting;
  }

  friend bool operator==(const Withdrawal&, const Withdrawal&) = default;
  friend auto Fields(base::Of<Withdrawal> auto& v) {
    return std::tie(v.state, v.trains_filter, v.time, v.changed, v.actor, v.reason, v.role, v.domain_ids, v.sender,
                    v.sender_account, v.subject, v.mail_ids, v.accounts, v.copies, v.queued, v.kept_for_hold);
  }
};

// What is left of a withdrawal that has deleted its copies, by the same id. Backups may have them for any time, so it
// never expires. It names nobody.
struct PastWithdrawal {
  static constexpr std::string_view kName = "withdrawal-past/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<std::string> mail_ids{};
  std::vector<std::string> domain_ids{};  // Empty: it was of the whole site.

  friend bool operator==(const PastWithdrawal&, const PastWithdrawal&) = default;
  friend auto Fields(base::Of<PastWithdrawal> auto& v) { return std::tie(v.mail_ids, v.domain_ids); }
};

// By the mail's id, so that delivery and traces need only one lookup in memory.
struct WithdrawnMail {
  static constexpr std::string_view kName = "withdrawn/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // A digest of a recipient's address, so that the row names nobody and an erasure need not change it.
  using RecipientKey = std::uint64_t;
  static RecipientKey KeyOf(std::string_view mail_id, std::string_view address);

  // The administrators of several domains may each withdraw the mail for their own recipients.
  struct Part {
    std::string withdrawal{};
    base::WallTime time{};
    base::WallTime undone{};                 // 1970: it is in force.
    std::vector<RecipientKey> recipients{};  // Ascending.
    std::vector<std::string> queue_ids{};

    bool is_in_force() const { return undone == base::WallTime(); }
    bool Has(RecipientKey recipient) const;

    friend bool operator==(const Part&, const Part&) = default;
    friend auto Fields(base::Of<Part> auto& v) {
      return std::tie(v.withdrawal, v.time, v.undone, v.recipients, v.queue_ids);
    }
  };
  std::vector<Part> parts{};

  friend bool operator==(const WithdrawnMail&, const WithdrawnMail&) = default;
  friend auto Fields(base::Of<WithdrawnMail> auto& v) { return std::tie(v.parts); }
};

// By this node's replica. Thread: any.
WithdrawnMail FindWithdrawnMail(const store::SiteTable& table, std::string_view mail_id);
// The positions of the recipients who must not get this mail, ascending.
std::vector<std::uint32_t> WithdrawnRecipientsOf(const store::SiteTable& table, const mail::Envelope& envelope);

// Removes the sender and the subject from the withdrawals of what an erased account has sent, or was alone to get.
async::Task<base::Result<>> EraseFromWithdrawals(const accounts::Site* site, const accounts::AccountChange* change);

}  // namespace campaign
