#include "store/mail_store.h"

#include <algorithm>
#include <utility>

#include "store/account_admin.h"
#include "store/blobs/blobs.h"
#include "store/deleted/deleted_mail.h"
#include "store/emails/email_index.h"
#include "store/engine/engine.h"
#include "store/flags.h"
#include "store/hidden_folders.h"
#include "store/index/query_rows.h"
#include "store/log/results.h"
#include "store/names.h"
#include "store/sharing/reserved_names.h"
#include "store/sharing/shared_mail.h"
#include "store/special_use.h"

namespace store {

base::Result<std::unique_ptr<MailStore>> MailStore::Open(async::Executor executor, replog::Log* log,
                                                         const base::Clock* clock, MailStoreOptions options) {
  ASSIGN_OR_RETURN(auto index, Index::Open(options.index_folder, options.index_memory_bytes));
  auto engine = std::make_unique<Engine>(executor, log, clock, std::move(options), std::move(index));
  RETURN_IF_ERROR(engine->LoadHeld());
  return std::unique_ptr<MailStore>(new MailStore(std::move(engine)));
}

MailStore::MailStore(std::unique_ptr<Engine> engine)
    : engine_(std::move(engine)),
      deleted_(std::make_unique<DeletedMail>(engine_.get())),
      shared_(std::make_unique<SharedMail>(this, engine_.get())),
      admin_(std::make_unique<AccountAdmin>(engine_.get())),
      blobs_(std::make_unique<Blobs>(engine_.get())),
      emails_(std::make_unique<EmailIndex>(engine_->executor(), this, engine_.get())) {}
MailStore::~MailStore() = default;

void MailStore::BeginStop() {
  engine_->queue().StopWaiting();
}

async::Task<void> MailStore::Stop() {
  engine_->queue().StopWaiting();
  return engine_->background().Stop();
}

std::optional<base::Error> MailStore::index_failure() const {
  return engine_->queue().failure();
}

void MailStore::HoldWorkers(bool hold) {
  engine_->HoldWorkers(hold);
}

mffs::Stream MailStore::StreamOfDelivery(std::span<const std::string> addresses) const {
  std::vector<AccountId> accounts;
  for (const std::string& address : addresses) {
    const auto account = engine_->accounts().Find(address);
    if (!account.has_value()) return mffs::Stream::kMailbox;
    accounts.push_back(*account);
  }
  return engine_->StreamOfInboxes(accounts);
}

mffs::Stream MailStore::StreamOf(MailboxId mailbox) const {
  return engine_->StreamOf(mailbox);
}

replog::BodyWriter MailStore::NewBody(mffs::Need need, mffs::Stream stream) {
  return replog::BodyWriter(&engine_->log(), stream, need);
}

replog::PartitionId MailStore::PartitionOf(std::string_view canonical_address) const {
  return engine_->PartitionOfAddress(canonical_address);
}

const SiteTable& MailStore::site_table() const {
  return engine_->site_table();
}

// ---- Accounts ----

async::Task<base::Result<Account>> MailStore::CreateAccount(std::string address, Credentials credentials) {
  if (address.empty()) co_return base::Error(base::Errc::kInvalid, "the address is empty");
  const replog::PartitionId partition = PartitionOf(address);
  const bool has_scram_keys = !credentials.scram_keys.empty();
  ASSIGN_OR_CO_RETURN(const std::string applied,
                      co_await ProposeCredentials(address, CredentialsChange::kCreateAccount, std::move(credentials)));
  ASSIGN_OR_CO_RETURN(const std::uint32_t number, DecodeAccountResult(applied));
  const AccountId id(std::uint64_t{partition.value()} << 32 | number);
  // The account is there in any case; what could not be made is made at its first login.
  const auto made = co_await MakeSpecialMailboxes(id);
  co_return Account{.id = id,
                    .address = std::move(address),
                    .has_special_mailboxes = made.has_value() && engine_->options().special_mailboxes,
                    .has_scram_keys = has_scram_keys};
}

async::Task<base::Result<>> MailStore::SetCredentials(std::string address, Credentials credentials) {
  CO_RETURN_IF_ERROR(
      co_await ProposeCredentials(std::move(address), CredentialsChange::kReplace, std::move(credentials)));
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::AddScramKeys(std::string address, Credentials credentials) {
  CO_RETURN_IF_ERROR(
      co_await ProposeCredentials(std::move(address), CredentialsChange::kAddKeys, std::move(credentials)));
  co_return base::Result<>();
}

async::Task<base::Result<std::string>> MailStore::ProposeCredentials(std::string address, CredentialsChange change,
                                                                     Credentials credentials) {
  if (credentials.scram_keys.size() > kScramKeysBytesMax) {
    co_return base::Error(base::Errc::kInvalid, "the keys for SCRAM are too long");
  }
  CredentialsEntry entry{.change = change,
                         .address = address,
                         .password_hash = credentials.password_hash,
                         .scram_keys = credentials.scram_keys};
  // The address may have been an account of another volume.
  if (change == CredentialsChange::kCreateAccount) entry.uid_validity = engine_->IdsOfNow().uid_validity;
  co_return co_await engine_->Propose(PartitionOf(address), EntryType::kCredentials, entry);
}

async::Task<base::Result<>> MailStore::RemoveAccount(std::string address) {
  CO_RETURN_IF_ERROR(co_await engine_->Propose(PartitionOf(address), EntryType::kRemoveAccount,
                                               RemoveAccountEntry{.address = address}));
  co_return base::Result<>();
}

async::Task<base::Result<Account>> MailStore::FindAccount(std::string address) {
  const replog::PartitionId partition = PartitionOf(address);
  ASSIGN_OR_CO_RETURN(const FoundAccount found, co_await engine_->FindAccount(std::move(address)));
  co_return AccountOf(partition, found);
}

std::optional<AccountId> MailStore::FindCachedAccount(std::string_view address) const {
  const auto account = engine_->accounts().Find(address);
  return account.has_value() && engine_->ledger().Knows(*account) ? account : std::nullopt;
}

std::optional<Recipient> MailStore::FindCachedRecipient(std::string_view address) const {
  const std::optional<AccountId> account = engine_->accounts().Find(address);
  return account.has_value() ? engine_->ledger().Describe(*account) : std::nullopt;
}

async::Task<base::Result<Recipient>> MailStore::FindRecipient(std::string address) {
  if (const std::optional<Recipient> known = FindCachedRecipient(address); known && !engine_->queue().failure()) {
    co_return *known;
  }
  ASSIGN_OR_CO_RETURN(const Account account, co_await FindAccount(std::move(address)));
  co_return RecipientOf(account);
}

async::Task<base::Result<Credentials>> MailStore::FindCredentials(std::string address) {
  const replog::PartitionId partition = PartitionOf(address);
  ASSIGN_OR_CO_RETURN(FoundAccount found, co_await engine_->Read(partition, [partition, address](const ReadView& view) {
    return QueryAccount(view, partition, address);
  }));
  co_return Credentials{.password_hash = std::move(found.row.password_hash),
                        .scram_keys = std::move(found.row.scram_keys)};
}

std::uint64_t MailStore::AccountsWithoutScramKeys() const {
  return engine_->accounts_without_scram_keys();
}

async::Task<base::Result<std::vector<Account>>> MailStore::ListAccounts(std::string after, std::uint32_t limit) {
  return engine_->ScanAll(
      [after = std::move(after), limit](const ReadView& view) -> base::Result<std::vector<Account>> {
        ASSIGN_OR_RETURN(const std::vector<replog::PartitionId> all, QueryPartitions(view));
        return QueryAccounts(view, all, after, limit);
      });
}

async::Task<base::Result<std::vector<Account>>> MailStore::ListAccountsOf(std::vector<replog::PartitionId> partitions,
                                                                          std::string after, std::uint32_t limit) {
  return engine_->ScanAll([partitions = std::move(partitions), after = std::move(after), limit](const ReadView& view) {
    return QueryAccounts(view, partitions, after, limit);
  });
}

// ---- Mailboxes ----

async::Task<base::Result<std::vector<Mailbox>>> MailStore::ListMailboxes(AccountId account) {
  return engine_->Read(store::PartitionOf(account),
                       [account](const ReadView& view) { return QueryMailboxes(view, account); });
}

async::Task<base::Result<Mailbox>> MailStore::FindMailbox(AccountId account, std::string name) {
  ASSIGN_OR_CO_RETURN(std::string canonical, CanonicalMailboxName(name, engine_->options().mailbox_name_bytes_max));
  co_return co_await engine_->FindMailbox(account, std::move(canonical));
}

async::Task<base::Result<MailboxListing>> MailStore::FindMailboxWithUids(AccountId account, std::string name) {
  ASSIGN_OR_CO_RETURN(std::string canonical, CanonicalMailboxName(name, engine_->options().mailbox_name_bytes_max));
  if (IsWithdrawnFolder(canonical)) co_return base::Error(base::Errc::kNotFound, "there is no such mailbox");
  co_return co_await engine_->Open(account, std::move(canonical));
}

const KnownMailboxes& MailStore::known_mailboxes() const {
  return engine_->known_mailboxes();
}

std::uint64_t MailStore::mailbox_memory_bytes() const {
  return engine_->mailbox_memory_bytes();
}

async::Task<base::Result<Mailbox>> MailStore::MailboxState(MailboxId mailbox) {
  return engine_->Read(store::PartitionOf(mailbox),
                       [mailbox](const ReadView& view) { return QueryMailbox(view, mailbox); });
}

async::Task<base::Result<AccountId>> MailStore::FindOwner(MailboxId mailbox) {
  return engine_->Read(store::PartitionOf(mailbox), [mailbox](const ReadView& view) -> base::Result<AccountId> {
    ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, mailbox));
    return MakeId<AccountId>(store::PartitionOf(mailbox), row.account);
  });
}

async::Task<base::Result<>> MailStore::CreateMailbox(AccountId account, std::string name) {
  const MailStoreOptions& options = engine_->options();
  ASSIGN_OR_CO_RETURN(const std::string canonical, CanonicalMailboxName(name, options.mailbox_name_bytes_max));
  CO_RETURN_IF_ERROR(CheckIsNotReserved(canonical));
  co_return co_await ProposeMailbox(account, canonical,
                                    options.special_mailboxes ? UseOfNewName(canonical) : SpecialUse::kNone);
}

async::Task<base::Result<>> MailStore::CreateSpecialMailbox(AccountId account, std::string name, SpecialUse use) {
  const MailStoreOptions& options = engine_->options();
  ASSIGN_OR_CO_RETURN(const std::string canonical, CanonicalMailboxName(name, options.mailbox_name_bytes_max));
  if (use == SpecialUse::kNone && IsWithdrawnFolder(canonical))
    co_return co_await ProposeMailbox(account, canonical, use);
  CO_RETURN_IF_ERROR(CheckIsNotReserved(canonical));
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> mailboxes, co_await ListMailboxes(account));
  const auto holder = std::ranges::find(mailboxes, use, &Mailbox::use);
  if (holder != mailboxes.end() && holder->name != canonical) {
    co_return base::Error(base::Errc::kDenied, "the mailbox " + holder->name + " already has this special use");
  }
  co_return co_await ProposeMailbox(account, canonical, use);
}

async::Task<base::Result<>> MailStore::ProposeMailbox(AccountId account, std::string canonical_name, SpecialUse use) {
  ASSIGN_OR_CO_RETURN(const auto grants, co_await engine_->GrantsForName(account, canonical_name));
  const CreateMailboxEntry entry{.account = NumberOf(account),
                                 .name = canonical_name,
                                 .names_max = engine_->options().mailboxes_per_account_max,
                                 .use = use,
                                 .grants = grants};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(store::PartitionOf(account), EntryType::kCreateMailbox, entry));
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::DeleteMailbox(AccountId account, std::string name) {
  ASSIGN_OR_CO_RETURN(const std::string canonical,
                      CanonicalMailboxName(name, engine_->options().mailbox_name_bytes_max));
  const replog::PartitionId partition = store::PartitionOf(account);
  DeleteMailboxEntry entry{.account = NumberOf(account), .name = canonical, .keep = engine_->KeepOfNow(partition)};
  if (!entry.keep.has_value()) entry.keep = co_await engine_->KeepIfHeld(account);
  CO_RETURN_IF_ERROR(co_await engine_->Propose(partition, EntryType::kDeleteMailbox, entry));
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::RenameMailbox(AccountId account, std::string from, std::string to) {
  const MailStoreOptions& options = engine_->options();
  ASSIGN_OR_CO_RETURN(const std::string old_name, CanonicalMailboxName(from, options.mailbox_name_bytes_max));
  ASSIGN_OR_CO_RETURN(const std::string new_name, CanonicalMailboxName(to, options.mailbox_name_bytes_max));
  if (old_name == kInbox) {
    // RFC 3501 §6.3.5: the messages move, INBOX stays and is empty.
    CO_RETURN_IF_ERROR(co_await CreateMailbox(account, new_name));
    ASSIGN_OR_CO_RETURN(const Mailbox inbox, co_await FindMailbox(account, old_name));
    ASSIGN_OR_CO_RETURN(const Mailbox target, co_await FindMailbox(account, new_name));
    co_return co_await engine_->MoveAll(inbox.id, target.id);
  }
  CO_RETURN_IF_ERROR(co_await CheckRenameIsNotReserved(this, account, old_name, new_name));
  ASSIGN_OR_CO_RETURN(const auto grants, co_await engine_->GrantsForName(account, new_name));
  const RenameMailboxEntry entry{.account = NumberOf(account),
                                 .from = old_name,
                                 .to = new_name,
                                 .names_max = options.mailboxes_per_account_max + 1,  // The old name leaves.
                                 .name_bytes_max = options.mailbox_name_bytes_max,
                                 .grants = grants};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(store::PartitionOf(account), EntryType::kRenameMailbox, entry));
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::MakeSpecialMailboxes(AccountId account) {
  if (!engine_->options().special_mailboxes) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> mailboxes, co_await ListMailboxes(account));
  const std::vector<SpecialName> names = ChooseSpecialNames(mailboxes);
  SpecialMailboxesEntry entry{
      .account = NumberOf(account), .names_max = engine_->options().mailboxes_per_account_max, .items = {}};
  for (const auto& [use, name] : names) entry.items.push_back({use, name});
  CO_RETURN_IF_ERROR(co_await engine_->Propose(store::PartitionOf(account), EntryType::kSpecialMailboxes, entry));
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::Subscribe(AccountId account, std::string name, bool subscribed) {
  const MailStoreOptions& options = engine_->options();
  ASSIGN_OR_CO_RETURN(const std::string canonical, CanonicalMailboxName(name, options.mailbox_name_bytes_max));
  const SubscribeEntry entry{.account = NumberOf(account),
                             .name = canonical,
                             .subscribed = subscribed,
                             .names_max = options.mailboxes_per_account_max};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(store::PartitionOf(account), EntryType::kSubscribe, entry));
  co_return base::Result<>();
}

}  // namespace store
