#include "accounts/import_batch.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "async/side_by_side.h"
#include "gateway/sharing.h"
#include "mail/shared_names.h"

namespace accounts {

async::Task<base::Result<std::string>> NameForImport(gateway::Client* mail, store::AccountId account,
                                                     std::string name) {
  if (!mail::LooksShared(name)) co_return name;
  const base::Result<store::Mailbox> old = co_await mail->FindMailbox(account, name);
  if (!old && !IsNotFound(old)) co_return base::Error(old.error());
  co_return old && old->exists ? name : mail::PersonalFolderName(name);
}

async::Task<base::Result<store::Mailbox>> EnsureMailbox(gateway::Client* mail, store::AccountId account,
                                                        std::string name, bool subscribes) {
  ASSIGN_OR_CO_RETURN(name, co_await NameForImport(mail, account, name));
  base::Result<store::Mailbox> mailbox = co_await mail->FindMailbox(account, name);
  if (!IsNotFound(mailbox)) co_return mailbox;
  base::Result<> made = co_await mail->CreateMailbox(account, name);
  if (!made && made.error().code() != base::Errc::kExists)
    co_return std::move(made).error().In("create the folder " + name);
  if (subscribes) CO_RETURN_IF_ERROR(co_await mail->Subscribe(account, name, true));
  co_return co_await mail->FindMailbox(account, std::move(name));
}

async::Task<base::Result<>> ImportBatch::Add(store::ImportedMessage message, replog::Body body,
                                             std::uint64_t size_bytes) {
  constexpr std::size_t kWaitingMailsMax = 32;
  constexpr std::uint64_t kWaitingBytesMax = 4u << 20;
  waiting_.emplace_back(std::move(message), std::move(body));
  waiting_bytes_ += size_bytes;
  if (waiting_.size() < kWaitingMailsMax && waiting_bytes_ < kWaitingBytesMax) co_return base::Result<>();
  co_return co_await Flush();
}

async::Task<base::Result<>> ImportBatch::Flush() {
  std::vector<async::Task<void>> imports;
  for (auto& [message, body] : std::exchange(waiting_, {}))
    imports.push_back(Store(std::move(message), std::move(body)));
  waiting_bytes_ = 0;
  co_await async::SideBySide(std::move(imports));
  co_return result_;
}

async::Task<void> ImportBatch::Store(store::ImportedMessage message, replog::Body body) {
  base::Result<store::Imported> imported = co_await mail_->Import(mailbox_, std::move(message), std::move(body));
  if (imported && !imported->was_there) stored_ += 1;
  if (!imported) result_ = std::move(imported).error();
}

}  // namespace accounts
