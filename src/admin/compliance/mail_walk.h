// MailWalk: goes through the folders and the deleted mail of many accounts, and finds the messages that match.
// docs/design/legal-hold.md, "The search"
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "admin/compliance/deleted_reader.h"
#include "admin/compliance/search_scope.h"
#include "async/turn.h"
#include "base/fields.h"
#include "imap/proto/search_key.h"

namespace mailboxes {
class Folder;
struct Snapshot;
}  // namespace mailboxes

namespace admin {

// A match in the account that the walk is at.
struct WalkHit {
  std::string folder{};
  std::uint32_t number = 0;  // Its UID, or its number among the deleted mail.
  base::WallTime received{};
  std::uint64_t size_bytes = 0;

  friend auto Fields(base::Of<WalkHit> auto& v) { return std::tie(v.folder, v.number, v.received, v.size_bytes); }
};

// How far the walk is in the shards of a spread archive, which come after its own account.
struct ShardPosition {
  store::AccountId archive{};  // 0: the walk is not in a shard.
  std::uint32_t begun = 0;

  friend auto Fields(base::Of<ShardPosition> auto& v) { return std::tie(v.archive, v.begun); }
};

// All the state of a walk, so that any node can go on with it.
struct WalkPosition {
  std::string after{};         // SearchedAccount::order of the last account that was begun.
  store::AccountId account{};  // 0: between two accounts.
  std::string address{};       // These two are as in SearchedAccount.
  bool is_removed = false;
  bool is_in_deleted = false;            // The account's folders are done.
  store::MailboxId mailbox{};            // Folders are searched in the order of their ids.
  std::string folder{};                  // As the store names it. In the deleted mail it is that of the hit.
  std::uint32_t next = 0;                // The first UID to look at, or DeletedQuery::below.
  std::vector<std::uint32_t> matches{};  // Found, but not given out yet. The next one is the last.
  std::optional<WalkHit> hit{};
  std::uint64_t accounts_searched = 0;
  ShardPosition shards{};  // A struct inside a record cannot grow, so the cursor has it as a field of its own.

  // In a shard, `account` is the shard, and `address` that of its archive.
  store::AccountId owner() const { return shards.archive == store::AccountId() ? account : shards.archive; }

  friend auto Fields(base::Of<WalkPosition> auto& v) {
    return std::tie(v.after, v.account, v.address, v.is_removed, v.is_in_deleted, v.mailbox, v.folder, v.next,
                    v.matches, v.hit, v.accounts_searched);
  }
};

// Deleted mail comes last in each account, so a message that is deleted during the walk is still found. Events and
// cards are searched and read as collections::ToReadableMail() shows them.
//
// Thread: the node's shard, in turns. Borrows the reader. Memory: one message. Errors: those of the client.
class MailWalk {
 public:
  MailWalk(const DeletedReader* reader, SearchScope scope, imap::SearchKey query, WalkPosition position)
      : reader_(reader), scope_(std::move(scope)), query_(std::move(query)), at_(std::move(position)) {}

  // Does a limited amount of work, which may set position().hit. Not while there is a hit, or when it is done.
  async::Task<base::Result<>> Step();
  // A piece of the hit. Nothing: it is damaged or gone, which warnings() then says.
  async::Task<base::Result<std::optional<std::string>>> Read(std::uint64_t offset);
  void DropHit() { at_.hit.reset(); }
  // Leaves out the rest of the current account. The warning is its address and `why`.
  void SkipAccount(std::string_view why);

  bool is_done() const { return is_done_; }
  const WalkPosition& position() const { return at_; }
  // About messages that the result may lack.
  const std::vector<std::string>& warnings() const { return warnings_; }
  // True: the caller should pass them on, and continue with a new walk from position().
  bool has_many_warnings() const { return warnings_.size() >= kWarningsAtOnce; }

 private:
  static constexpr std::size_t kWarningsAtOnce = 200;

  async::Task<base::Result<>> BeginAccount();
  // Or ends the account, if it has no further shard.
  async::Task<base::Result<>> BeginNextShard();
  void EndAccount();
  async::Task<base::Result<>> SearchFolders();
  async::Task<base::Result<>> SearchSome(store::Mailbox folder);
  // Returns those of `uids` that are no matches yet, and whose documents the index cannot rule out. If they are many,
  // it moves the position back to behind the last one that it returns.
  async::Task<std::vector<std::uint32_t>> FindUndecided(const mailboxes::Folder* folder,
                                                        std::vector<std::uint32_t> uids);
  // Reads the messages that meet all criteria but the text, and decodes the documents of the undecided ones. If that
  // takes long, it moves the position back to the first message that it has not read.
  async::Task<base::Result<>> SearchFiles(mailboxes::Snapshot snapshot, std::vector<store::MessageState> states,
                                          std::vector<std::uint32_t> undecided);
  async::Task<base::Result<>> SearchFilesOf(WalkHit candidate, bool is_undecided);
  async::Task<base::Result<>> WarnOfOpaqueFiles(WalkHit candidate, std::string message);
  async::Task<base::Result<>> SearchSomeObjects(store::Mailbox folder);
  async::Task<base::Result<>> SearchDeleted();
  // `candidate.folder` is as the store names it.
  async::Task<base::Result<bool>> Matches(WalkHit candidate);
  async::Task<base::Result<bool>> MatchesWithDocuments(WalkHit candidate, std::string message);
  bool SearchesDocuments() const;
  async::Task<base::Result<bool>> ObjectMatches(std::uint32_t number, base::WallTime stored_at);
  async::Task<base::Result<>> TakeMatch();
  // These three read in the folder that the walk is at, or in the deleted mail.
  async::Task<base::Result<std::string>> ReadStored(std::uint32_t number, std::uint64_t offset);
  // Reads whole pieces from the beginning, until it has `size_bytes`.
  async::Task<base::Result<std::string>> ReadAtLeast(std::uint32_t number, std::uint64_t size_bytes);
  // An event or a card as a mail. Empty: the message is no object.
  async::Task<base::Result<std::string>> ReadObject(std::uint32_t number, base::WallTime stored_at);
  // Passes other errors on.
  base::Result<> WarnOfSkipped(const base::Error& error, const std::string& folder);
  void Warn(std::string_view folder, std::string_view problem);
  void WarnOnce(std::string warning);

  const DeletedReader* reader_;
  const SearchScope scope_;
  const imap::SearchKey query_;
  WalkPosition at_;
  std::deque<SearchedAccount> upcoming_;
  bool is_done_ = false;
  std::vector<std::string> warnings_;
  async::Turn turn_;
};

}  // namespace admin
