#include "console/folder_search.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "console/mail_preview.h"
#include "mail/header/header.h"
#include "mail/header/trace.h"
#include "mail/header/verdict_fields.h"
#include "mailboxes/read/message_reader.h"
#include "mailboxes/search/folder_search.h"

namespace console {
namespace {

using async::Task;
using base::Result;

constexpr std::uint32_t kHeadersReadMax = 50'000;

imap::SearchKey QueryFor(const std::string& text, filter::FolderRole role) {
  imap::SearchKey query;
  if (text.empty()) return query;
  query.kind = imap::SearchKey::Kind::kOr;
  for (const std::string field : {"From", "Subject", "To"}) {
    if (field == "To" && role != filter::FolderRole::kOutgoing) continue;
    query.children.push_back(
        {.kind = imap::SearchKey::Kind::kHeader, .field = field, .text = text, .text_index = query.children.size()});
  }
  return query;
}

// One search through all folders. Borrows `user`.
class AccountSearch {
 public:
  AccountSearch(mailboxes::Mailboxes* user, std::string text, std::size_t limit)
      : user_(user), text_(std::move(text)), limit_(limit) {}

  // `share` is the most headers that this folder may take.
  Task<Result<>> Search(StoredMail of_folder, std::uint32_t share) {
    ASSIGN_OR_CO_RETURN(const auto found, co_await user_->Find(of_folder.folder, store::MailboxDetail::kUids));
    // A personal folder with a reserved name, which a shared one hides.
    if (!found.folder.is_owner()) co_return Result<>();
    const mailboxes::Snapshot snapshot{&found.folder, &found.listing.uids, &turn_};
    const imap::SearchKey query = QueryFor(text_, of_folder.role);
    const auto examined_max = text_.empty() ? static_cast<std::uint32_t>(limit_) : share;
    ASSIGN_OR_CO_RETURN(
        const auto result,
        co_await mailboxes::Search(snapshot, &query, {.examined_max = examined_max, .normalize_field = SingleSpaced}));
    if (!text_.empty()) headers_read_ += result.examined;
    std::vector<std::uint32_t> uids;
    for (const std::uint32_t number : std::span(result.numbers).last(std::min(limit_, result.numbers.size())))
      uids.push_back(snapshot.uid(number));
    ASSIGN_OR_CO_RETURN(const auto states, co_await found.folder.FindStates(std::move(uids)));
    for (const store::MessageState& state : states) {
      of_folder.state = state;
      newest_.emplace_back(of_folder, found.folder);
    }
    std::ranges::sort(newest_, std::ranges::greater(),
                      [](const auto& one) { return std::pair(one.first.state.internal_date, one.first.state.uid); });
    has_more_ = has_more_ || result.is_cut_short || result.numbers.size() > limit_ || newest_.size() > limit_;
    while (newest_.size() > limit_) newest_.pop_back();
    co_return Result<>();
  }

  Task<Result<StoredMails>> Finish() {
    StoredMails found{.has_more = has_more_};
    for (auto& [one, folder] : newest_) {
      mailboxes::MessageReader reader(&folder, &turn_, one.state.uid, one.state.size_bytes);
      const Result<std::string_view> header = co_await reader.Header();
      if (!header && (header.error().code() == base::Errc::kNotFound || header.error().code() == base::Errc::kCorrupt))
        continue;
      CO_RETURN_IF_ERROR(header);
      one.from = ReadableField(*header, "From");
      one.subject = ReadableField(*header, "Subject");
      if (one.role == filter::FolderRole::kOutgoing) one.to = ReadableField(*header, "To");
      one.mail_id = mail::MailIdOf(*header);
      one.verdict = mail::ReadVerdict(mail::FindVerdict(*header));
      found.mails.push_back(std::move(one));
    }
    co_return found;
  }

  std::uint32_t headers_read() const { return headers_read_; }

 private:
  mailboxes::Mailboxes* user_;
  const std::string text_;
  const std::size_t limit_;
  async::Turn turn_;
  std::uint32_t headers_read_ = 0;
  std::vector<std::pair<StoredMail, mailboxes::Folder>> newest_;
  bool has_more_ = false;
};

}  // namespace

Task<Result<StoredMails>> SearchFolders(mailboxes::Mailboxes* user, std::string text, std::size_t limit,
                                        std::function<bool(filter::FolderRole)> is_wanted) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> all, co_await user->ListOwn());
  std::vector<store::Mailbox> folders = all;
  std::erase_if(folders, [&](const store::Mailbox& folder) {
    return folder.messages == 0 || (is_wanted && !is_wanted(filter::RoleOf(folder, all)));
  });
  // Small folders come first, so the large ones share what those have not needed.
  std::ranges::sort(folders, {}, &store::Mailbox::messages);
  AccountSearch search(user, std::move(text), limit);
  for (std::size_t i = 0; i < folders.size(); ++i) {
    const store::Mailbox& folder = folders[i];
    const auto share = static_cast<std::uint32_t>((kHeadersReadMax - search.headers_read()) / (folders.size() - i));
    const Result<> searched = co_await search.Search(
        {.folder = folder.name, .role = filter::RoleOf(folder, all), .mailbox = folder.id}, share);
    if (!searched && searched.error().code() != base::Errc::kNotFound) co_return base::Error(searched.error());
  }
  co_return co_await search.Finish();
}

}  // namespace console
