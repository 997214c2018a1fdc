// Labels: what users say of their mail by what they do with it. Sessions report it here and go on.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "filter/training/folder_role.h"
#include "store/types.h"

namespace filter {

enum class Label : std::uint8_t {
  kSpam,
  kGood,
  // A mark that some programs set on all mail that they do not take for spam. It counts against the word of somebody,
  // or of the filter, and says nothing by itself.
  kNotSpam,
  // The user has read or archived it. That counts only if the mail is kept: see ImplicitLabels.
  kRead,
};

struct LabelledMails {
  std::string account;  // Its address, canonical.
  store::MailboxId mailbox;
  std::vector<std::uint32_t> uids;
  Label label = Label::kGood;
};

// A mail that nobody has labelled, but whose kind follows from where it is. It is no report.
struct ImplicitLesson {
  // On the wire between nodes: never renumber.
  enum class Source : std::uint8_t { kKept, kCorrespondent, kImportedGood, kImportedSpam };
  Source source = Source::kKept;
  std::string text{};                // As its client sent it.
  std::vector<std::string> facts{};  // As in learn::Sample.
  std::string account{};
};

// Thread: the sessions' shard.
class Labels {
 public:
  virtual ~Labels() = default;
  // Comes back at once. What is too much is left out.
  virtual void Add(LabelledMails mails) = 0;
};

// What it says of a mail that its user moves or copies it, or puts it into a mailbox (`from` is kOutgoing then).
std::optional<Label> LabelOfMove(FolderRole from, FolderRole to);
// What it says that he sets these flags on a mail in such a mailbox: $Junk, $NotJunk, the names that Thunderbird and
// Apple Mail have for them, or that he has answered it.
std::optional<Label> LabelOfFlags(const store::Flags& flags, FolderRole in);

// Whether the mail is marked as deleted, as junk or as a draft.
bool IsUnwanted(const store::Flags& flags);
// Whether it is marked as seen, and not unwanted.
bool IsRead(const store::Flags& flags);

}  // namespace filter
