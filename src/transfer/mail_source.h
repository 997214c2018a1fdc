// MailSource: where mail is imported from: a Maildir, an mbox file, another IMAP server.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "transfer/folder_names.h"
#include "transfer/folder_report.h"

namespace transfer {

struct SourceFolder {
  std::string mailbox;             // The name that it gets here: UTF-8, levels parted by '/'.
  std::string place;               // Where it lies, for the source and for people.
  std::uint32_t uid_validity = 0;  // 0: the source has none that clients know.
  std::uint32_t uid_next = 0;
  bool subscribed = false;
  std::string use{};        // As LIST tells it, in lower case (RFC 6154): "\\sent". Empty: the source does not say.
  std::string name{};       // At the source, for people: UTF-8, levels parted by '/'.
  bool is_view = false;     // It shows the mail of other folders again, and only the rest is listed.
  std::uint64_t mails = 0;  // If the source tells it before the folder is listed.
};

// A folder, or a namespace, that Folders() has left out.
struct OmittedFolder {
  std::string place;
  FolderReport report;  // Its `skipped` or its `trouble` says why.
};

using Origin = std::array<std::uint8_t, 16>;

struct SourceMail {
  std::uint32_t uid = 0;           // 0: none that clients know.
  std::string uidl;                // What POP3 clients know it by; empty: not known, or not of the INBOX.
  std::vector<std::string> flags;  // "\\Seen", and keywords.
  std::int64_t date_us = 0;        // IMAP's INTERNALDATE, microseconds since 1970.
  std::uint64_t size_bytes = 0;    // As the source has it, line ends and all.
  // What it is at the source, the same whenever it is read there: a mail is imported once for each.
  Origin origin{};
  // Zeros, or another one that a mail which was imported long ago may have here.
  Origin former_origin{};
  std::string place;         // Of the mail, for the source and for people.
  std::uint64_t offset = 0;  // Within it; the source's own.
  bool is_labelled = false;  // It has the same origin in each folder that shows it, as at Gmail.
};

// Consecutive mails of a folder.
struct MailPage {
  std::vector<SourceMail> mails{};
  std::map<std::uint32_t, base::Error> undescribed{};  // By UID: those of them whose flags, date and size are not told.
  std::uint32_t next_uid = 0;                          // Where the next page begins.
  std::uint64_t mails_after = 0;
  std::string trouble{};  // If not empty, the folder may have mails that no page lists.
};

// Thread: one; calls block. Sources take hostile bytes.
class MailSource {
 public:
  virtual ~MailSource() = default;

  // Errors: those of the source as a whole.
  virtual base::Result<std::vector<SourceFolder>> Folders() = 0;
  // In the order in which they are to be imported: by UID, then those without, by date. What cannot be imported is left
  // out and told in Faults(). Errors: those of the folder.
  virtual base::Result<std::vector<SourceMail>> Mails(const SourceFolder& folder) = 0;
  // The same from a UID on, and only as many as are cheap to hold. A source without pages gives all at once.
  virtual base::Result<MailPage> Page(const SourceFolder& folder, std::uint32_t first_uid);
  // These are read next, in this order: a source that pays for each question can ask for all at once.
  virtual base::Result<> Announce(const SourceFolder& folder, const std::vector<const SourceMail*>& mails);
  // All its bytes, with any line ends. Where it is compressed they may be many more than `size_bytes`: up to
  // `bytes_max`. Errors: kNotFound (it has gone meanwhile), kInvalid (no mail, or a larger one), kCorrupt,
  // kUnsupported (encrypted), kIo, kClosed.
  virtual base::Result<std::string> Read(const SourceFolder& folder, const SourceMail& mail,
                                         std::uint64_t bytes_max) = 0;

  // The From and Subject fields of a mail that cannot be read, if the source can tell them.
  virtual std::string HeaderOf(const SourceFolder& /*folder*/, const SourceMail& /*mail*/) { return {}; }

  // After Folders().
  const std::vector<OmittedFolder>& omitted() const { return omitted_; }
  // What was wrong with the source so far, a sentence each with its place; taken once. Mail may be missing for each.
  std::vector<std::string> TakeFaults() { return std::exchange(faults_, {}); }
  // What comes over in another way than it is there, a sentence each; taken once. No mail is missing for it.
  std::vector<std::string> TakeNotes() { return std::exchange(notes_, {}); }

  // Of which account a Posthorn has exported it (ExportScope::id); empty: it is no such export. After Folders().
  virtual std::string ExportId() const { return {}; }

 protected:
  void AddFault(std::string sentence) { faults_.push_back(std::move(sentence)); }
  void AddNote(std::string sentence) { notes_.push_back(std::move(sentence)); }
  void Omit(OmittedFolder folder) { omitted_.push_back(std::move(folder)); }

  // Gives the folders their names here, and tells which ones are called otherwise there.
  void NameFolders(const std::vector<FolderLevels>& levels, std::vector<SourceFolder>* folders);

 private:
  std::vector<OmittedFolder> omitted_;
  std::vector<std::string> faults_;
  std::vector<std::string> notes_;
};

// Whether the error is of the connection to a source or a node, and not of one mail or folder: nothing else will work.
inline bool IsOfConnection(const base::Error& error) {
  return error.code() == base::Errc::kClosed || error.code() == base::Errc::kTimeout;
}

// Leaves out the flags that IMAP cannot say here: keywords that are no atoms (RFC 3501 §9) or too long, and system
// flags of other servers. Returns the keywords among them, each once; at most kForeignKeywordsMax.
inline constexpr std::size_t kForeignKeywordsMax = 100;
std::vector<std::string> LeaveOutForeignFlags(std::vector<SourceMail>* mails);

inline base::Result<> MailSource::Announce(const SourceFolder&, const std::vector<const SourceMail*>&) {
  return {};
}

}  // namespace transfer
