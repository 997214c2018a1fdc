// The verdicts of a queued message's copies. They wait among the envelope's fields, and no copy of the message has them
// in that form. Pure. docs/format/envelope.md, "Personal verdicts"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mail/envelope/envelope.h"
#include "mail/envelope/verdict.h"

namespace mail {

inline constexpr std::string_view kPersonalField = "X-Posthorn-Personal";

// Whether the site has added the recipient. Such a copy has the common verdict and the class of the whole mail.
inline bool IsCopyForSite(Role role) {
  return role == Role::kArchive || IsCopyOfSentMail(role);
}

// Whether the account of such a recipient gets a verdict of its own. A list leaves that to its members.
inline bool HasOwnVerdict(Role role) {
  return !IsCopyForSite(role) && role != Role::kListPost && role != Role::kListRest;
}

// A recipient that is no copy for the site.
struct CopyReader {
  std::string_view name;   // The account, or else the recipient's address.
  bool is_account = true;  // False: a list, a spam trap or a mailbox elsewhere, which has the common verdict.
};

// Returns the fields for a queued mail of class `cls`. Their verdict becomes that of all readers, or the common one.
// Accounts whose verdicts do not fit into a log entry are left out, and are judged when they get their copies.
std::string FieldsForQueue(std::string_view fields, std::string_view mail_id, const CopyVerdicts& verdicts,
                           std::span<const CopyReader> readers, Class cls);

bool HasPersonalVerdicts(std::string_view fields);

// Returns `fields` with the result of MakeVerdictFields() in the place of their verdict.
std::string WithVerdictFields(std::string_view fields, std::string_view verdict_fields);

// Whether somebody has let the message through in spite of its verdict.
enum class Approval : std::uint8_t { kNone, kApproved };

// Returns the field that records Approval::kApproved.
std::string ApprovalField();

// Returns the fields for a message that goes on to other recipients: the common verdict and the evidence, and nothing
// that holds for one account. An earlier approval stays.
std::string FieldsForOthers(std::string_view fields, Approval approval = Approval::kNone);

// Takes all that holds only for one account out of an envelope that was copied from that account's delivery.
void DropPersonalVerdict(Envelope* envelope);

// The result of FieldsForQueue(), read again. Borrows the fields and the id.
class StoredVerdicts {
 public:
  StoredVerdicts(std::string_view fields, std::string_view mail_id);

  // Whether every reader has the verdict that stands in the fields.
  bool is_for_all() const { return is_for_all_; }
  Approval approval() const { return approval_; }
  // Returns CopyVerdicts::evidence, or an empty string.
  std::string Evidence() const;
  // Returns the verdict of a stranger, if the message has one.
  std::optional<Verdict> Common() const;
  // Returns the verdict that is stored for this CopyReader::name, or null.
  const OwnVerdict* Find(std::string_view name) const;
  // Returns the verdict to show to the reader: its own, or else the one in the fields.
  std::optional<Verdict> ShownTo(std::string_view name) const;
  // Returns the fields for the delivery of one copy. FieldsForOthers() still works on them.
  std::string FieldsWith(const OwnVerdict& own) const;

 private:
  std::string_view fields_;
  std::string_view mail_id_;
  bool is_for_all_ = false;
  Approval approval_ = Approval::kNone;
  std::string_view evidence_;
  std::optional<std::string_view> common_;  // Set if the verdict in the fields is not the common one.
  std::vector<OwnVerdict> verdicts_;
  std::map<std::string, std::size_t, std::less<>> index_of_tag_;
};

// Returns the fields that the account's copy has, with its own verdict if one is stored.
std::string FieldsForAccount(std::string_view fields, std::string_view mail_id, std::string_view account);

}  // namespace mail
