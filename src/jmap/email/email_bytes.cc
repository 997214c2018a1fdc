#include "jmap/email/email_bytes.h"

#include <algorithm>
#include <functional>

namespace jmap {

EmailBytes::EmailBytes(const mailboxes::AccountView* view, const mailboxes::Email& email)
    : view_(view), id_(email.id()), size_bytes_(email.size_bytes()) {
  Choose(*view, email);
}

mailboxes::MessageReader EmailBytes::NewReader(async::Turn* turn) {
  return {
      {.read = std::bind_front(&EmailBytes::Read, this), .is_remote = folder_->IsReadRemotely()}, turn, size_bytes_};
}

async::Task<base::Result<std::string>> EmailBytes::Read(std::uint64_t offset, std::uint64_t size) {
  constexpr int kAttemptsMax = 8;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    auto bytes = co_await folder_->ReadMessage(uid_, offset, size);
    const bool has_left = !bytes.has_value() && (bytes.error().code() == base::Errc::kNotFound ||
                                                 bytes.error().code() == base::Errc::kDenied);
    if (!has_left) co_return bytes;
    // A copy, because the request goes on to answer from the state that it began with.
    mailboxes::AccountView now = *view_;
    CO_RETURN_IF_ERROR(co_await now.Refresh());
    const std::optional<mailboxes::Email> email = now.Find(id_);
    if (!email.has_value()) co_return base::Error(base::Errc::kNotFound, "the Email is gone");
    Choose(now, *email);
  }
  co_return base::Error(base::Errc::kBusy, "the Email is moved faster than it can be read");
}

void EmailBytes::Choose(const mailboxes::AccountView& view, const mailboxes::Email& email) {
  const mailboxes::EmailCopy copy = email.copies().front();
  folder_.emplace(view.OpenFolder(*view.FindFolder(copy.mailbox)));
  uid_ = copy.uid;
}

std::uint64_t MemoryOfBatch(std::span<const mailboxes::Email> emails) {
  constexpr std::uint64_t kBatchBytesMax = 2u << 20;
  std::uint64_t bytes = 0;
  for (const mailboxes::Email& email : emails) bytes += email.size_bytes();
  return std::min(bytes, kBatchBytesMax);
}

std::uint64_t MemoryOfReadingEach(std::span<const mailboxes::Email> emails) {
  return 2 * MemoryOfBatch(emails);
}

}  // namespace jmap
