// MboxFolderSource: a folder of mbox files with its subfolders, one mailbox a file. docs/reference/migration.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "transfer/mail_source.h"
#include "transfer/mbox_source.h"

namespace transfer {

// An export of a Posthorn ("Work/2026.mbox"), the folders of Thunderbird ("Work.sbd/2026"), of Apple Mail
// ("Work.mbox/mbox") and of programs that keep "Work/2026". A file counts if it begins with a From line, whatever it is
// called; others (indexes, settings) are passed over. Never through a link. Thread: one. Memory: about 200 bytes a
// mail.
class MboxFolderSource final : public MailSource {
 public:
  // `options` hold for each file; `path` is the folder. Errors: kInvalid (it has no mbox in it), kDenied, kIo.
  static base::Result<MboxFolderSource> Open(MboxSourceOptions options);

  base::Result<std::vector<SourceFolder>> Folders() override;
  base::Result<std::vector<SourceMail>> Mails(const SourceFolder& folder) override;
  base::Result<std::string> Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) override;
  std::string ExportId() const override { return ReadExportMarker(options_.path).id; }

 private:
  struct Found {
    std::string path;
    FolderLevels levels;
    std::vector<SourceMail> mails;  // Since Folders().
  };
  explicit MboxFolderSource(MboxSourceOptions options) : options_(std::move(options)) {}
  void Visit(const std::string& path, const FolderLevels& levels);
  base::Result<SourceFolder> ReadFolder(Found* found);
  base::Result<MboxSource> OpenFile(const Found& found) const;

  MboxSourceOptions options_;
  std::vector<Found> found_;
  std::string open_path_;
  std::optional<MboxSource> open_;  // The file of the last Read().
};

}  // namespace transfer
