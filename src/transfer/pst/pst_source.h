// PstSource: the mail of an Outlook PST file, from the spool that the confined reader has written.
// docs/decisions/0160-pst-files.md
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/descriptor.h"
#include "transfer/mail_source.h"
#include "transfer/pst/pst_header.h"
#include "transfer/pst/pst_item.h"

namespace transfer {

// Lists the folders that Outlook shows and that have mail. Whatever is left out is counted: in a fault if the file is
// damaged, and else in a note. Thread: one. Memory: about 500 bytes a mail.
class PstSource final : public MailSource {
 public:
  // Sentences call the file `name`.
  PstSource(base::Descriptor spool, std::string name) : spool_(std::move(spool)), name_(std::move(name)) {}

  // Errors: kInvalid (the file has no mail), kCorrupt, kIo.
  base::Result<std::vector<SourceFolder>> Folders() override;
  base::Result<std::vector<SourceMail>> Mails(const SourceFolder& folder) override;
  base::Result<std::string> Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) override;

 private:
  struct Folder {
    FolderLevels levels{};  // From the top folder on. Empty: Outlook does not show the folder.
    std::uint64_t items_claimed = 0;
    std::uint64_t items_found = 0;
    std::vector<std::uint64_t> mails{};  // Their offsets in the spool.
  };
  struct LeftOut {
    std::uint64_t events_and_contacts = 0;
    std::uint64_t other_items = 0;
    std::uint64_t hidden_mails = 0;
    std::uint64_t unreadable_items = 0;
  };

  // Moves `offset` behind the item. An item without objects is the end of the spool.
  base::Result<PstItem> ReadItem(std::uint64_t* offset) const;
  base::Result<std::vector<Folder>> Scan(LeftOut* left_out);
  static void AddMessage(const PstObject& message, std::uint64_t offset, Folder* folder, LeftOut* left_out);
  void TellLeftOut(const LeftOut& left_out);

  base::Descriptor spool_;
  std::string name_;
  PstDirectory directory_;
  std::vector<std::vector<std::uint64_t>> mails_;  // Their offsets, by SourceFolder::place.
};

}  // namespace transfer
