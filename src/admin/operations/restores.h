// The operations with which `posthorn restore --account` and the drill work on a running site.
#pragma once

#include "admin/operations/mail.h"

// clang-format off
namespace admin::op {

inline constexpr std::uint32_t kRestoredFoldersMax = 2000;
inline constexpr std::size_t kVerifiedMailsMax = 256;
inline constexpr Shape kAccountFate{"AccountFate", {{OneOf("present|removed|purged|erased|unknown"), {"state"}},
    {kText, {"id"}, "It differs from the backup's if a restore has created the account again"},
    {Optional(kText), {"address"}, "Its current or last one"},
    {Optional(kBool), {"locked"}, "It was locked before its removal"},
    {Optional(kText), {"access_digests"}, "Of the credentials and the forwarding that it had at its purge"}}};
inline constexpr Shape kRestoredRights{"RestoredRights", {{kRoleName, {"role"}},
    {kTexts, {"aliases"}, "The aliases and lists that lead to it"},
    {kTexts, {"given", "held"}, "The addresses of those who have rights on it, and on whom it has rights"},
    {Optional(kTexts), {"warnings"}}}, &kAddress};
inline constexpr Shape kDamagedMails{"DamagedMails", {{List(kInteger), {"damaged"}}}};

struct OfSavedAccount : OfAccount {
  std::string saved_id = Text({"saved_id", "The account's id in the backup, in 16 hexadecimal digits"}, 16);
  std::uint64_t inbox_uid_validity = Number({"inbox_uid_validity", "In the backup"}, UINT32_MAX);
};

struct UserFate : OfSavedAccount {
  static constexpr Declaration kDeclaration{"user.fate", kReads, "Tell what has become of an account of a backup",
      &kAccountFate};
};

struct UserFinishRestore : OfSavedAccount {
  static constexpr Declaration kDeclaration{"user.finish_restore", kChanges,
      "Record a restore, and give an account that it has created the rights that it had at its purge",
      &kRestoredRights};
  std::string run = Text({"run", "For the audit log"});
  std::string selection = OptionalText({"selection", "For the audit log"});
  std::uint64_t mails = Number({"mails", "For the audit log"});
  std::vector<std::string> folders = Texts(Secret({"folders",
      "Of each folder: its UIDVALIDITY in the backup, a space, and the one that it has now"}), kRestoredFoldersMax);
};

struct MailboxVerify : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.verify", kReads, "Tell which of these messages cannot be read",
      &kDamagedMails};
  boost::json::value uids = Value(Required({"uids", "At most 256"}), List(kInteger));
};

struct MailboxExpunge : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.expunge", kChanges,
      "Expunge a damaged message that a restore has replaced", &kEmpty, {}, {.text = "{id}", .is_batch = true}};
  std::uint32_t uid = Count(Required("uid"), 0, UINT32_MAX);
};

struct MailboxRestoreProperties : OfFolder {
  static constexpr Declaration kDeclaration{"mailbox.restore_properties", kChanges,
      "Give a restored folder the properties that only JMAP sets", &kEmpty};
  std::uint64_t sort_order = Number("sort_order", UINT32_MAX);
  bool for_snoozed = Flag({"for_snoozed", "It becomes the folder for snoozed mail"});
};

}  // namespace admin::op
