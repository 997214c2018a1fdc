// FileSource: an mbox file, a saved message, or a folder of such files with its subfolders. docs/reference/migration.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "transfer/file_tree.h"
#include "transfer/gmail_labels.h"
#include "transfer/mail_source.h"
#include "transfer/mbox_source.h"

namespace transfer {

// What an export says about one of its messages.
struct ListedMessage {
  bool is_wanted = true;
  FolderLevels levels{};  // None: the INBOX.
  std::vector<std::string> flags{};
  std::optional<std::int64_t> date_us{};
};

struct FileSourceOptions {
  // `path` is the file or the folder, and the rest holds for each file. `mailbox` counts if is_one_mailbox().
  MboxSourceOptions mbox;
  std::string pst{};  // The PST file that readpst has unpacked into the folder, if any. Sentences name that.
};

// An mbox is a mailbox, unless it has the labels of Google Takeout. Saved messages go into the mailbox of their folder.
// Each other file is named in a fault or a note. Thread: one. Memory: about 400 bytes a mail.
class FileSource final : public MailSource {
 public:
  // Errors: kInvalid (it is or has no mail), kNotFound, kDenied, kLimit, kIo.
  static base::Result<FileSource> Open(FileSourceOptions options);

  // One file, or nothing but loose messages.
  bool is_one_mailbox() const { return is_one_mailbox_; }
  // The paths of the files that are one message each.
  std::vector<std::string> MessageFiles() const;
  // Gives such files, by path, another place than the one where they lie. Before Folders().
  void Follow(std::map<std::string, ListedMessage> listing);

  base::Result<std::vector<SourceFolder>> Folders() override;
  base::Result<std::vector<SourceMail>> Mails(const SourceFolder& folder) override;
  base::Result<std::string> Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) override;
  std::string ExportId() const override { return export_id_; }

 private:
  struct Folder {
    SourceFolder folder{};
    FolderLevels levels{};
    std::vector<SourceMail> mails{};
    std::map<Origin, std::uint64_t> origins{};  // How often each has come. Only within Folders().
    bool keeps_order = false;                   // Otherwise its mails are sorted by date.
  };
  explicit FileSource(FileSourceOptions options) : options_(std::move(options)) {}
  base::Result<> FindFile();
  base::Result<> FindFiles();
  base::Result<> AddMbox(const FoundFile& file);
  base::Result<std::map<std::string, GmailPlace>> PlaceLabelled(const FoundFile& file, const MboxSource& mbox) const;
  base::Result<> AddMessage(const FoundFile& file);
  Folder* FolderAt(FolderLevels levels);
  static void AddMail(SourceMail mail, bool may_be_copy, Folder* folder);
  std::vector<SourceFolder> FinishFolders();
  bool has_target() const { return is_one_mailbox_ && !options_.mbox.mailbox.empty(); }

  FileSourceOptions options_;
  bool is_file_ = false;
  bool is_one_mailbox_ = false;
  std::string export_id_;
  std::vector<FoundFile> files_;
  std::map<std::string, ListedMessage> listing_;
  std::vector<Folder> folders_;
  std::map<FolderLevels, std::size_t> first_folder_at_;
  std::string open_path_;
  std::optional<MboxSource> open_;  // The file of the last Read().
};

}  // namespace transfer
