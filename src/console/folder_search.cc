#include "console/folder_search.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "console/mail_headers.h"
#include "console/mail_preview.h"
#include "mail/header.h"
#include "mail/text.h"
#include "mail/verdict_fields.h"

namespace console {
namespace {

using async::Task;
using base::Result;

constexpr std::size_t kHeadersReadMax = 50'000;
constexpr std::size_t kHeadersAtOnce = 256;

std::string MailIdOf(std::string_view header) {
  constexpr std::string_view kKeyword = " id ";
  const std::string received = mail::Unfold(mail::FindHeader(header, "Received").value_or(""));
  const std::size_t keyword = received.rfind(kKeyword);
  if (keyword == std::string::npos) return {};
  const std::size_t begin = keyword + kKeyword.size();
  return received.substr(begin, received.find_first_of(" ;", begin) - begin);
}

std::string LongestWordOf(std::string_view text) {
  auto words = std::views::split(text, ' ');
  const auto longest = *std::ranges::max_element(words, {}, std::ranges::size);
  return {longest.begin(), longest.end()};
}

// One search. Borrows the site.
class FolderSearch {
 public:
  FolderSearch(const accounts::Site* site, std::string text, std::size_t limit)
      : site_(site), text_(std::move(text)), limit_(limit) {}

  // `share` is the most headers that this folder may take.
  Task<Result<>> Search(StoredMail folder, std::size_t share) {
    ASSIGN_OR_CO_RETURN(std::vector<std::uint32_t> uids, co_await CandidatesOf(folder.mailbox));
    const std::size_t before = found_.mails.size();
    while (!uids.empty() && share > 0 && found_.mails.size() - before < limit_) {
      const std::size_t count = std::min({uids.size(), share, text_.empty() ? limit_ : kHeadersAtOnce});
      std::vector<std::uint32_t> newest(uids.end() - static_cast<std::ptrdiff_t>(count), uids.end());
      uids.resize(uids.size() - count);
      share -= count;
      headers_read_ += count;
      CO_RETURN_IF_ERROR(co_await SearchAmong(&folder, std::move(newest)));
    }
    std::ranges::sort(found_.mails, std::ranges::greater(),
                      [](const StoredMail& one) { return std::pair(one.state.internal_date, one.state.uid); });
    found_.has_more = found_.has_more || !uids.empty() || found_.mails.size() > limit_;
    found_.mails.resize(std::min(found_.mails.size(), limit_));
    co_return Result<>();
  }

  // Only now are whole headers read.
  Task<Result<StoredMails>> Finish() {
    for (StoredMail& one : found_.mails) {
      ASSIGN_OR_CO_RETURN(const auto headers,
                          co_await ReadHeaders(site_->mail, one.mailbox, {one.state.uid}, store::MailPart::kHeader));
      const std::string& header = headers.front();
      one.mail_id = MailIdOf(header);
      one.verdict = mail::ReadVerdict(mail::FindVerdict(header));
    }
    co_return std::move(found_);
  }

  std::size_t headers_read() const { return headers_read_; }

 private:
  Task<Result<std::vector<std::uint32_t>>> CandidatesOf(store::MailboxId mailbox) const {
    ASSIGN_OR_CO_RETURN(std::vector<std::uint32_t> uids, co_await site_->mail->ListUids(mailbox));
    if (text_.empty()) co_return uids;
    // The index has a header's white space as it was sent.
    const std::string word = LongestWordOf(text_);
    const store::Candidates indexed =
        (co_await site_->mail->FindCandidates(mailbox, {{.text = word, .in_header = true}}))
            .value_or(store::Candidates());
    const std::optional<std::vector<std::uint32_t>> possible =
        indexed.uids.empty() ? std::nullopt : indexed.uids.front();
    if (possible)
      std::erase_if(uids, [&](std::uint32_t uid) {
        return uid < indexed.indexed_below && !std::ranges::binary_search(*possible, uid);
      });
    co_return uids;
  }

  Task<Result<>> SearchAmong(const StoredMail* folder, std::vector<std::uint32_t> uids) {
    ASSIGN_OR_CO_RETURN(const auto headers,
                        co_await ReadHeaders(site_->mail, folder->mailbox, uids, store::MailPart::kListFields));
    ASSIGN_OR_CO_RETURN(std::vector<StoredMail> matches,
                        co_await site_->worker->Run([&] { return MatchesAmong(*folder, uids, headers); }));
    for (StoredMail& match : matches) {
      ASSIGN_OR_CO_RETURN(const auto states,
                          co_await site_->mail->ListStates(match.mailbox, match.state.uid, match.state.uid, 1));
      if (states.empty()) continue;
      match.state = states.front();
      found_.mails.push_back(std::move(match));
    }
    co_return Result<>();
  }

  // The highest UIDs first, and one more than the limit, which shows that there are more.
  std::vector<StoredMail> MatchesAmong(const StoredMail& folder, const std::vector<std::uint32_t>& uids,
                                       const std::vector<std::string>& headers) const {
    const mail::TextSearch sought(text_);
    std::vector<StoredMail> matches;
    for (std::size_t i = uids.size(); i > 0 && matches.size() <= limit_; --i) {
      const std::string& header = headers.at(i - 1);
      if (header.empty()) continue;
      StoredMail one = folder;
      one.state.uid = uids[i - 1];
      one.from = ReadableField(header, "From");
      one.subject = ReadableField(header, "Subject");
      if (folder.role == filter::FolderRole::kOutgoing) one.to = ReadableField(header, "To");
      if (sought.Matches(one.from) || sought.Matches(one.subject) || sought.Matches(one.to))
        matches.push_back(std::move(one));
    }
    return matches;
  }

  const accounts::Site* site_;
  const std::string text_;
  const std::size_t limit_;
  std::size_t headers_read_ = 0;
  StoredMails found_;
};

}  // namespace

Task<Result<StoredMails>> SearchFolders(const accounts::Site* site, store::AccountId account, std::string text,
                                        std::size_t limit) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> all, co_await site->mail->ListMailboxes(account));
  std::vector<store::Mailbox> folders = all;
  std::erase_if(folders, [](const store::Mailbox& folder) { return folder.messages == 0; });
  // Small folders come first, so the large ones share what those have not needed.
  std::ranges::sort(folders, {}, &store::Mailbox::messages);
  FolderSearch search(site, std::move(text), limit);
  for (std::size_t i = 0; i < folders.size(); ++i) {
    const store::Mailbox& folder = folders[i];
    const Result<> searched =
        co_await search.Search({.folder = folder.name, .role = filter::RoleOf(folder, all), .mailbox = folder.id},
                               (kHeadersReadMax - search.headers_read()) / (folders.size() - i));
    if (!accounts::IsNotFound(searched)) CO_RETURN_IF_ERROR(searched);
  }
  co_return co_await search.Finish();
}

}  // namespace console
