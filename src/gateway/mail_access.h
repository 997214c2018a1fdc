// AccountAccess and MailboxAccess: an account and a mailbox as one user reaches them, who is either the owner or has
// been granted rights. Code that works through them serves both alike.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/sharing/shared_mail.h"

namespace gateway {

// A value. Thread: any. Borrows the client. It must outlive its calls, which do what those of store::SharedMail do.
class AccountAccess {
 public:
  // `user`: the canonical address of who acts; empty: the owner.
  AccountAccess(Client* client, store::AccountId account, std::string user = {})
      : client_(client), account_(account), user_(std::move(user)) {}

  Client* client() const { return client_; }
  store::AccountId id() const { return account_; }
  const std::string& user() const { return user_; }
  bool is_owner() const { return user_.empty(); }

  // Not for the owner, who has Client::ListMailboxes.
  async::Task<base::Result<store::SharedMailboxes>> List() const;
  // kNotFound, also for a name that is no mailbox.
  async::Task<base::Result<store::SharedMailbox>> Find(std::string name, store::MailboxDetail detail) const;
  async::Task<base::Result<>> Create(std::string name) const;
  // For a rule or a delivery: see store::MailboxChange::Action::kCreateRestricted. Only the owner can give a use.
  async::Task<base::Result<>> CreateRestricted(std::string name, store::SpecialUse use) const;
  async::Task<base::Result<>> Delete(std::string name) const;
  async::Task<base::Result<>> Rename(std::string from, std::string to) const;
  async::Task<base::Result<>> Change(store::MailboxChange change) const;
  async::Task<base::Result<std::vector<store::Grant>>> ListGrants(std::string name) const;
  async::Task<base::Result<>> ChangeRights(std::string name, store::RightsUpdate update) const;
  // It checks no rights: the caller uses only what it says of mailboxes that the user may read.
  async::Task<base::Result<std::vector<store::MailboxCandidates>>> FindCandidates(
      std::vector<mail::TextFilter::Text> texts) const;
  // Likewise.
  async::Task<base::Result<std::vector<store::DocumentMatches>>> FindInDocuments(store::DocumentQuery query) const;

 private:
  async::Task<base::Result<store::SharedMailbox>> FindOwn(std::string name, store::MailboxDetail detail) const;

  Client* client_;
  store::AccountId account_;
  std::string user_;
};

// The same for a mailbox that AccountAccess::Find has found.
class MailboxAccess {
 public:
  using Uids = std::vector<std::uint32_t>;

  MailboxAccess(AccountAccess account, store::MailboxId mailbox, store::Rights rights)
      : account_(std::move(account)), id_(mailbox), rights_(rights) {}

  const AccountAccess& account() const { return account_; }
  store::MailboxId id() const { return id_; }
  bool is_owner() const { return account_.is_owner(); }
  // As they were when last read. They serve to tell clients what is possible; the store checks each call itself.
  store::Rights rights() const { return rights_; }
  async::Task<base::Result<>> RefreshRights();
  // Whether each read of a message's bytes is an RPC.
  bool IsReadRemotely() const;

  async::Task<base::Result<std::vector<store::MessageState>>> ListStates(std::uint32_t first, std::uint32_t last,
                                                                         std::uint32_t limit) const;
  // Of those of `uids`, which ascend, that are still there.
  async::Task<base::Result<std::vector<store::MessageState>>> FindStates(Uids uids) const;
  async::Task<base::Result<Uids>> ListUids() const;
  async::Task<base::Result<store::Usage>> DeletedUsage() const;
  async::Task<base::Result<store::Changes>> ChangesSince(std::uint64_t modseq) const;
  async::Task<base::Result<Uids>> ChangedUids(std::uint64_t modseq) const;
  async::Task<base::Result<std::string>> ReadMessage(std::uint32_t uid, std::uint64_t offset, std::uint64_t size) const;
  async::Task<base::Result<std::vector<std::optional<std::string>>>> ReadMany(Uids uids, store::MailPart part) const;
  async::Task<base::Result<std::vector<store::SiftedMail>>> Sift(Uids uids,
                                                                 std::shared_ptr<const mail::TextFilter> texts) const;
  async::Task<base::Result<store::FlagsStored>> StoreFlags(Uids uids, store::FlagsUpdate update) const;
  async::Task<base::Result<Uids>> Expunge(Uids uids, bool only_deleted) const;
  async::Task<base::Result<Uids>> ExpungeCopies(Uids uids, store::KeptCopies kept) const;
  async::Task<base::Result<std::uint32_t>> Stage(store::StagedMessage message, replog::Body body) const;
  async::Task<base::Result<store::Copied>> Commit(Uids numbers) const;
  // Into any mailbox of the same user. `uids` ascend. Between accounts see CopyBetweenAccounts.
  async::Task<base::Result<store::Copied>> CopyTo(MailboxAccess to, Uids uids, bool is_move) const;

 private:
  Client* client() const { return account_.client(); }
  const std::string& user() const { return account_.user(); }
  async::Task<base::Result<Uids>> ChangedUidsOfShared(std::uint64_t modseq) const;
  async::Task<base::Result<std::vector<store::SiftedMail>>> SiftShared(
      Uids uids, std::shared_ptr<const mail::TextFilter> texts) const;
  async::Task<base::Result<store::FlagsStored>> StoreOwnFlags(Uids uids, store::FlagsUpdate update) const;

  AccountAccess account_;
  store::MailboxId id_;
  store::Rights rights_;
};

}  // namespace gateway
