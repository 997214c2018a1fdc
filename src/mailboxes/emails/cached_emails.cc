#include "mailboxes/emails/cached_emails.h"

#include <algorithm>
#include <utility>

namespace mailboxes {
namespace {

// With the allocator's headers, and the places in the orders.
constexpr std::uint64_t kCachedEmailBytes = 200;
constexpr std::uint64_t kCachedCopyBytes = 120;
constexpr std::uint64_t kCachedStayBytes = 70;
constexpr std::uint64_t kCachedKeywordBytes = 100;

std::uint64_t MemoryOf(const CachedEmail& email) {
  std::uint64_t bytes = kCachedEmailBytes + email.stays.size() * kCachedStayBytes;
  for (const CachedEmail::Copy& copy : email.copies) bytes += kCachedCopyBytes + copy.keywords.size() * sizeof(void*);
  return bytes;
}

std::vector<std::uint64_t> EventNumbersOf(const CachedEmail& email) {
  std::vector<std::uint64_t> numbers;
  numbers.reserve(2 * email.stays.size() + 1);
  for (const store::Stay& stay : email.stays) {
    numbers.push_back(stay.entered);
    if (stay.changed != stay.entered) numbers.push_back(stay.changed);
  }
  if (email.buried != 0) numbers.push_back(email.buried);
  return numbers;
}

}  // namespace

void CachedEmails::Put(const store::Email& email) {
  auto cached = std::make_shared<CachedEmail>(CachedEmail{.id = email.id,
                                                          .thread = email.thread,
                                                          .size_bytes = email.size_bytes,
                                                          .buried = email.copies.empty() ? email.changed : 0,
                                                          .stays = email.stays});
  for (const store::EmailCopy& copy : email.copies) {
    if ((copy.flags.system & store::Flags::kDeleted) != 0) continue;
    cached->copies.push_back({copy.mailbox, copy.uid, copy.flags.system});
    for (const std::string& keyword : copy.flags.keywords) cached->copies.back().keywords.push_back(Intern(keyword));
  }
  // The orders point to the old Email until all of them are changed.
  std::shared_ptr<const CachedEmail> old;
  if (const auto* const found = by_id_.Find(email.id)) old = *found;
  const std::vector<PlacedEmail> heads = HeadsOf(email.thread);
  if (old) Remove(*old);
  Add(std::move(cached));
  ReplaceHeads(email.thread, heads);
}

void CachedEmails::DropTombstones(std::uint64_t after, std::uint64_t up_to) {
  std::vector<std::shared_ptr<const CachedEmail>> dropped;
  events_.VisitFrom(after + 1, [&](const EmailEvent& event) {
    if (event.number > up_to) return false;
    if (event.number == event.email->buried) dropped.push_back(*by_id_.Find(event.email->id));
    return true;
  });
  for (const std::shared_ptr<const CachedEmail>& email : dropped) Remove(*email);
}

const CachedEmail* CachedEmails::Find(const store::EmailId& id) const {
  const auto* const found = by_id_.Find(id);
  return found == nullptr ? nullptr : found->get();
}

std::vector<const CachedEmail*> CachedEmails::EmailsOf(store::ThreadId thread) const {
  std::vector<const CachedEmail*> emails;
  by_thread_.VisitFrom({thread, kBeforeAllEmails}, [&](const CachedEmail* email) {
    if (email->thread == thread) emails.push_back(email);
    return email->thread == thread;
  });
  return emails;
}

const CachedEmail* CachedEmails::Find(store::MailboxId mailbox, std::uint32_t uid) const {
  const Row* const row = by_uid_.Find({mailbox, uid});
  return row == nullptr ? nullptr : row->email;
}

bool CachedEmails::HasEmailsIn(store::MailboxId mailbox) const {
  return by_uid_.CountBelow({mailbox, 0}) != by_uid_.CountBelow({mailbox.Next(), 0});
}

const std::string* CachedEmails::Intern(const std::string& keyword) {
  if (const auto* const known = keywords_.Find(keyword)) return known->get();
  const auto added = std::make_shared<const std::string>(keyword);
  keywords_.Put(added);
  size_bytes_ += kCachedKeywordBytes + keyword.size();
  return added.get();
}

std::vector<PlacedEmail> CachedEmails::HeadsOf(store::ThreadId thread) const {
  const std::vector<const CachedEmail*> emails = EmailsOf(thread);
  std::vector<PlacedEmail> heads;
  for (auto email = emails.rbegin(); email != emails.rend(); ++email) {
    for (const CachedEmail::Copy& copy : (*email)->copies) {
      if (std::ranges::count(heads, copy.mailbox, &PlacedEmail::mailbox) == 0) heads.push_back({copy.mailbox, *email});
    }
  }
  return heads;
}

void CachedEmails::Add(const std::shared_ptr<const CachedEmail>& email) {
  by_id_.Put(email);
  by_thread_.Put(email.get());
  for (const CachedEmail::Copy& copy : email->copies) {
    by_mailbox_.Put({copy.mailbox, email.get()});
    by_uid_.Put({copy.mailbox, copy.uid, email.get()});
  }
  for (const std::uint64_t number : EventNumbersOf(*email)) events_.Put({number, email.get()});
  size_bytes_ += MemoryOf(*email);
}

// The caller keeps the Email alive.
void CachedEmails::Remove(const CachedEmail& email) {
  by_id_.Erase(email.id);
  by_thread_.Erase({email.thread, email.id});
  for (const CachedEmail::Copy& copy : email.copies) {
    by_mailbox_.Erase({copy.mailbox, email.id});
    by_uid_.Erase({copy.mailbox, copy.uid});
  }
  for (const std::uint64_t number : EventNumbersOf(email)) events_.Erase(number);
  size_bytes_ -= MemoryOf(email);
}

void CachedEmails::ReplaceHeads(store::ThreadId thread, const std::vector<PlacedEmail>& before) {
  const std::vector<PlacedEmail> after = HeadsOf(thread);
  for (const PlacedEmail& head : before) {
    if (std::ranges::count(after, head) == 0) thread_heads_.Erase({head.mailbox, head.email->id});
  }
  for (const PlacedEmail& head : after) {
    if (std::ranges::count(before, head) == 0) thread_heads_.Put(head);
  }
}

}  // namespace mailboxes
