// What readpst makes of an Outlook PST file. Pure functions of hostile bytes. docs/decisions/0160-pst-files.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/folder_names.h"
#include "transfer/mail_source.h"

namespace transfer {

// The name of the attachment that has the body of a mail as RTF.
inline constexpr std::string_view kRtfBodyName = "rtf-body.rtf";

// Of a mail, or of an mbox by its first line.
bool IsFromReadpst(std::string_view beginning);

// The mail without the random numbers that readpst puts into MIME boundaries and the names of invitations, and without
// the time of its run, so that it is the same after each run.
std::string WithoutReadpstNumbers(std::string_view mail);

// Takes the top level off the folders of a PST file, where it is the name of the file's store, and calls Outlook's
// inbox INBOX in any language. Without `has_store` that level must show by the folders below it.
void NameOutlookFolders(const std::vector<FolderLevels*>& folders, bool has_store);

// What a message of a PST file keeps, whoever composes it. The digests are of letters and digits alone.
struct OutlookMailTraits {
  Origin name{};                         // Its Message-ID, and what is ASCII of its subject.
  std::optional<std::int64_t> second{};  // Its date, which readpst does not always write.
  Origin heading{};                      // Its subject, and the names of its recipients.
  Origin text{};                         // The start of its text.
  Origin ascii{};                        // What is ASCII of those two, since readpst may have garbled the rest.
  bool has_id = false;
  bool has_subject = false;
  bool has_text = false;
  bool is_mostly_ascii = false;
};
OutlookMailTraits TraitsOfOutlookMail(std::string_view beginning);

// kLikely is enough only where both mails belong to the same folder.
enum class Likeness : std::uint8_t { kOther, kLikely, kSame };
Likeness CompareOutlookMails(const OutlookMailTraits& of_readpst, const OutlookMailTraits& ours);

}  // namespace transfer
