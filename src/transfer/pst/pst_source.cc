#include "transfer/pst/pst_source.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/counted.h"
#include "base/record.h"
#include "base/text.h"
#include "base/utf8.h"
#include "transfer/files.h"
#include "transfer/mbox_source.h"
#include "transfer/pst/pst_mail.h"
#include "transfer/readpst_output.h"
#include "transfer/special_folders.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kRepairPst = "repair the file with Outlook's scanpst.exe";

// Continues "in 3 mails".
std::string_view DescribePstLoss(PstLoss loss) {
  switch (loss) {
    case PstLoss::kSenderAddress:
      return "the sender has only a name, because the file has no Internet address for it";
    case PstLoss::kRecipientAddress:
      return "a recipient has only a name, because the file has no Internet address for it";
    case PstLoss::kFormatting:
      return "Outlook's rich text becomes plain text";
    case PstLoss::kLinkedFile:
      return "an attachment is only a link to a file elsewhere";
    case PstLoss::kOleObject:
      return "a picture or document within rich text becomes an attachment in Outlook's own format";
    case PstLoss::kAttachedItem:
      return "an attached contact, event or task keeps only its title and text";
    case PstLoss::kMeeting:
      return "a meeting keeps only its first time and its place, and cannot be answered";
    case PstLoss::kDamagedPart:
      return "a part is missing from the file or cannot be read, and is left out";
  }
  std::unreachable();
}

}  // namespace

Result<std::vector<SourceFolder>> PstSource::Folders() {
  LeftOut left_out;
  ASSIGN_OR_RETURN(std::vector<Folder> found, Scan(&left_out));
  TellLeftOut(left_out);
  std::vector<FolderLevels*> renamed;
  for (Folder& folder : found) {
    if (folder.items_found < folder.items_claimed && !folder.levels.empty()) {
      AddFault(fmt::format("{}: {} of the {} in \"{}\" cannot be read; {}", name_,
                           folder.items_claimed - folder.items_found, base::Counted(folder.items_claimed, "item"),
                           folder.levels.back(), kRepairPst));
    }
    if (!folder.mails.empty()) renamed.push_back(&folder.levels);
  }
  if (renamed.empty()) {
    std::vector<std::string> others = TakeFaults();
    if (others.empty()) others = TakeNotes();
    return Error(Errc::kInvalid, name_ + " has no mail in it" + (others.empty() ? "" : "; " + others.front()));
  }
  NameOutlookFolders(renamed, true);
  std::map<FolderLevels, std::vector<std::uint64_t>> by_name;
  for (const Folder& folder : found) {
    if (!folder.mails.empty()) std::ranges::copy(folder.mails, std::back_inserter(by_name[folder.levels]));
  }
  mails_.clear();
  std::vector<FolderLevels> names;
  for (auto& [levels, mails] : by_name) {
    names.push_back(levels);
    mails_.push_back(std::move(mails));
  }
  std::vector<SourceFolder> folders;
  for (std::string& use : GuessUses(names))
    folders.push_back({.mailbox = {}, .place = std::to_string(folders.size()), .use = std::move(use)});
  NameFolders(names, &folders);
  return folders;
}

Result<std::vector<PstSource::Folder>> PstSource::Scan(LeftOut* left_out) {
  std::vector<Folder> folders;
  std::vector<FolderLevels> above;  // The levels of the last folder at each depth.
  for (std::uint64_t next = 0;;) {
    const std::uint64_t offset = next;
    ASSIGN_OR_RETURN(const PstItem item, ReadItem(&next));
    if (item.objects.empty()) return folders;
    const PstObject& first = item.objects.front();
    if (first.kind == PstObject::Kind::kMessage && !folders.empty()) {
      directory_.Learn(item);
      AddMessage(first, offset, &folders.back(), left_out);
      continue;
    }
    if (first.depth > std::min<std::size_t>(above.size(), PstItem::kFolderDepthMax))
      return Error(Errc::kCorrupt, name_ + ": its folders form no tree");
    above.resize(first.depth);
    FolderLevels levels = above.empty() ? FolderLevels() : above.back();
    const std::string name = first.Text(Pid::kDisplayName, "");
    if (!levels.empty() || first.kind == PstObject::Kind::kTopFolder) levels.push_back(name.empty() ? "Outlook" : name);
    if (first.is_damaged && !levels.empty())
      AddFault(fmt::format("{}: the folder \"{}\" is damaged; {}", name_, JoinLevels(levels), kRepairPst));
    above.push_back(levels);
    folders.push_back({.levels = std::move(levels), .items_claimed = first.Number(Pid::kContentCount).value_or(0)});
  }
}

void PstSource::AddMessage(const PstObject& message, std::uint64_t offset, Folder* folder, LeftOut* left_out) {
  folder->items_found += 1;
  const PstClass kind = ClassOfPstMessage(message);
  if (message.properties.empty()) {
    left_out->unreadable_items += 1;
  } else if (kind != PstClass::kMail) {
    (kind == PstClass::kEventOrContact ? left_out->events_and_contacts : left_out->other_items) += 1;
  } else if (folder->levels.empty()) {
    left_out->hidden_mails += 1;
  } else {
    folder->mails.push_back(offset);
  }
}

void PstSource::TellLeftOut(const LeftOut& left_out) {
  const auto sentence = [this](std::uint64_t count, std::string_view what) {
    return fmt::format("{}: left out, as {}: {}", name_, what, base::Counted(count, "item"));
  };
  if (left_out.events_and_contacts > 0)
    AddNote(sentence(left_out.events_and_contacts, "events and contacts for `posthorn calendar import`"));
  if (left_out.other_items > 0) AddNote(sentence(left_out.other_items, "tasks, notes, contact groups and settings"));
  if (left_out.hidden_mails > 0) AddNote(sentence(left_out.hidden_mails, "in no folder that Outlook shows"));
  if (left_out.unreadable_items > 0)
    AddFault(fmt::format("{}; {}", sentence(left_out.unreadable_items, "damaged or too large"), kRepairPst));
}

Result<std::vector<SourceMail>> PstSource::Mails(const SourceFolder& folder) {
  constexpr std::size_t kShownSubjectBytesMax = 60;
  const std::size_t index = base::ParseNumber<std::size_t>(folder.place).value_or(SIZE_MAX);
  if (index >= mails_.size()) return Error(Errc::kNotFound, folder.mailbox + " is no folder of " + name_);
  std::vector<SourceMail> mails;
  std::map<Origin, std::uint64_t> origins;
  std::map<PstLoss, std::uint64_t> counts;
  for (const std::uint64_t offset : mails_[index]) {
    std::uint64_t next = offset;
    ASSIGN_OR_RETURN(const PstItem item, ReadItem(&next));
    SourceMail& mail = mails.emplace_back(DescribePstMail(item));
    if (const std::uint64_t number = origins[mail.origin]++) mail.origin = RepeatedOrigin(mail.origin, number);
    mail.offset = offset;
    mail.place = fmt::format("{}, \"{}\"", folder.name,
                             base::CutText(SubjectOfPstMessage(item.objects.front()), kShownSubjectBytesMax));
    PstLosses losses;
    mail.size_bytes = ComposePstMail(item, directory_, &losses).size();
    mail.is_incomplete = losses.erase(PstLoss::kDamagedPart) > 0;
    if (mail.is_incomplete) AddFault(fmt::format("{}: {}", mail.place, DescribePstLoss(PstLoss::kDamagedPart)));
    for (const PstLoss loss : losses) counts[loss] += 1;
  }
  for (const auto& [loss, count] : counts)
    AddNote(fmt::format("{}: in {} {}", folder.name, base::Counted(count, "mail"), DescribePstLoss(loss)));
  // Clients take the highest UIDs for the newest mail.
  std::ranges::sort(mails, {}, [](const SourceMail& mail) { return std::pair(mail.date_us, mail.offset); });
  return mails;
}

Result<std::string> PstSource::Read(const SourceFolder& /*folder*/, const SourceMail& mail,
                                    std::uint64_t /*bytes_max*/) {
  std::uint64_t offset = mail.offset;
  ASSIGN_OR_RETURN(const PstItem item, ReadItem(&offset));
  if (item.objects.empty()) return Error(Errc::kNotFound, "the spool has no such mail");
  PstLosses losses;
  return ComposePstMail(item, directory_, &losses);
}

Result<PstItem> PstSource::ReadItem(std::uint64_t* offset) const {
  constexpr std::uint64_t kItemBytesMax = 1u << 30;
  ASSIGN_OR_RETURN(const std::string size, ReadPart(spool_.get(), *offset, sizeof(std::uint64_t)));
  if (size.empty()) return PstItem();
  const std::uint64_t size_bytes = base::Decoder(size).U64();
  const std::uint64_t begin = *offset + size.size();
  if (size_bytes > INT64_MAX - begin) return Error(Errc::kCorrupt, name_ + ": the spool is damaged");
  *offset = begin + size_bytes;
  if (size_bytes > kItemBytesMax) return PstItem{.objects = {{.is_damaged = true}}};
  ASSIGN_OR_RETURN(const std::string record, ReadPart(spool_.get(), begin, size_bytes));
  auto decoded = base::DecodeRecord<PstItem>(record);
  if (!decoded) return std::move(decoded).error().In(name_);
  return std::move(decoded->record);
}

}  // namespace transfer
