#include "jmap/submission/reply_mark.h"

#include <algorithm>
#include <functional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "gateway/blob_access.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/text/text.h"
#include "mailboxes/emails/email_edit.h"
#include "mailboxes/read/email_messages.h"
#include "mailboxes/search/email_search.h"
#include "routing/lookup.h"

namespace jmap {
namespace {

using async::Task;
using base::Result;

// The webmail names an original without a Message-ID as "<EMAILID@email-id.invalid>".
constexpr std::string_view kEndOfEmailIdReference = "@email-id.invalid>";
constexpr std::size_t kAccountsSearchedMax = 30;
constexpr std::size_t kOriginalCandidatesMax = 20'000;
constexpr std::size_t kOriginalsMatchedAtOnce = 200;

// Returns the Emails that the search index does not rule out, newest first. Of too many it returns the newest.
Task<std::vector<mailboxes::Email>> ListCandidatesOfOriginal(const mailboxes::AccountView* view,
                                                             mailboxes::EmailSearch* search) {
  co_await search->AskIndex();
  if (auto listed = search->ListCandidates(kOriginalCandidatesMax)) {
    std::ranges::sort(*listed, std::greater(), &mailboxes::Email::id);
    const auto repeated = std::ranges::unique(*listed, {}, &mailboxes::Email::id);
    listed->erase(repeated.begin(), repeated.end());
    co_return *std::move(listed);
  }
  std::vector<mailboxes::Email> newest;
  const auto add = [&newest](const mailboxes::Email& email) {
    newest.push_back(email);
    return newest.size() < kOriginalCandidatesMax;
  };
  co_await view->ForEach(std::nullopt, mailboxes::AccountView::Direction::kNewestFirst, add);
  co_return newest;
}

// Returns several Emails if the account has got the message more than once.
Task<Result<std::vector<store::EmailId>>> FindOriginals(const mailboxes::AccountView* view, std::string message_id) {
  std::vector<store::EmailId> found;
  if (message_id.ends_with(kEndOfEmailIdReference)) {
    const auto id = store::ParseEmailId(message_id.substr(1, message_id.find('@') - 1));
    if (id && view->Find(*id)) found.push_back(*id);
    co_return found;
  }
  imap::SearchKey key;
  key.children.push_back({.kind = imap::SearchKey::Kind::kHeader, .field = "message-id", .text = message_id});
  async::Turn turn;
  mailboxes::EmailSearch search(view, &turn, std::move(key));
  const std::vector<mailboxes::Email> emails = co_await ListCandidatesOfOriginal(view, &search);
  for (std::size_t first = 0; first < emails.size() && found.empty(); first += kOriginalsMatchedAtOnce) {
    const auto some = std::span(emails).subspan(first, std::min(kOriginalsMatchedAtOnce, emails.size() - first));
    ASSIGN_OR_CO_RETURN(const std::vector<bool> matches, co_await search.Match(some));
    for (std::size_t i = 0; i < some.size(); ++i) {
      if (matches[i]) found.push_back(some[i].id());
    }
  }
  co_return found;
}

// Returns whether the account has the original.
Task<Result<bool>> MarkInAccount(mailboxes::EmailCache* cache, mailboxes::Mailboxes* user, store::AccountId account,
                                 const ReplyMark* mark) {
  Result<mailboxes::AccountView> view = co_await mailboxes::AccountView::Open(cache, user, account);
  if (accounts::IsNotFound(view)) co_return false;
  CO_RETURN_IF_ERROR(view);
  ASSIGN_OR_CO_RETURN(const std::vector<store::EmailId> originals, co_await FindOriginals(&*view, mark->message_id));
  if (originals.empty()) co_return false;
  std::vector<mailboxes::EmailEdit> edits;
  edits.reserve(originals.size());
  for (const store::EmailId& id : originals) edits.push_back({.id = id, .add = mark->flags});
  const std::vector<Result<>> outcomes = co_await mailboxes::EditEmails(&*view, std::move(edits));
  for (const Result<>& edited : outcomes) {
    if (!edited && IsInternal(edited.error())) co_return base::Error(edited.error());
  }
  co_return true;
}

// Returns the addresses of the accounts that get the mail to the address in From.
Task<Result<std::set<std::string>>> FindAccountsOfAuthor(const SendingWorld* world, std::string author) {
  std::set<std::string> addresses;
  const Result<mail::Address> address = mail::Address::Parse(author, mail::kStoredAddress);
  if (!address) co_return addresses;
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion,
                      co_await routing::LookUp(world->submission().services->addresses, *address));
  for (const routing::Destination& destination : expansion.destinations) addresses.insert(destination.account);
  co_return addresses;
}

Task<Result<std::optional<ReplyMark>>> ReadReplyMark(gateway::BlobAccess blobs, const accounts::OutboxEntry* entry) {
  async::Turn turn;
  mailboxes::MessageReader reader({.read = std::bind_front(&gateway::BlobAccess::Read, &blobs, entry->number())}, &turn,
                                  entry->mail.size_bytes);
  const Result<std::string_view> header = co_await reader.Header();
  if (!header && mailboxes::IsUnreadable(header.error())) co_return std::nullopt;
  CO_RETURN_IF_ERROR(header);
  co_return ReplyMarkOf(*header);
}

}  // namespace

std::optional<ReplyMark> ReplyMarkOf(std::string_view header) {
  const auto field = [header](std::string_view name) {
    return mail::Trim(mail::FindHeader(header, name).value_or(""));
  };
  // A read receipt may name its original too (RFC 8098 §3).
  if (mail::StartsWithIgnoreCase(field("Content-Type"), "multipart/report")) return std::nullopt;
  const std::vector<std::string> parents = mail::MessageIdsIn(field("In-Reply-To"));
  const std::vector<std::string> references = mail::MessageIdsIn(field("References"));
  if (parents.empty() && references.empty()) return std::nullopt;
  // Some clients give a forward In-Reply-To as well.
  const std::string subject = mail::DecodeHeaderText(field("Subject"));
  const bool is_forward =
      parents.empty() || mail::StartsWithIgnoreCase(subject, "Fwd:") || mail::StartsWithIgnoreCase(subject, "Fw:");
  return ReplyMark{
      .message_id = parents.empty() ? references.back() : parents.front(),
      .flags = is_forward ? store::Flags{.keywords = {"$Forwarded"}} : store::Flags{.system = store::Flags::kAnswered}};
}

Task<Result<>> MarkOriginal(const SendingWorld* world, store::AccountId account, const accounts::OutboxEntry* entry) {
  ASSIGN_OR_CO_RETURN(const std::optional<ReplyMark> mark,
                      co_await ReadReplyMark({world->mail, account, store::BlobUse::kOutgoing}, entry));
  if (!mark) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const store::Account sender, co_await world->mail->FindAccount(account));
  ASSIGN_OR_CO_RETURN(const auto of_author, co_await FindAccountsOfAuthor(world, entry->mail.author));
  mailboxes::Mailboxes user(world->mail_services, {sender.address, account});
  ASSIGN_OR_CO_RETURN(auto reached, co_await mailboxes::ListReachedAccounts(&user));
  std::erase_if(reached, [](const mailboxes::ReachedAccount& one) { return one.is_read_only; });
  // A personal reply to a mail that a team has got too does not answer it for the team.
  const auto is_of_author = [&](const mailboxes::ReachedAccount& one) { return of_author.contains(one.address); };
  std::ranges::sort(reached, {}, [&](const mailboxes::ReachedAccount& one) {
    return std::tuple(!is_of_author(one), one.id != account, one.kind != mailboxes::ReachedAccount::Kind::kTeam,
                      one.id);
  });
  reached.resize(std::min(reached.size(), kAccountsSearchedMax));
  bool is_found = false;
  for (const mailboxes::ReachedAccount& one : reached) {
    if (is_found && !is_of_author(one)) break;
    ASSIGN_OR_CO_RETURN(const bool has_it, co_await MarkInAccount(world->emails, &user, one.id, &*mark));
    is_found = is_found || has_it;
  }
  co_return Result<>();
}

}  // namespace jmap
