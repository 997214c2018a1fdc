#include "campaign/copy_search.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "accounts/site.h"
#include "async/turn.h"
#include "mail/header/trace.h"
#include "store/hidden_folders.h"

namespace campaign {
namespace {

using async::Task;
using base::Result;

// A mail client that moves a message by uploading it may give it the date of its header.
constexpr std::chrono::hours kCopyOlderMax{24};
// What a Sieve script may add to the header, and delete from it.
constexpr std::uint64_t kEditedBytesMax = 64u << 10;
// Delivery puts fields before the accepted bytes, and such a client may drop some.
constexpr std::uint64_t kCopyLargerBytesMax = (32u << 10) + kEditedBytesMax;
constexpr std::uint64_t kCopySmallerBytesMax = (4u << 10) + kEditedBytesMax;
constexpr std::uint32_t kStatesListedAtOnce = 1000;
constexpr std::size_t kHeadersReadAtOnce = 64;

// In a team's folder each reader has a mark of their own.
std::uint8_t SystemFlagsOfCopy(const store::Flags& flags) {
  return std::ranges::any_of(flags.keywords, store::IsSeenMark) ? flags.system | store::Flags::kSeen : flags.system;
}

}  // namespace

// The copy in a team's Sent folder has our Received field too, but was never delivered.
std::string MailIdOfCopy(std::string_view header) {
  return header.starts_with("Return-Path:") ? mail::MailIdOf(header) : std::string();
}

void SoughtMails::Add(std::string mail_id, base::WallTime accepted, std::uint64_t size_bytes) {
  ids_.insert(std::move(mail_id));
  sizes_.insert(size_bytes);
  earliest_ = std::min(earliest_, accepted - kCopyOlderMax);
}

bool SoughtMails::MayHave(base::WallTime internal_date, std::uint64_t size_bytes) const {
  const auto nearest = sizes_.lower_bound(size_bytes - std::min(size_bytes, kCopyLargerBytesMax));
  return internal_date >= earliest_ && nearest != sizes_.end() && *nearest <= size_bytes + kCopySmallerBytesMax;
}

std::string SoughtMails::IdOf(std::string_view header) const {
  std::string id = MailIdOfCopy(header);
  return ids_.contains(id) ? id : std::string();
}

Task<Result<std::vector<Copy>>> CopySearch::InAllFolders() {
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> folders, co_await mail_->ListMailboxes(account_));
  co_return co_await InFolders(std::move(folders));
}

Task<Result<std::vector<Copy>>> CopySearch::InFolders(std::vector<store::Mailbox> folders) {
  std::vector<Copy> copies;
  for (const store::Mailbox& folder : folders) {
    if (!folder.exists || folder.messages == 0 || next_uids_[folder.id] >= folder.uid_next) continue;
    // The messages of a folder that has just been deleted are among the deleted mail.
    const Result<> searched = co_await SearchFolder(&folder, &copies);
    if (!accounts::IsNotFound(searched)) CO_RETURN_IF_ERROR(searched);
  }
  co_return copies;
}

Task<Result<>> CopySearch::SearchFolder(const store::Mailbox* folder, std::vector<Copy>* copies) {
  std::uint32_t& next = next_uids_[folder->id];
  for (async::Turn turn;;) {
    ASSIGN_OR_CO_RETURN(std::vector<store::MessageState> messages,
                        co_await mail_->ListStates(folder->id, std::max(next, 1u), UINT32_MAX, kStatesListedAtOnce));
    if (messages.empty()) break;
    next = messages.back().uid + 1;
    std::erase_if(messages, [this](const store::MessageState& message) {
      return !sought_->MayHave(message.internal_date, message.size_bytes);
    });
    for (auto first = messages.begin(); first != messages.end();) {
      const auto last = std::ranges::next(first, kHeadersReadAtOnce, messages.end());
      CO_RETURN_IF_ERROR(co_await ReadHeaders(folder, {first, last}, copies));
      first = last;
    }
    if (turn.IsOver()) co_await turn.Pass();
  }
  next = std::max(next, folder->uid_next);
  co_return Result<>();
}

Task<Result<>> CopySearch::ReadHeaders(const store::Mailbox* folder, std::vector<store::MessageState> messages,
                                       std::vector<Copy>* copies) {
  std::vector<std::uint32_t> uids(messages.size());
  std::ranges::transform(messages, uids.begin(), &store::MessageState::uid);
  ASSIGN_OR_CO_RETURN(auto headers, co_await mail_->ReadMany(folder->id, uids, store::MailPart::kHeader));
  for (std::size_t i = 0; i < uids.size(); ++i) {
    Result<std::string> header = std::move(headers.at(i)).value_or("");
    if (header->empty()) header = co_await mail_->ReadMessage(folder->id, uids[i], 0, kCopyLargerBytesMax);
    // Nobody can read a damaged message, and it must not keep the others from being found.
    if (accounts::IsNotFound(header) || (!header && header.error().code() == base::Errc::kCorrupt)) continue;
    CO_RETURN_IF_ERROR(header);
    std::string id = sought_->IdOf(*header);
    if (!id.empty())
      copies->push_back({std::move(id), folder->id, folder->name, uids[i], SystemFlagsOfCopy(messages[i].flags)});
  }
  co_return Result<>();
}

Task<Result<std::vector<Copy>>> CopySearch::InDeletedMail(ReadDeleted read) {
  std::vector<Copy> copies;
  for (store::DeletedQuery query{.since = sought_->earliest()}; query.below != 0;) {
    ASSIGN_OR_CO_RETURN(const store::DeletedPage page, co_await mail_->ListDeleted(account_, query));
    if (page.is_incomplete) co_return base::Error(base::Errc::kBusy, "a large folder is being deleted; try again");
    query.below = page.next;
    for (const store::DeletedItem& item : page.items) {
      const bool may_be_copy = IsMessage(item.kind) && sought_->MayHave(item.internal_date, item.size_bytes) &&
                               !store::IsHiddenFolder(item.mailbox_name);
      if (!may_be_copy || !deleted_read_.insert(item.number).second) continue;
      const Result<std::string> start = co_await read(account_, item.number);
      if (accounts::IsNotFound(start) || (!start && start.error().code() == base::Errc::kCorrupt)) continue;
      CO_RETURN_IF_ERROR(start);
      std::string id = sought_->IdOf(*start);
      if (!id.empty())
        copies.push_back({std::move(id), item.mailbox, item.mailbox_name, item.number, SystemFlagsOfCopy(item.flags)});
    }
  }
  co_return copies;
}

}  // namespace campaign
