// Finds the files of mail in a folder, and names all others. docs/reference/migration.md, "Maildir and mbox"
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "transfer/folder_names.h"

namespace transfer {

struct FoundFile {
  std::string path;
  FolderLevels levels;          // Of the folder that its place and name stand for. None: it is loose, at the top.
  bool is_mbox = false;         // Otherwise it is one message.
  bool has_own_folder = false;  // Otherwise it shares one with the other files of these levels.
  bool is_from_readpst = false;
};

struct FileTree {
  std::vector<FoundFile> files;
  std::vector<std::string> faults;  // Each names something that may hold mail, and is left out.
  std::vector<std::string> notes;   // They name the rest.
};

struct FileTreeOptions {
  std::string path;
  bool is_unpacked_pst = false;  // Nothing in it is hidden, and its one folder is the store.
  std::uint64_t files_max = 20'000'000;
};

// Knows an export of a Posthorn ("Work/2026.mbox"), the folders of Thunderbird ("Work.sbd/2026"), Apple Mail
// ("Work.mbox/mbox"), KMail (".Work.directory/2026") and readpst ("Work/mbox", "Work/1.eml"), and "Work/2026". Never
// goes through a link. Sentences name files from `path` on. Errors: kInvalid (messages lack their attachments), kLimit.
base::Result<FileTree> FindMailFiles(const FileTreeOptions& options);

// The first bytes of a file, decompressed. Errors: those of MailFile and of errno.
base::Result<std::string> ReadMailFile(const std::string& path, std::uint64_t bytes);

}  // namespace transfer
