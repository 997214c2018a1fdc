#include "admin/compliance/mail_walk.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <ranges>
#include <span>

#include <fmt/format.h>

#include "accounts/archive/shards.h"
#include "accounts/site.h"
#include "async/deadline.h"
#include "base/printable.h"
#include "base/utc_time.h"
#include "base/utf8.h"
#include "campaign/withdrawn_copies.h"
#include "collections/readable.h"
#include "console/mail_preview.h"
#include "imap/proto/search_evaluation.h"
#include "mailboxes/mailboxes.h"
#include "mailboxes/search/folder_search.h"
#include "mailboxes/search/search_candidates.h"
#include "search/documents/document_index.h"
#include "search/documents/undecided_mail.h"
#include "store/deleted/hold_copy.h"
#include "store/hidden_folders.h"

namespace admin {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint32_t kWalkedAccountsAtOnce = 100;
constexpr std::uint32_t kWalkedMailsAtOnce = 500;
constexpr std::uint32_t kWalkedSinglyAtOnce = 20;
constexpr std::chrono::milliseconds kFolderDeletionWait{50};
constexpr const char* kWithdrawnFolderShown = "(withdrawn)";
constexpr std::string_view kDocumentsAreOff = "attached documents were not searched; see search.attachments";
constexpr std::chrono::milliseconds kDecodingStepTime{300};
constexpr std::size_t kShownFileNameBytesMax = 200;

std::string ShownFolderName(std::string_view name) {
  if (name == store::kHoldCopyFolder) return "(legal hold)";
  return store::IsWithdrawnFolder(name) ? kWithdrawnFolderShown : collections::ReadableMailboxName(name);
}

std::string DescribeUnreadFile(const WalkHit& hit, std::string_view message, std::string_view name) {
  return fmt::format(R"(may be missing: the file "{}" could not be read completely (message {} of {}, subject "{}"))",
                     base::ReplaceUnprintable(base::CutText(name, kShownFileNameBytesMax), "?"), hit.number,
                     base::FormatUtc(std::chrono::floor<std::chrono::seconds>(hit.received), "%Y-%m-%d"),
                     console::ReadableField(message, "Subject"));
}

}  // namespace

Task<Result<>> MailWalk::Step() {
  if (turn_.IsOver()) co_await turn_.Pass();
  if (at_.account == store::AccountId()) co_return co_await BeginAccount();
  if (!at_.matches.empty()) co_return co_await TakeMatch();
  Result<> searched = co_await (at_.is_in_deleted ? SearchDeleted() : SearchFolders());
  if (!accounts::IsNotFound(searched)) co_return searched;
  SkipAccount("was removed for good during the search");
  co_return Result<>();
}

void MailWalk::SkipAccount(std::string_view why) {
  warnings_.push_back(fmt::format("{} {}", at_.address, why));
  EndAccount();
}

Task<Result<std::optional<std::string>>> MailWalk::Read(std::uint64_t offset) {
  const WalkHit hit = at_.hit.value_or(WalkHit());
  const bool is_object = store::IsCollectionFolder(at_.folder);
  Result<std::string> piece =
      co_await (is_object ? ReadObject(hit.number, hit.received) : ReadStored(hit.number, offset));
  if (piece && is_object) piece = piece->substr(std::min(offset, piece->size()), DeletedReader::kPieceBytes);
  if (piece && piece->empty() && offset < hit.size_bytes) piece = Error(Errc::kCorrupt, "the message is too short");
  if (piece) co_return *std::move(piece);
  CO_RETURN_IF_ERROR(WarnOfSkipped(piece.error(), hit.folder));
  co_return std::nullopt;
}

Task<Result<>> MailWalk::BeginAccount() {
  if (upcoming_.empty()) {
    ASSIGN_OR_CO_RETURN(const auto some, co_await scope_.List(reader_->mail, at_.after, kWalkedAccountsAtOnce));
    upcoming_.assign(some.begin(), some.end());
  }
  is_done_ = upcoming_.empty();
  if (is_done_) co_return Result<>();
  SearchedAccount& next = upcoming_.front();
  at_ = {.after = std::move(next.order),
         .account = next.id,
         .address = std::move(next.address),
         .is_removed = next.is_removed,
         .accounts_searched = at_.accounts_searched};
  upcoming_.pop_front();
  co_return Result<>();
}

Task<Result<>> MailWalk::BeginNextShard() {
  ASSIGN_OR_CO_RETURN(const accounts::ArchiveShards shards, co_await accounts::ReadShards(reader_->mail, at_.owner()));
  if (at_.shards.begun > shards.numbers.size()) co_return Error(Errc::kNotFound, "the archive has been purged");
  if (at_.shards.begun == shards.numbers.size()) {
    EndAccount();
    co_return Result<>();
  }
  const Result<store::Account> shard = co_await reader_->mail->FindAccount(shards.AddressOfShard(at_.shards.begun));
  if (!accounts::IsNotFound(shard)) CO_RETURN_IF_ERROR(shard);
  at_.shards = {.archive = shards.archive, .begun = at_.shards.begun + 1};
  if (!shard) {
    WarnOnce(
        fmt::format("{0} lacks a shard, so mail may be missing; run `posthorn user spread-archive {0}`", at_.address));
    co_return Result<>();
  }
  at_.account = shard->id;
  at_.is_in_deleted = false;
  at_.mailbox = {};
  co_return Result<>();
}

void MailWalk::EndAccount() {
  at_ = {.after = at_.after, .accounts_searched = at_.accounts_searched + 1};
}

Task<Result<>> MailWalk::SearchFolders() {
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> folders, co_await reader_->mail->ListMailboxes(at_.account));
  ASSIGN_OR_CO_RETURN(auto withdrawn, co_await campaign::ListWithdrawnFolders(reader_->mail, at_.account));
  ASSIGN_OR_CO_RETURN(auto collections, co_await reader_->mail->ListCollectionFolders(at_.account));
  for (store::Mailbox& folder : withdrawn) folders.emplace_back(std::move(folder)).name = kWithdrawnFolderShown;
  std::ranges::move(collections, std::back_inserter(folders));
  std::erase_if(folders, [this](const store::Mailbox& folder) {
    const bool is_searched = folder.id < at_.mailbox || (folder.id == at_.mailbox && at_.next >= folder.uid_next);
    return is_searched || !folder.exists || folder.messages == 0;
  });
  if (folders.empty()) {
    at_.is_in_deleted = true;
    at_.next = UINT32_MAX;
    co_return Result<>();
  }
  const store::Mailbox& folder = *std::ranges::min_element(folders, {}, &store::Mailbox::id);
  if (folder.id != at_.mailbox) at_.next = 1;
  at_.mailbox = folder.id;
  at_.folder = folder.name;
  Result<> searched =
      co_await (store::IsCollectionFolder(folder.name) ? SearchSomeObjects(folder) : SearchSome(folder));
  // The messages of a folder that has just been deleted are among the deleted mail.
  co_return accounts::IsNotFound(searched) ? Result<>() : searched;
}

Task<Result<>> MailWalk::SearchSome(store::Mailbox folder) {
  ASSIGN_OR_CO_RETURN(const auto states,
                      co_await reader_->mail->ListStates(folder.id, at_.next, UINT32_MAX, kWalkedMailsAtOnce));
  std::vector<std::uint32_t> uids;
  for (const store::MessageState& state : states) uids.push_back(state.uid);
  const store::UidList list{std::span<const std::uint32_t>(uids)};
  const mailboxes::Services services{.client = reader_->mail};
  mailboxes::Mailboxes owner(&services, {.address = at_.address, .account = at_.account});
  const mailboxes::Folder opened = owner.OpenOwn(folder);
  const mailboxes::Snapshot snapshot{&opened, &list, &turn_};
  ASSIGN_OR_CO_RETURN(const mailboxes::SearchResult found, co_await mailboxes::Search(snapshot, &query_, {}));
  if (found.unreadable) CO_RETURN_IF_ERROR(WarnOfSkipped(*found.unreadable, folder.name));
  for (const std::uint32_t number : found.numbers) at_.matches.push_back(snapshot.uid(number));
  const std::uint32_t after_these = uids.empty() ? at_.next : uids.back() + 1;
  at_.next = uids.size() == kWalkedMailsAtOnce ? after_these : std::max(after_these, folder.uid_next);
  const bool lacks_text = found.has_unread_documents || found.has_incomplete_documents;
  if (lacks_text && !SearchesDocuments()) WarnOnce(std::string(kDocumentsAreOff));
  if (SearchesDocuments() && !imap::ContentTexts(query_).empty()) {
    std::vector<std::uint32_t> undecided;
    if (lacks_text) undecided = co_await FindUndecided(&opened, uids);
    CO_RETURN_IF_ERROR(co_await SearchFiles(snapshot, states, std::move(undecided)));
  }
  std::erase_if(at_.matches, [this](std::uint32_t uid) { return uid >= at_.next; });
  std::ranges::sort(at_.matches, std::greater());
  co_return Result<>();
}

// The leader's index may be days behind, or failing. Decoding the undecided mail here makes up for that.
Task<std::vector<std::uint32_t>> MailWalk::FindUndecided(const mailboxes::Folder* folder,
                                                         std::vector<std::uint32_t> uids) {
  std::erase_if(uids, [this](std::uint32_t uid) { return std::ranges::binary_search(at_.matches, uid); });
  search::UndecidedMail undecided(uids, kWalkedSinglyAtOnce);
  store::DocumentQuery query = mailboxes::DocumentQueryOf(query_);
  query.mailbox = at_.mailbox;
  while (!undecided.is_done()) {
    query.first_uid = undecided.next_range().front();
    query.last_uid = undecided.next_range().back();
    const std::vector<store::DocumentMatches> answers = co_await folder->FindInDocuments(query);
    undecided.Add(answers.empty() ? store::DocumentMatches() : answers.front());
  }
  if (undecided.has_ended_early()) at_.next = undecided.found().back() + 1;
  co_return undecided.found();
}

// No index knows the files that have no decoder, so each message must be read.
Task<Result<>> MailWalk::SearchFiles(mailboxes::Snapshot snapshot, std::vector<store::MessageState> states,
                                     std::vector<std::uint32_t> undecided) {
  imap::SearchKey others = query_;
  std::erase_if(others.children, [](const imap::SearchKey& key) { return key.kind == imap::SearchKey::Kind::kText; });
  ASSIGN_OR_CO_RETURN(const mailboxes::SearchResult found, co_await mailboxes::Search(snapshot, &others, {}));
  const auto end = std::chrono::steady_clock::now() + kDecodingStepTime;
  for (const std::uint32_t number : found.numbers) {
    const store::MessageState& state = states[number - 1];
    if (state.uid >= at_.next || std::ranges::count(at_.matches, state.uid) > 0) continue;
    const WalkHit candidate{at_.folder, state.uid, state.internal_date, state.size_bytes};
    const Result<> searched = co_await SearchFilesOf(candidate, std::ranges::binary_search(undecided, state.uid));
    if (!searched) CO_RETURN_IF_ERROR(WarnOfSkipped(searched.error(), at_.folder));
    if (std::chrono::steady_clock::now() < end && !has_many_warnings()) continue;
    at_.next = state.uid + 1;
    break;
  }
  co_return Result<>();
}

Task<Result<>> MailWalk::SearchFilesOf(WalkHit candidate, bool is_undecided) {
  ASSIGN_OR_CO_RETURN(std::string message, co_await ReadAtLeast(candidate.number, candidate.size_bytes));
  if (!is_undecided) co_return co_await WarnOfOpaqueFiles(std::move(candidate), std::move(message));
  ASSIGN_OR_CO_RETURN(const bool matches, co_await MatchesWithDocuments(candidate, std::move(message)));
  if (matches) at_.matches.push_back(candidate.number);
  co_return Result<>();
}

Task<Result<>> MailWalk::WarnOfOpaqueFiles(WalkHit candidate, std::string message) {
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> names, co_await reader_->documents->ListOpaqueFiles(message));
  for (const std::string& name : names) Warn(candidate.folder, DescribeUnreadFile(candidate, message, name));
  co_return Result<>();
}

Task<Result<>> MailWalk::SearchSomeObjects(store::Mailbox folder) {
  ASSIGN_OR_CO_RETURN(const auto states,
                      co_await reader_->mail->ListStates(folder.id, at_.next, UINT32_MAX, kWalkedSinglyAtOnce));
  for (const store::MessageState& state : states) {
    const Result<bool> matches = co_await ObjectMatches(state.uid, state.internal_date);
    // One that is gone has been replaced or deleted, and comes later.
    if (!matches && !accounts::IsNotFound(matches)) CO_RETURN_IF_ERROR(WarnOfSkipped(matches.error(), folder.name));
    if (matches.value_or(false)) at_.matches.push_back(state.uid);
  }
  std::ranges::reverse(at_.matches);
  at_.next = states.empty() ? folder.uid_next : states.back().uid + 1;
  co_return Result<>();
}

Task<Result<>> MailWalk::SearchDeleted() {
  if (at_.next == 0) co_return co_await BeginNextShard();
  ASSIGN_OR_CO_RETURN(
      const store::DeletedPage page,
      co_await reader_->mail->ListDeleted(at_.account, {.below = at_.next, .limit = kWalkedSinglyAtOnce}));
  if (page.is_incomplete && at_.next == UINT32_MAX) {
    co_await async::Sleep(kFolderDeletionWait);
    co_return Result<>();
  }
  at_.next = page.next;
  const auto end = std::chrono::steady_clock::now() + kDecodingStepTime;
  for (const store::DeletedItem& item : page.items) {
    if (!IsMessage(item.kind)) continue;
    const Result<bool> matches =
        co_await Matches({item.mailbox_name, item.number, item.internal_date, item.size_bytes});
    if (!matches) CO_RETURN_IF_ERROR(WarnOfSkipped(matches.error(), item.mailbox_name));
    if (matches.value_or(false)) at_.matches.push_back(item.number);
    // Decoding its attachments may have taken seconds.
    if (std::chrono::steady_clock::now() < end && !has_many_warnings()) continue;
    at_.next = item.number;
    break;
  }
  std::ranges::reverse(at_.matches);
  co_return Result<>();
}

Task<Result<bool>> MailWalk::Matches(WalkHit candidate) {
  if (store::IsCollectionFolder(candidate.folder))
    co_return co_await ObjectMatches(candidate.number, candidate.received);
  const imap::FlagSet no_flags;
  const imap::Match by_date = imap::Matches(
      query_, {.flags = &no_flags, .internal_date = std::chrono::floor<std::chrono::seconds>(candidate.received)});
  if (by_date == imap::Match::kYes || by_date == imap::Match::kNo) co_return by_date == imap::Match::kYes;
  const bool needs_body = !imap::ContentTexts(query_).empty();
  const std::uint64_t needed_bytes =
      needs_body ? candidate.size_bytes : std::min<std::uint64_t>(candidate.size_bytes, 1);
  ASSIGN_OR_CO_RETURN(std::string message, co_await ReadAtLeast(candidate.number, needed_bytes));
  if (needs_body && SearchesDocuments())
    co_return co_await MatchesWithDocuments(std::move(candidate), std::move(message));
  if (needs_body) WarnOnce(std::string(kDocumentsAreOff));
  co_return co_await mailboxes::MatchesText(&query_, std::move(message), candidate.received, &turn_);
}

// Documents are decoded, and unreadable ones reported, only if the result depends on them.
Task<Result<bool>> MailWalk::MatchesWithDocuments(WalkHit candidate, std::string message) {
  const auto matches_if = [&](std::vector<bool> in_documents) {
    return mailboxes::MatchesText(&query_, message, candidate.received, &turn_, std::move(in_documents));
  };
  const store::DocumentQuery query = mailboxes::DocumentQueryOf(query_);
  ASSIGN_OR_CO_RETURN(const bool may_match, co_await matches_if(std::vector<bool>(query.texts.size(), true)));
  if (!may_match) co_return false;
  ASSIGN_OR_CO_RETURN(bool matches, co_await matches_if({}));
  if (matches) co_return true;
  const auto documents = co_await reader_->documents->FindInMessage(message, query);
  if (std::ranges::any_of(documents.found, std::identity())) {
    ASSIGN_OR_CO_RETURN(matches, co_await matches_if(documents.found));
  }
  if (matches) co_return true;
  for (const std::string& name : documents.unread_files)
    Warn(candidate.folder, DescribeUnreadFile(candidate, message, name));
  CO_RETURN_IF_ERROR(co_await WarnOfOpaqueFiles(std::move(candidate), std::move(message)));
  co_return false;
}

bool MailWalk::SearchesDocuments() const {
  return reader_->documents != nullptr && reader_->documents->is_on();
}

Task<Result<bool>> MailWalk::ObjectMatches(std::uint32_t number, base::WallTime stored_at) {
  ASSIGN_OR_CO_RETURN(std::string mail, co_await ReadObject(number, stored_at));
  if (mail.empty()) co_return false;
  co_return co_await mailboxes::MatchesText(&query_, std::move(mail), stored_at, &turn_);
}

Task<Result<>> MailWalk::TakeMatch() {
  const std::uint32_t number = at_.matches.back();
  at_.matches.pop_back();
  WalkHit hit;
  if (at_.is_in_deleted) {
    const Result<store::DeletedItem> item = co_await reader_->Find(at_.account, number);
    if (!item) co_return WarnOfSkipped(item.error(), "deleted mail");
    at_.folder = item->mailbox_name;
    hit = {{}, number, item->internal_date, item->size_bytes};
  } else {
    const auto states = co_await reader_->mail->ListStates(at_.mailbox, number, number, 1);
    if (!states || states->empty())
      co_return WarnOfSkipped(states ? Error(Errc::kNotFound, "expunged") : states.error(), at_.folder);
    hit = {{}, number, states->front().internal_date, states->front().size_bytes};
  }
  hit.folder = ShownFolderName(at_.folder);
  if (store::IsCollectionFolder(at_.folder)) {
    const Result<std::string> mail = co_await ReadObject(number, hit.received);
    if (!mail) co_return WarnOfSkipped(mail.error(), at_.folder);
    hit.size_bytes = mail->size();
  }
  at_.hit = std::move(hit);
  co_return Result<>();
}

Task<Result<std::string>> MailWalk::ReadStored(std::uint32_t number, std::uint64_t offset) {
  return at_.is_in_deleted ? reader_->Read(at_.account, number, offset)
                           : reader_->mail->ReadMessage(at_.mailbox, number, offset, DeletedReader::kPieceBytes);
}

Task<Result<std::string>> MailWalk::ReadAtLeast(std::uint32_t number, std::uint64_t size_bytes) {
  std::string message;
  while (message.size() < size_bytes) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await ReadStored(number, message.size()));
    if (piece.empty()) co_return Error(Errc::kCorrupt, "the message is too short");
    message += piece;
  }
  co_return message;
}

Task<Result<std::string>> MailWalk::ReadObject(std::uint32_t number, base::WallTime stored_at) {
  std::string message;
  for (std::uint64_t offset = 0; offset == message.size(); offset += DeletedReader::kPieceBytes) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await ReadStored(number, offset));
    message += piece;
  }
  co_return collections::ToReadableMail(message, stored_at);
}

Result<> MailWalk::WarnOfSkipped(const Error& error, const std::string& folder) {
  if (error.code() != Errc::kNotFound && error.code() != Errc::kCorrupt) return Error(error);
  Warn(folder, error.code() == Errc::kCorrupt
                   ? "is damaged, and is missing or incomplete; see `posthorn mffs scrub`"
                   : "was moved or deleted during the search, and may be missing; search again");
  return {};
}

void MailWalk::Warn(std::string_view folder, std::string_view problem) {
  WarnOnce(fmt::format("mail of {} in {} {}", at_.address, ShownFolderName(folder), problem));
}

void MailWalk::WarnOnce(std::string warning) {
  if (std::ranges::count(warnings_, warning) == 0) warnings_.push_back(std::move(warning));
}

}  // namespace admin
