// Whether a message pretends to be from somebody whom one recipient knows. Pure. docs/design/impersonation.md
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "filter/impersonation/contacts.h"
#include "filter/impersonation/parties.h"
#include "mail/envelope/verdict.h"

namespace filter {

// An address in From or Reply-To, with what the whole site knows of its domain.
struct ClaimedAddress {
  Party party;
  std::vector<std::string> names{};  // Party::NameKeys()
  bool is_ours = false;              // The site serves its domain.
  bool is_freemail = false;
  // Its domain is listed as one that writes in the names of its users. Never at a freemail provider.
  bool is_service = false;
  bool is_established = false;  // The address has shown the same by its record here.
  bool is_proven = false;       // SPF or DKIM shows that the message came through its domain.
  bool has_good_record = false;
};

// What a message says about where it comes from. It is the same for all recipients.
struct Claims {
  std::vector<ClaimedAddress> authors{};
  std::vector<ClaimedAddress> reply_to{};
  std::vector<std::string> signers{};  // The registrable domains of its valid signatures.
  bool is_reply = false;
  bool is_bulk = false;  // It has the fields of a list or a newsletter.

  // Whether an answer would leave the first author's domain, or that author's mailbox at a freemail provider.
  bool DivertsReplies() const;
};

// What is known for one recipient.
class Addressee {
 public:
  virtual ~Addressee() = default;
  // The account's domain and its aliases.
  virtual std::span<const DomainName> own_domains() const = 0;
  virtual const Contacts& contacts() const = 0;
  virtual bool HasColleague(std::string_view name_key) const = 0;
  virtual bool IsCorrespondent(std::string_view address) const = 0;
  virtual bool AllowsAuthor() const = 0;
};

struct Impersonation {
  mail::Reason reason;  // It names nothing that the message and the recipient's own address do not have.
  bool is_junk = false;
  bool is_of_reply_to = false;  // The author may be genuine, but cannot be trusted.

  friend bool operator==(const Impersonation& a, const Impersonation& b) {
    return a.reason.name == b.reason.name && a.reason.detail == b.reason.detail;
  }
};

// The gravest, if there are several.
std::optional<Impersonation> FindImpersonation(const Claims& claims, const Addressee& addressee);

// Gives a finished verdict the reason and what follows from it. `points_of_rules` are those of the operator's rules,
// which alone can outweigh it. It never quarantines a message.
void AddImpersonation(const Impersonation& found, double suspect_from, double points_of_rules, mail::Verdict* verdict);

}  // namespace filter
