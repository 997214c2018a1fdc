// Which of the folders that an IMAP server lists are copied, and what they are for. Pure functions of hostile bytes.
// docs/reference/migration.md, "Folders"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "transfer/folder_names.h"
#include "transfer/folder_report.h"
#include "transfer/imap_reader.h"

namespace transfer {

struct ImapFolderRules {
  // Patterns as in LIST, in any case, each with all folders below; or a special use, such as "\\Trash".
  std::vector<std::string> excluded{};
  bool takes_shared = false;  // The caller chooses among the folders by name.
};

// Errors: kInvalid, for what could match no folder.
base::Result<> CheckExclusion(std::string_view pattern);

struct ImapFolder {
  // A message is copied from a view only if no folder of a lower kind has it.
  enum class Kind : std::uint8_t { kOrdinary, kAllMail, kFlagged, kImportant };

  std::string place{};  // As it is listed. For a skipped namespace, its prefix.
  FolderLevels levels{};
  Kind kind = Kind::kOrdinary;
  std::string use{};  // As SourceFolder::use.
  bool is_shared = false;
  Skipped skipped = Skipped::kNo;
};

// The folders that can hold mail, in the server's order and the views last. One entry stands for all folders of a
// namespace that is not the user's.
std::vector<ImapFolder> ChooseImapFolders(const std::vector<ImapListed>& listed, const ImapNamespaces& namespaces,
                                          const ImapFolderRules& rules);

}  // namespace transfer
