#include "gateway/client.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "async/deadline.h"
#include "async/given.h"
#include "async/side_by_side.h"
#include "gateway/client_ask.h"
#include "gateway/mail_parts.h"
#include "gateway/router.h"
#include "gateway/sifting.h"
#include "mail/text/text_filter.h"
#include "store/cache/known_mailboxes.h"

namespace gateway {

using async::Task;
using base::Result;
using store::AccountId;
using store::KnownMailboxes;
using store::MailboxId;
using store::MailStore;
using Uids = std::vector<std::uint32_t>;

namespace {

constexpr std::size_t kSiftedByStoreMin = 64;

bool FitsInto(const store::Recipient& account, const store::Usage& usage, std::uint64_t bytes,
              const store::QuotaRule& rule) {
  return store::HasRoom(usage, {.bytes = bytes, .mails = 1}, store::LimitsOf(account.own_quota, rule.limits));
}

// More than the largest mail, and than other nodes are likely to bring within FarAccounts::kRecalledFor.
bool HasAmpleRoom(const store::Recipient& account, const store::QuotaRule& rule) {
  constexpr store::Usage kAmple{.bytes = 256u << 20, .mails = 10'000};
  return store::HasRoom(account.usage, kAmple, store::LimitsOf(account.own_quota, rule.limits));
}

}  // namespace

template <class Part, class T, class... Params, class... Args>
Task<T> Client::AskPart(Part* part, Task<T> (Part::*method)(Params...), Args... args) {
  if (!async::IsElsewhere(engine_.executor)) return (part->*method)(std::move(args)...);
  return async::RunOn(engine_.executor, [part, method, values = std::tuple<Args...>(std::move(args)...)]() mutable {
    return std::apply([part, method](auto&... value) { return (part->*method)(std::move(value)...); }, values);
  });
}

template <class Call, class T, class... Params, class Key, class... Args>
Task<Result<T>> Client::LookOrAsk(std::optional<T> (KnownMailboxes::*look)(Params...) const, Key key, Args... args) {
  if (async::IsElsewhere(engine_.executor) && MayRead(store::PartitionOf(key))) {
    auto known = (engine_.store->known_mailboxes().*look)(key, args...);
    if (known.has_value()) return async::Given<Result<T>>(*std::move(known));
  }
  return Ask<Call>(key, std::move(args)...);
}

template <class Call, class Key, class... Args>
Task<std::optional<typename Call::Answer::value_type>> Client::Guess(Key key, Args... args) {
  const replog::PartitionId partition = store::PartitionOf(key);
  if (fence_ == nullptr || IsHere(partition) || !HasReplica(partition) || fence_->HasAsked(partition)) {
    return async::Given(std::optional<typename Call::Answer::value_type>());
  }
  return AskPart(engine_.router, &Router::Guess<Call>, fence_, std::tuple(key, std::move(args)...));
}

template <class Call>
Task<typename Call::Answer> Client::AskByAddress(std::string address) {
  const std::optional<AccountId> renamed = MayBeInCluster() ? site_table().FindPlacement(address) : std::nullopt;
  return renamed ? AskOfRenamed<Call>(std::move(address), *renamed) : Ask<Call>(std::move(address));
}

// A leader whose site table is behind looks in the wrong partition. Its "no such account" must not bounce mail.
template <class Call>
Task<typename Call::Answer> Client::AskOfRenamed(std::string address, AccountId account) {
  typename Call::Answer answer = co_await Ask<Call>(address);
  if (answer || answer.error().code() != base::Errc::kNotFound) co_return answer;
  const Result<store::Account> by_id = co_await FindAccount(account);
  if (!by_id && by_id.error().code() != base::Errc::kNotFound) co_return base::Error(by_id.error());
  if (!by_id || by_id->address != address) co_return answer;
  co_return base::Error(base::Errc::kBusy, "the leader of this account has not heard of its new address yet");
}

bool Client::IsHere(replog::PartitionId partition) const {
  return engine_.router == nullptr || engine_.router->leaders().IsHere(partition);
}

bool Client::MayRead(replog::PartitionId partition) const {
  return engine_.router == nullptr || engine_.router->leaders().MayRead(partition);
}

Client::Client(const Engine& engine) : engine_(engine), admission_(std::make_shared<Admission>(engine.executor)) {}

std::unique_ptr<Leaders::Readers> Client::ReadFromLeaders() const {
  return engine_.router == nullptr ? nullptr : std::make_unique<Leaders::Readers>(&engine_.router->leaders());
}

// ---- Whether mail can be taken ----

void Client::Start() {
  Tell();
  admission_->telling.Spawn(KeepTelling());
}

Result<> Client::Admit(mffs::Stream stream, std::uint64_t bytes) const {
  if (!async::IsElsewhere(engine_.executor) && !admission_->is_front) return AdmitHere(stream, bytes);
  const auto index = static_cast<std::size_t>(stream);
  return admission_->told.With(
      [index](const Admissions& told) { return index < told.size() ? told[index] : Result<>(); });
}

// While no node serves, a mail program's APPEND waits for the leader of its mailbox, who decides.
Result<> Client::AdmitHere(mffs::Stream stream, std::uint64_t bytes) const {
  if (stream == mffs::Stream::kMailbox && engine_.router != nullptr && engine_.router->leaders().HasOnlyReaders())
    return {};
  return engine_.log->Admit(stream, bytes);
}

Client::Admissions Client::OwnAdmissions() const {
  Admissions admissions(mffs::kStreamCount);
  for (const mffs::Stream stream : {mffs::Stream::kTransit, mffs::Stream::kParked, mffs::Stream::kMailbox}) {
    admissions[static_cast<std::size_t>(stream)] = AdmitHere(stream, 0);
  }
  return admissions;
}

void Client::Tell() {
  if (admission_->is_front) return;
  Admissions now = OwnAdmissions();
  admission_->told.With([&now](Admissions& told) { told.swap(now); });
}

void Client::SetFront(std::optional<Admissions> admissions) {
  admission_->is_front = admissions.has_value();
  engine_.router->leaders().SetIsFront(admission_->is_front);
  if (!admissions) return Tell();
  admission_->told.With([&admissions](Admissions& told) { told.swap(*admissions); });
}

Task<void> Client::KeepTelling() {
  for (;;) {
    co_await async::Sleep(kToldEvery);
    Tell();
  }
}

bool Client::AllNodesHaveVersion(std::uint32_t version) const {
  return engine_.router == nullptr || engine_.router->version() == 0 || engine_.router->version() >= version;
}

std::uint32_t Client::era() const {
  return engine_.router == nullptr ? 0 : engine_.router->leaders().era();
}

bool Client::IsHeldUp(replog::PartitionId partition) const {
  return engine_.router != nullptr && engine_.router->IsHeldUp(partition);
}

bool Client::HasReplica(replog::PartitionId partition) const {
  return engine_.router == nullptr || engine_.router->leaders().HasCopy(partition);
}

// ---- What is known of accounts ----

std::optional<AccountId> Client::FindKnownAccount(std::string_view address) const {
  if (IsHere(address)) return engine_.store->FindCachedAccount(address);
  const auto known = engine_.router->far_accounts().Find(address);
  return known ? std::optional(known->id) : std::nullopt;
}

std::optional<store::Recipient> Client::FindKnownRecipient(std::string_view address) const {
  if (IsHere(address)) return engine_.store->FindCachedRecipient(address);
  return engine_.router->far_accounts().Find(address);
}

// Old news is good for a yes only: whether a mailbox is still full its leader has to say.
bool Client::IsKnownRecipient(std::string_view address) const {
  if (FindKnownAccount(address)) return true;
  if (IsHere(address)) return false;
  const replog::PartitionId partition = PartitionOf(address);
  if (!IsHeldUp(partition)) {
    if (!engine_.router->IsMailLate()) return false;
    const auto recalled = engine_.router->far_accounts().Recall(address);
    return recalled && HasAmpleRoom(*recalled, quota_rule());
  }
  if (engine_.router->leaders().HasCopy(partition) && engine_.store->FindCachedAccount(address)) {
    return engine_.store->HasRoom(address, 1);
  }
  const auto recalled = engine_.router->far_accounts().Recall(address);
  return recalled && FitsInto(*recalled, recalled->usage, 1, quota_rule());
}

bool Client::HasRoom(std::string_view address, std::uint64_t bytes) const {
  if (IsHere(address)) return engine_.store->HasRoom(address, bytes);
  const auto known = engine_.router->far_accounts().Find(address);
  return !known || FitsInto(*known, known->usage, bytes, quota_rule());
}

bool Client::IsTooLarge(std::string_view address, std::uint64_t bytes) const {
  if (IsHere(address)) return engine_.store->IsTooLarge(address, bytes);
  const auto known = engine_.router->far_accounts().Find(address);
  return known && !FitsInto(*known, {}, bytes, quota_rule());
}

Task<bool> Client::AskIsTooLarge(std::string address, std::uint64_t bytes) {
  if (IsHere(address)) co_return IsTooLarge(address, bytes);
  const Result<store::Recipient> found = co_await FindRecipient(std::move(address));
  co_return found && !FitsInto(*found, {}, bytes, quota_rule());
}

bool Client::TakesDirectly(std::string_view address, std::uint64_t bytes) const {
  if (IsHere(address)) return engine_.store->TakesDirectly(address, bytes);
  const auto known = engine_.router->far_accounts().FindOlder(address);
  return known && known->script_revision == 0 && FitsInto(*known, known->usage, bytes, quota_rule());
}

bool Client::AllHaveScramKeys() const {
  return engine_.store->AccountsWithoutScramKeys() == 0 &&
         (engine_.router == nullptr || !engine_.router->others_lack_scram_keys());
}

// ---- Bodies ----

replog::BodyWriter Client::NewBodyFor(replog::PartitionId partition, mffs::Stream stream) const {
  replog::BodyWriter writer = NewBody(mffs::Need::kNew, stream);
  if (engine_.router != nullptr) engine_.router->SendEarly(&writer, partition);
  return writer;
}

replog::BodyWriter Client::NewQueuedBody(mail::Class cls) const {
  replog::BodyWriter writer = engine_.queue->NewBody(cls);
  const bool travels = admission_->is_front && !replog::IsOfNodeQueue(engine_.router->queue_choice().Choose(cls, true));
  if (travels) engine_.router->SendEarly(&writer, call::kPartitionWithQueue);
  return writer;
}

// The parts of a large mail are written here already, or on their way to the site's queue.
replog::PartitionId Client::ChooseQueue(mail::Class cls, const replog::Body& body,
                                        std::string_view first_recipient) const {
  if (engine_.router == nullptr) return replog::kFirstQueuePartition;
  return engine_.router->queue_choice().Choose(cls, body.has_parts(), first_recipient);
}

Task<Result<std::string>> Client::ReadParts(const replog::Body* body, std::uint64_t offset, std::uint64_t size) {
  return async::RunOn(engine_.executor,
                      [this, body, offset, size] { return gateway::ReadParts(engine_.log, body, offset, size); });
}

Task<Result<replog::Body>> Client::MakeShared(const replog::Body* body) {
  return async::WaitOn(engine_.executor, [this, body] { return MakeSharedBody(engine_.log, body); });
}

replog::SharedMessages& Client::shared_messages() const {
  return engine_.log->shared_messages();
}

// ---- Mail comes in ----

Task<Result<store::Delivered>> Client::DeliverDirectly(store::Delivery delivery, store::DeliveryOrigin origin) {
  // This thread does it for the engine's. Of a partition elsewhere, the leader compresses the mail.
  if (!delivery.targets.empty() && IsHere(PartitionOf(delivery.targets.front().address))) delivery.body.Compress();
  if (engine_.router != nullptr) {
    return AskPart(engine_.router, &Router::Bring<call::DeliverDirectly>,
                   std::tuple(std::move(delivery), std::move(origin)));
  }
  return AskPart(engine_.store, &MailStore::DeliverDirectly, std::move(delivery), std::move(origin));
}

Task<Result<queue::QueueId>> Client::EnqueueInto(replog::PartitionId queue, mail::Envelope envelope, replog::Body body,
                                                 std::string mark, std::optional<base::WallTime> date) {
  if (!replog::IsOfNodeQueue(queue)) return Enqueue(std::move(envelope), std::move(body), std::move(mark), date);
  if (!AllNodesHaveVersion(kVersionOfTypedQueue)) envelope.form = mail::Form::kOld;
  return AskPart(engine_.router, &Router::Bring<call::EnqueueInto>,
                 std::tuple(queue, std::move(envelope), std::move(body), std::move(mark), date));
}

Task<Result<queue::QueueId>> Client::Enqueue(mail::Envelope envelope, replog::Body body, std::string mark,
                                             std::optional<base::WallTime> date) {
  if (engine_.router != nullptr) {
    // A full node is no front, and must still be able to tell the administrators.
    const bool may_travel = admission_->is_front || mail::IsNotice(envelope.origin);
    if (!AllNodesHaveVersion(kVersionOfTypedQueue)) envelope.form = mail::Form::kOld;
    return AskPart(engine_.router, may_travel ? &Router::Bring<call::Enqueue> : &Router::EnqueueHere,
                   std::tuple(std::move(envelope), std::move(body), std::move(mark), date));
  }
  return AskPart(engine_.queue, &queue::MailQueue::Enqueue, std::move(envelope), std::move(body), std::move(mark),
                 date);
}

Task<Result<std::vector<std::size_t>>> Client::Deliver(store::Delivery delivery) {
  if (engine_.router == nullptr) return Ask<call::Deliver>(std::move(delivery));
  return AskPart(engine_.router, &Router::Bring<call::Deliver>, std::tuple(std::move(delivery)));
}

Task<Result<>> Client::File(store::Filing filing) {
  if (engine_.router == nullptr) return Ask<call::File>(std::move(filing));
  return AskPart(engine_.router, &Router::Bring<call::File>, std::tuple(std::move(filing)));
}

Task<Result<std::vector<replog::OpenAnswer>>> Client::OpenAnswers() {
  return AskPart(this, &Client::FindOpenAnswers, Gaps::kLeftOut);
}

Task<Result<std::vector<replog::OpenAnswer>>> Client::FindOpenAnswers(Gaps gaps) {
  ASSIGN_OR_CO_RETURN(
      std::vector<replog::OpenAnswer> answers,
      co_await (engine_.router != nullptr ? engine_.router->OpenAnswers(gaps)
                                          : engine_.store->OpenAnswers(MailboxPartitions(*engine_.log))));
  ASSIGN_OR_CO_RETURN(std::vector<replog::OpenAnswer> of_site, co_await OpenSiteAnswers());
  std::ranges::move(of_site, std::back_inserter(answers));
  co_return answers;
}

Task<Result<std::vector<replog::OpenAnswer>>> Client::OpenSiteAnswers() {
  if (engine_.router == nullptr) co_return engine_.queue->OpenAnswers();
  co_return co_await engine_.router->Ask<call::OpenSiteAnswers>({call::kPartitionWithQueue});
}

Task<Result<std::vector<replog::OpenAnswer>>> Client::SettledOpenAnswers() {
  Result<> all;
  std::vector<Task<void>> settling;
  const auto settle = [&](const std::vector<replog::PartitionId>& partitions) {
    for (const replog::PartitionId partition : partitions) settling.push_back(Settle(partition, &all));
  };
  settle(MailboxPartitions(*engine_.log));
  settle(engine_.queue->SitePartitions());
  if (engine_.router != nullptr) settle(engine_.router->leaders().node_queues());
  co_await async::SideBySide(std::move(settling));
  CO_RETURN_IF_ERROR(all);
  co_return co_await AskPart(this, &Client::FindOpenAnswers, Gaps::kFail);
}

Task<Result<std::vector<replog::OpenAnswer>>> Client::SettledOpenAnswersOf(replog::PartitionId partition) {
  if (partition == replog::kFirstQueuePartition) {
    for (const replog::PartitionId one : engine_.queue->SitePartitions()) {
      CO_RETURN_IF_ERROR(co_await CloseAnswers(one, {}));
    }
    co_return co_await OpenSiteAnswers();
  }
  CO_RETURN_IF_ERROR(co_await CloseAnswers(partition, {}));
  if (replog::IsOfNodeQueue(partition)) co_return co_await engine_.router->Ask<call::OpenQueueAnswers>({partition});
  const Host::Partitions only{partition};
  if (engine_.router == nullptr) co_return co_await engine_.store->OpenAnswers(only);
  ASSIGN_OR_CO_RETURN(Share<replog::OpenAnswer> share, co_await engine_.router->Ask<call::OpenAnswers>({only}));
  if (share.partitions != only) co_return StillStoring();
  co_return std::move(share.rows);
}

// An entry that changes nothing: once it is committed, so are all before it, or they never will be.
Task<void> Client::Settle(replog::PartitionId partition, Result<>* all) {
  if (Result<> settled = co_await CloseAnswers(partition, {}); !settled) *all = std::move(settled);
}

Task<Result<>> Client::CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed) {
  if (partition < replog::kFirstQueuePartition) return Ask<call::CloseAnswers>(partition, std::move(closed));
  if (replog::IsOfNodeQueue(partition)) {
    return AskPart(engine_.router, &Router::Ask<call::CloseQueueAnswers>, std::tuple(partition, std::move(closed)));
  }
  if (engine_.router != nullptr) {
    return AskPart(engine_.router, &Router::Ask<call::CloseSiteAnswers>,
                   std::tuple(call::kPartitionWithQueue, partition, std::move(closed)));
  }
  return AskPart(engine_.queue, &queue::MailQueue::CloseAnswers, partition, std::move(closed));
}

// ---- Accounts ----

std::optional<std::uint64_t> Client::CurrentSiteRevision() const {
  if (engine_.router != nullptr && !engine_.router->site_lease().IsFresh()) return std::nullopt;
  return site_table().StableRevision();
}

Task<Result<std::uint64_t>> Client::AwaitSiteRevision() {
  for (;;) {
    if (engine_.router != nullptr && !engine_.router->site_lease().IsFresh()) {
      CO_RETURN_IF_ERROR(
          co_await async::WaitOn(engine_.executor, [this] { return engine_.router->site_lease().Hold(); }));
    }
    if (const std::optional<std::uint64_t> revision = site_table().StableRevision()) co_return *revision;
    co_await async::Sleep(std::chrono::milliseconds(1));
  }
}

Task<Result<store::Account>> Client::FindAccount(std::string address) {
  return AskByAddress<call::FindAccount>(std::move(address));
}

Task<Result<store::Account>> Client::FindAccount(AccountId account) {
  return Ask<call::FindAccountById>(account);
}

Task<Result<store::Recipient>> Client::FindRecipient(std::string address) {
  return AskByAddress<call::FindRecipient>(std::move(address));
}

Task<Result<store::Account>> Client::CreateAccount(std::string address, store::Credentials credentials) {
  return Ask<call::CreateAccount>(std::move(address), std::move(credentials));
}

Task<Result<store::Credentials>> Client::FindCredentials(std::string address) {
  return AskByAddress<call::FindCredentials>(std::move(address));
}

Task<Result<std::vector<store::Account>>> Client::ListAccounts(std::string after, std::uint32_t limit) {
  // MailStore::ListAccounts() would also list the shards of archives.
  ASSIGN_OR_CO_RETURN(auto found, co_await SearchAccounts({.after = std::move(after), .limit = limit}));
  std::vector<store::Account> accounts(found.size());
  std::ranges::transform(found, accounts.begin(), &store::ListedAccount::account);
  co_return accounts;
}

Task<Result<>> Client::SetCredentials(std::string address, store::Credentials credentials) {
  return Ask<call::SetCredentials>(std::move(address), std::move(credentials));
}

Task<Result<>> Client::AddScramKeys(std::string address, store::Credentials credentials) {
  return Ask<call::AddScramKeys>(std::move(address), std::move(credentials));
}

Task<Result<>> Client::SetQuota(std::string address, store::OwnQuota own) {
  return Ask<call::SetQuota>(std::move(address), own);
}

Task<Result<>> Client::RemoveAccount(std::string address) {
  Result<> removed = co_await Ask<call::RemoveAccount>(address);
  if (engine_.router != nullptr) engine_.router->DropAccount(address);
  co_return removed;
}

Task<Result<std::vector<store::ListedAccount>>> Client::SearchAccounts(store::AccountQuery query) {
  if (engine_.router != nullptr) return AskPart(engine_.router, &Router::SearchAccounts, std::move(query));
  return AskPart(engine_.store->admin(), &store::AccountAdmin::Search, MailboxPartitions(*engine_.log),
                 std::move(query));
}

Task<Result<>> Client::SwapCredentials(std::string address, std::string old_hash, store::Credentials credentials) {
  return Ask<call::SwapCredentials>(std::move(address), std::move(old_hash), std::move(credentials));
}

Task<Result<>> Client::RenameAccount(store::Account account, std::string to) {
  Result<> renamed = co_await Ask<call::RenameAccount>(account.id, std::move(to));
  if (engine_.router != nullptr) engine_.router->DropAccount(account.address);
  co_return renamed;
}

Task<Result<>> Client::ForgetAddress(std::string address) {
  return Ask<call::ForgetAddress>(std::move(address));
}

// ---- Account values ----

Task<Result<std::optional<store::AccountValue>>> Client::GetValue(AccountId account, std::string name) {
  return Ask<call::GetValue>(account, std::move(name));
}

Task<Result<store::ValueListing>> Client::ListValues(AccountId account, std::string prefix) {
  return Ask<call::ListValues>(account, std::move(prefix));
}

Task<Result<store::ValueListing>> Client::ListValuePage(AccountId account, store::ValueQuery query) {
  return Ask<call::ListValuePage>(account, std::move(query));
}

Task<Result<std::uint64_t>> Client::ChangeValues(AccountId account, std::vector<store::ValueChange> changes) {
  return Ask<call::ChangeValues>(account, engine_.store->NewValueBatch(std::move(changes)));
}

// ---- Calendars and address books ----

Task<Result<std::vector<store::Mailbox>>> Client::ListCollectionFolders(AccountId account) {
  return Ask<call::ListCollectionFolders>(account);
}

Task<Result<>> Client::ChangeCollections(AccountId account, std::vector<store::CollectionChange> changes,
                                         std::vector<store::ValueChange> values, replog::Body body) {
  return Ask<call::ChangeCollections>(account, std::move(changes), engine_.store->NewValueBatch(std::move(values)),
                                      std::move(body));
}

// ---- Mailboxes ----

Task<Result<std::vector<store::Mailbox>>> Client::ListMailboxes(AccountId account) {
  return Ask<call::ListMailboxes>(account);
}

Task<Result<store::Mailbox>> Client::FindMailbox(AccountId account, std::string name) {
  return LookOrAsk<call::FindMailbox>(&KnownMailboxes::FindMailbox, account, std::move(name));
}

Task<std::optional<store::Mailbox>> Client::GuessMailbox(AccountId account, std::string name) {
  return Guess<call::FindMailbox>(account, std::move(name));
}

Task<std::optional<std::vector<store::Mailbox>>> Client::GuessMailboxes(AccountId account) {
  return Guess<call::ListMailboxes>(account);
}

Task<std::optional<std::vector<store::MessageState>>> Client::GuessStates(MailboxId mailbox, std::uint32_t first,
                                                                          std::uint32_t last, std::uint32_t limit) {
  return Guess<call::ListStates>(mailbox, first, last, limit);
}

Task<Result<store::MailboxListing>> Client::FindMailboxWithUids(AccountId account, std::string name) {
  return LookOrAsk<call::FindMailboxWithUids>(&KnownMailboxes::FindMailboxWithUids, account, std::move(name));
}

Task<Result<store::Mailbox>> Client::MailboxState(MailboxId mailbox) {
  return Ask<call::MailboxState>(mailbox);
}

Task<Result<store::Usage>> Client::DeletedUsage(MailboxId mailbox) {
  return LookOrAsk<call::DeletedUsage>(&KnownMailboxes::DeletedUsage, mailbox);
}

Task<Result<>> Client::CreateMailbox(AccountId account, std::string name) {
  return Ask<call::CreateMailbox>(account, std::move(name));
}

Task<Result<>> Client::CreateSpecialMailbox(AccountId account, std::string name, store::SpecialUse use) {
  co_return co_await Ask<call::CreateSpecialMailbox>(account, std::move(name), use);
}

Task<Result<>> Client::DeleteMailbox(AccountId account, std::string name) {
  return Ask<call::DeleteMailbox>(account, std::move(name));
}

Task<Result<>> Client::RenameMailbox(AccountId account, std::string from, std::string to) {
  return Ask<call::RenameMailbox>(account, std::move(from), std::move(to));
}

Task<Result<>> Client::MakeSpecialMailboxes(AccountId account) {
  return Ask<call::MakeSpecialMailboxes>(account);
}

Task<Result<>> Client::Subscribe(AccountId account, std::string name, bool subscribed) {
  return Ask<call::Subscribe>(account, std::move(name), subscribed);
}

// ---- Messages ----

Task<Result<std::vector<store::Message>>> Client::ListMessages(MailboxId mailbox, std::uint32_t first,
                                                               std::uint32_t last, std::uint32_t limit) {
  return Ask<call::ListMessages>(mailbox, first, last, limit);
}

Task<Result<Uids>> Client::ListUids(MailboxId mailbox) {
  return LookOrAsk<call::ListUids>(&KnownMailboxes::ListUids, mailbox);
}

Task<Result<std::vector<store::MessageState>>> Client::ListStates(MailboxId mailbox, std::uint32_t first,
                                                                  std::uint32_t last, std::uint32_t limit) {
  return LookOrAsk<call::ListStates>(&KnownMailboxes::ListStates, mailbox, first, last, limit);
}

Task<Result<std::uint32_t>> Client::CountFrom(MailboxId mailbox, std::uint32_t first) {
  return LookOrAsk<call::CountFrom>(&KnownMailboxes::CountFrom, mailbox, first);
}

Task<Result<std::vector<std::optional<std::string>>>> Client::ReadMany(MailboxId mailbox, Uids uids,
                                                                       store::MailPart part) {
  return LookOrAsk<call::ReadMany>(&KnownMailboxes::ReadMany, mailbox, std::move(uids), part);
}

Task<Result<std::vector<store::SiftedMail>>> Client::Sift(MailboxId mailbox, Uids uids,
                                                          std::shared_ptr<const mail::TextFilter> text_filter) {
  // A few are often in memory, where they are read without a hop.
  if (uids.size() >= kSiftedByStoreMin && MayRead(store::PartitionOf(mailbox))) {
    co_return co_await AskPart(engine_.store, &MailStore::Sift, mailbox, std::move(uids), std::move(text_filter));
  }
  if (uids.size() >= kSiftedByStoreMin) {
    co_return co_await AskPart(engine_.router, &Router::AskBehind<call::Sift>, fence_,
                               std::tuple(mailbox, std::move(uids), text_filter->texts()));
  }
  ASSIGN_OR_CO_RETURN(auto texts, co_await ReadMany(mailbox, std::move(uids), store::MailPart::kWhole));
  co_return co_await SiftTexts(std::move(texts), std::move(text_filter));
}

Task<Result<store::Candidates>> Client::FindCandidates(MailboxId mailbox, std::vector<mail::TextFilter::Text> texts) {
  return Ask<call::FindCandidates>(mailbox, std::move(texts));
}

Task<Result<std::string>> Client::ReadMessage(MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                                              std::uint64_t size) {
  return LookOrAsk<call::ReadMessage>(&KnownMailboxes::ReadMessage, mailbox, uid, offset, size);
}

Task<Result<store::Appended>> Client::Append(MailboxId mailbox, store::Flags flags, base::WallTime internal_date,
                                             replog::Body body) {
  if (IsHere(store::PartitionOf(mailbox))) body.Compress();
  return Ask<call::Append>(mailbox, std::move(flags), internal_date, std::move(body));
}

Task<Result<std::vector<store::Message>>> Client::StoreFlags(MailboxId mailbox, Uids uids, store::FlagsChange change,
                                                             store::Flags flags) {
  return Ask<call::StoreFlags>(mailbox, std::move(uids), change, std::move(flags));
}

Task<Result<store::FlagsStored>> Client::StoreFlagsIf(MailboxId mailbox, Uids uids, store::FlagsChange change,
                                                      store::Flags flags, std::uint64_t unchanged_since) {
  return Ask<call::StoreFlagsIf>(mailbox, std::move(uids), change, std::move(flags), unchanged_since);
}

Task<Result<store::Copied>> Client::Copy(MailboxId from, Uids uids, MailboxId to) {
  return Ask<call::Copy>(from, std::move(uids), to);
}

Task<Result<store::Copied>> Client::Move(MailboxId from, Uids uids, MailboxId to) {
  return Ask<call::Move>(from, std::move(uids), to);
}

Task<Result<Uids>> Client::Expunge(MailboxId mailbox, Uids uids, bool only_deleted) {
  return Ask<call::Expunge>(mailbox, std::move(uids), only_deleted);
}

// ---- Deleted mail ----

Task<Result<store::DeletedPage>> Client::ListDeleted(AccountId account, store::DeletedQuery query) {
  return Ask<call::ListDeleted>(account, std::move(query));
}

Task<Result<std::vector<std::string>>> Client::ReadDeletedFields(AccountId account, Uids numbers) {
  return Ask<call::ReadDeletedFields>(account, std::move(numbers));
}

Task<Result<std::string>> Client::ReadDeleted(AccountId account, std::uint32_t number, std::uint64_t offset,
                                              std::uint64_t size) {
  return Ask<call::ReadDeleted>(account, number, offset, size);
}

Task<Result<store::Copied>> Client::RestoreDeleted(MailboxId mailbox, Uids numbers) {
  return Ask<call::RestoreDeleted>(mailbox, std::move(numbers));
}

Task<Result<store::Usage>> Client::ForgetDeleted(replog::PartitionId partition, base::WallTime before,
                                                 std::uint64_t bytes_max) {
  return Ask<call::ForgetDeleted>(partition, before, bytes_max);
}

// ---- Import ----

Task<Result<store::Imported>> Client::Import(MailboxId mailbox, store::ImportedMessage message, replog::Body body) {
  return Ask<call::Import>(mailbox, std::move(message), std::move(body));
}

Task<Result<store::FlagsImported>> Client::ImportFlags(MailboxId mailbox, std::vector<store::SourceFlags> messages) {
  return Ask<call::ImportFlags>(mailbox, std::move(messages));
}

Task<Result<>> Client::SetUids(MailboxId mailbox, std::uint32_t uid_validity, std::uint32_t uid_next) {
  return Ask<call::SetUids>(mailbox, uid_validity, uid_next);
}

Task<Result<std::vector<store::KnownOrigin>>> Client::FindOrigins(MailboxId mailbox,
                                                                  std::vector<store::Origin> origins) {
  return Ask<call::FindOrigins>(mailbox, std::move(origins));
}

// ---- Changes ----

Task<Result<store::Changes>> Client::ChangesSince(MailboxId mailbox, std::uint64_t modseq) {
  return LookOrAsk<call::ChangesSince>(&KnownMailboxes::ChangesSince, mailbox, modseq);
}

Task<std::optional<store::Changes>> Client::ChangesAtHand(MailboxId mailbox, std::uint64_t modseq) {
  if (!MayRead(store::PartitionOf(mailbox))) co_return std::nullopt;
  if (async::IsElsewhere(engine_.executor)) co_return engine_.store->known_mailboxes().ChangesSince(mailbox, modseq);
  co_return co_await engine_.store->ChangesAtHand(mailbox, modseq);
}

Task<std::optional<store::Changes>> Client::AppliedChanges(MailboxId mailbox, std::uint64_t modseq) {
  return async::RunOn(engine_.executor, [this, mailbox, modseq] {
    const bool is_here = MayRead(store::PartitionOf(mailbox));
    return async::Given(is_here ? engine_.store->known_mailboxes().AppliedChangesSince(mailbox, modseq) : std::nullopt);
  });
}

Task<Result<Uids>> Client::ChangedUids(MailboxId mailbox, std::uint64_t modseq) {
  return Ask<call::ChangedUids>(mailbox, modseq);
}

Task<void> Client::WaitForChange(MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout) {
  return async::WaitOn(engine_.executor, [this, mailbox, modseq, timeout] {
    return engine_.router != nullptr ? engine_.router->WaitForChange(mailbox, modseq, timeout)
                                     : engine_.store->WaitForChange(mailbox, modseq, timeout);
  });
}

Task<Result<std::uint64_t>> Client::WaitForAccountChange(AccountId account, std::uint64_t digest) {
  return async::WaitOn(engine_.executor, [this, account, digest] {
    return engine_.router != nullptr ? engine_.router->WaitForAccountChange(account, digest)
                                     : engine_.store->shared()->WaitForChange(account, digest);
  });
}

}  // namespace gateway
