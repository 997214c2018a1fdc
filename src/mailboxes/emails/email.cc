#include "mailboxes/emails/email.h"

#include <algorithm>

#include "mailboxes/emails/viewer.h"
#include "store/flags.h"

namespace mailboxes {
namespace {

// The order of store::Flags::keywords.
void SortKeywords(std::vector<std::string>* keywords) {
  std::ranges::sort(*keywords, store::KeywordLess);
  keywords->erase(std::ranges::unique(*keywords, store::KeywordEquals).begin(), keywords->end());
}

void AddKeywordsOf(const CachedEmail::Copy& copy, std::vector<std::string>* keywords) {
  for (const std::string* const keyword : copy.keywords) {
    if (!store::IsSeenMark(*keyword)) keywords->push_back(*keyword);
  }
}

}  // namespace

const store::EmailId& Email::id() const {
  return email_->id;
}

store::ThreadId Email::thread() const {
  return email_->thread;
}

base::WallTime Email::received_at() const {
  return email_->id.received;
}

std::uint64_t Email::size_bytes() const {
  return email_->size_bytes;
}

bool Email::IsIn(store::MailboxId mailbox) const {
  return std::ranges::count(email_->copies, mailbox, &CachedEmail::Copy::mailbox) > 0 && viewer_->Reads(mailbox);
}

bool Email::HasFlag(std::uint8_t system_flag) const {
  return (viewer_->SystemFlagsOf(*email_) & system_flag) != 0;
}

bool Email::HasKeyword(std::string_view keyword) const {
  const auto is_it = [keyword](const std::string* stored) {
    return store::KeywordEquals(*stored, keyword) && !store::IsSeenMark(*stored);
  };
  return std::ranges::any_of(email_->copies, [&](const CachedEmail::Copy& copy) {
    return std::ranges::any_of(copy.keywords, is_it) && viewer_->Reads(copy.mailbox);
  });
}

store::Flags Email::flags() const {
  store::Flags flags{.system = viewer_->SystemFlagsOf(*email_), .keywords = {}};
  for (const CachedEmail::Copy& copy : email_->copies) {
    if (viewer_->Reads(copy.mailbox)) AddKeywordsOf(copy, &flags.keywords);
  }
  SortKeywords(&flags.keywords);
  return flags;
}

std::vector<store::MailboxId> Email::mailboxes() const {
  std::vector<store::MailboxId> ids;
  for (const CachedEmail::Copy& copy : email_->copies) {
    if (viewer_->Reads(copy.mailbox) && (ids.empty() || ids.back() != copy.mailbox)) ids.push_back(copy.mailbox);
  }
  return ids;
}

std::vector<EmailCopy> Email::copies() const {
  std::vector<EmailCopy> copies;
  for (const CachedEmail::Copy& copy : email_->copies) {
    if (!viewer_->Reads(copy.mailbox)) continue;
    copies.push_back({copy.mailbox, copy.uid, {.system = viewer_->SystemFlagsOf(copy), .keywords = {}}});
    AddKeywordsOf(copy, &copies.back().flags.keywords);
  }
  return copies;
}

}  // namespace mailboxes
