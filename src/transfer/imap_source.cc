#include "transfer/imap_source.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "mail/digest.h"
#include "mail/text/charset.h"
#include "transfer/imap_refusal.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kFoldersMax = 100'000;
constexpr std::size_t kFolderMailsMax = 20'000'000;
constexpr std::size_t kPageMailsMax = 2000;
constexpr std::uint64_t kFetchedBytesMax = 64u << 20;  // Servers may understate sizes. The rest is fetched singly.
constexpr std::string_view kGmailExtension = "X-GM-EXT-1";

Result<> IgnoreUnlessOfConnection(Result<> done) {
  return !done && IsOfConnection(done.error()) ? std::move(done) : Result<>();
}

Error WhyNotSent(const Result<>& fetch) {
  return fetch ? Error(Errc::kNotFound, "the server has listed it, but sends no data for it") : fetch.error();
}

std::string CommandForBodies(const std::vector<std::uint32_t>& uids) {
  return fmt::format("UID FETCH {} (UID BODY.PEEK[])", fmt::join(uids, ","));
}

void SortOnce(std::vector<std::uint32_t>* uids) {
  std::ranges::sort(*uids);
  uids->erase(std::ranges::unique(*uids).begin(), uids->end());
}

}  // namespace

// ---- Folders ----

Result<std::vector<SourceFolder>> ImapSource::Folders() {
  ASSIGN_OR_RETURN(const ImapNamespaces namespaces, Namespaces());
  ASSIGN_OR_RETURN(const std::vector<ImapListed> all, List("LIST"));
  if (all.empty()) return Error(Errc::kIo, session_->options().url.host + " lists no folder, not even the INBOX");
  ASSIGN_OR_RETURN(const std::vector<ImapListed> lsub, List("LSUB"));
  std::set<std::string_view> subscribed;
  for (const ImapListed& listed : lsub) subscribed.insert(listed.name);
  folders_ = ChooseImapFolders(all, namespaces, options_.folders);
  const auto is_namespace = [](const ImapFolder& folder) { return folder.skipped == Skipped::kShared; };
  for (const ImapFolder& folder : folders_ | std::views::filter(is_namespace)) {
    const std::string name = mail::ToUtf8(JoinLevels(folder.levels), "");
    Omit({.place = folder.place, .report = {.source_name = name, .skipped = folder.skipped, .is_complete = true}});
  }
  std::erase_if(folders_, is_namespace);
  // Also those that are omitted take part in the naming, so that no name depends on what is omitted in this run.
  std::vector<SourceFolder> named(folders_.size());
  std::vector<FolderLevels> levels;
  for (const ImapFolder& folder : folders_) levels.push_back(folder.levels);
  NameFolders(levels, &named);
  std::vector<SourceFolder> folders;
  for (std::size_t i = 0; i < folders_.size(); ++i) {
    const ImapFolder& chosen = folders_[i];
    SourceFolder& folder = named[i];
    folder.place = chosen.place;
    folder.use = chosen.use;
    folder.is_view = chosen.kind != ImapFolder::Kind::kOrdinary;
    folder.subscribed = subscribed.contains(chosen.place);
    const Result<> status = chosen.skipped == Skipped::kNo ? ReadStatus(&folder) : Result<>();
    RETURN_IF_ERROR(IgnoreUnlessOfConnection(status));
    if (status && chosen.skipped == Skipped::kNo) {
      folders.push_back(std::move(folder));
      continue;
    }
    Omit({.place = folder.place,
          .report = {.source_name = folder.name,
                     .skipped = chosen.skipped,
                     .is_view = folder.is_view,
                     .trouble = status ? "" : status.error().message(),
                     .is_complete = status.has_value()}});
  }
  return folders;
}

Result<ImapNamespaces> ImapSource::Namespaces() {
  if (!session_->Can("NAMESPACE") && !session_->Can("IMAP4REV2")) return ImapNamespaces();
  std::optional<ImapNamespaces> namespaces;
  RETURN_IF_ERROR(session_->Run({}, "NAMESPACE", [&](ImapResponse& response) {
    if (auto parsed = ParseNamespaces(response)) namespaces = std::move(parsed);
  }));
  if (!namespaces) return Error(Errc::kIo, "the server does not tell which folders are the user's own (NAMESPACE)");
  return *std::move(namespaces);
}

Result<std::vector<ImapListed>> ImapSource::List(std::string_view command) {
  std::vector<ImapListed> all;
  RETURN_IF_ERROR(session_->Run({}, fmt::format("{} \"\" \"*\"", command), [&](ImapResponse& response) {
    auto listed = ParseList(response, command);
    if (listed.has_value() && all.size() <= kFoldersMax) all.push_back(*std::move(listed));
  }));
  if (all.size() > kFoldersMax) return Error(Errc::kIo, fmt::format("the server lists over {} folders", kFoldersMax));
  return all;
}

Result<> ImapSource::ReadStatus(SourceFolder* folder) {
  const auto quoted = QuoteImapName(folder->place);
  if (!quoted.has_value()) return Error(Errc::kInvalid, "its name has bytes that are none of IMAP's");
  bool is_told = false;
  const auto read = [&](ImapResponse& response) {
    if (!response.IsAtom(0, "STATUS")) return;
    is_told = true;
    folder->uid_validity = NumberBehind(response, "UIDVALIDITY").value_or(0);
    folder->uid_next = NumberBehind(response, "UIDNEXT").value_or(0);
    folder->mails = folder->is_view ? 0 : NumberBehind(response, "MESSAGES").value_or(0);
  };
  RETURN_IF_ERROR(session_->Run({}, fmt::format("STATUS {} (MESSAGES UIDVALIDITY UIDNEXT)", *quoted), read));
  if (!is_told) return Error(Errc::kIo, "the server does not tell its status");
  uid_validities_[folder->place] = folder->uid_validity;
  return {};
}

ImapMailbox ImapSource::MailboxAt(const std::string& place) const {
  const auto known = uid_validities_.find(place);
  return {.name = place, .uid_validity = known != uid_validities_.end() ? std::optional(known->second) : std::nullopt};
}

// ---- Listing ----

Result<std::vector<SourceMail>> ImapSource::Mails(const SourceFolder& folder) {
  std::vector<SourceMail> mails;
  MailPage page;
  do {
    ASSIGN_OR_RETURN(page, Page(folder, page.next_uid));
    std::ranges::move(page.mails, std::back_inserter(mails));
  } while (page.mails_after > 0);
  return mails;
}

Result<MailPage> ImapSource::Page(const SourceFolder& folder, std::uint32_t first_uid) {
  if (listing_.place != folder.place || listing_.next_uid != first_uid) {
    listing_ = {};
    ASSIGN_OR_RETURN(Listing listing, ListUids(folder.place));
    std::erase_if(listing.uids, [first_uid](std::uint32_t uid) { return uid < first_uid; });
    if (folder.is_view) RETURN_IF_ERROR(KeepUnique(folder.place, &listing.uids));
    listing_ = std::move(listing);
  }
  const std::span<const std::uint32_t> rest(std::ranges::lower_bound(listing_.uids, first_uid), listing_.uids.end());
  const auto uids = rest.first(std::min(rest.size(), kPageMailsMax));
  MailPage page{.next_uid = uids.empty() ? first_uid : uids.back() + 1,
                .mails_after = rest.size() - uids.size(),
                .trouble = listing_.trouble};
  std::map<std::uint32_t, ImapFetched> described;
  // A message that ends the response hides those behind it. So after each failure one is asked for alone.
  bool is_alone = false;
  for (std::size_t i = 0; i < uids.size(); ++i) {
    Result<> done;
    if (!described.contains(uids[i]) && !is_alone && (described.empty() || described.rbegin()->first < uids[i]))
      RETURN_IF_ERROR(IgnoreUnlessOfConnection(Describe(folder, uids.subspan(i), &described)));
    if (!described.contains(uids[i])) done = Describe(folder, uids.subspan(i, 1), &described);
    RETURN_IF_ERROR(IgnoreUnlessOfConnection(done));
    is_alone = !described.contains(uids[i]);
    if (is_alone) page.undescribed.emplace(uids[i], WhyNotSent(done));
    page.mails.push_back(MailOf(folder, is_alone ? ImapFetched{.uid = uids[i]} : std::move(described[uids[i]])));
  }
  listing_.next_uid = page.next_uid;
  if (page.mails_after == 0) listing_ = {};
  return page;
}

// SEARCH alone would do, but its response is one line however large the folder is.
Result<ImapSource::Listing> ImapSource::ListUids(const std::string& place) {
  const ImapMailbox mailbox = MailboxAt(place);
  Listing listing{.place = place};
  ASSIGN_OR_RETURN(std::uint32_t count, session_->Count(mailbox));
  if (count == 0) return listing;
  const auto add = [&listing](std::uint32_t uid) {
    if (uid != 0 && uid != UINT32_MAX && listing.uids.size() < kFolderMailsMax) listing.uids.push_back(uid);
  };
  Result<> done = session_->Run(mailbox, "UID FETCH 1:* (UID)", [&](ImapResponse& response) {
    if (const auto fetched = ParseFetch(response)) add(fetched->uid);
  });
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(done));
  SortOnce(&listing.uids);
  if (done && listing.uids.size() >= count) return listing;
  ASSIGN_OR_RETURN(count, session_->Count(mailbox));
  done = session_->Run(mailbox, "UID SEARCH ALL", [&](ImapResponse& response) {
    if (!response.IsAtom(0, "SEARCH")) return;
    for (const ImapToken& token : response.tokens) add(base::ParseNumber<std::uint32_t>(token.text).value_or(0));
  });
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(done));
  SortOnce(&listing.uids);
  if (listing.uids.size() < count) {
    listing.trouble = fmt::format("its list is incomplete: the server counts {} messages and lists {}{}", count,
                                  listing.uids.size(), done ? "" : ": " + done.error().message());
  }
  return listing;
}

// The view has been listed before the other folders, so a message that arrives meanwhile is not taken for its own. A
// message that cannot be identified is kept: a second copy does less harm than none.
Result<> ImapSource::KeepUnique(const std::string& view, Uids* uids) {
  if (uids->empty()) return {};
  std::multimap<Origin, std::uint32_t> unseen;
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(Identify(view, [&](std::uint32_t uid, const Origin& identity) {
    if (unseen.size() < kFolderMailsMax && std::ranges::binary_search(*uids, uid)) unseen.emplace(identity, uid);
  })));
  const ImapFolder::Kind kind = std::ranges::find(folders_, view, &ImapFolder::place)->kind;
  Uids elsewhere;
  const auto note = [&](std::uint32_t /*uid*/, const Origin& identity) {
    const auto [begin, end] = unseen.equal_range(identity);
    for (auto at = begin; at != end; ++at) elsewhere.push_back(at->second);
    unseen.erase(begin, end);
  };
  // All Mail comes first, because it usually leaves nothing of the other views. An excluded folder counts too, or its
  // mail would come in through the view.
  for (const ImapFolder& other : folders_ | std::views::reverse) {
    const bool is_excluded = other.skipped == Skipped::kExcluded;
    const bool is_ordinary = other.kind == ImapFolder::Kind::kOrdinary;
    if (unseen.empty() || other.kind >= kind || other.is_shared || (is_excluded && !is_ordinary)) continue;
    Result<> done = Identify(other.place, note);
    RETURN_IF_ERROR(IgnoreUnlessOfConnection(done));
    // An excluded folder may be excluded because it cannot be read.
    if (!done && !is_excluded) return std::move(done).error().In("compare it with " + other.place);
  }
  SortOnce(&elsewhere);
  std::erase_if(*uids, [&](std::uint32_t uid) { return std::ranges::binary_search(elsewhere, uid); });
  return {};
}

Result<> ImapSource::Identify(const std::string& place,
                              const std::function<void(std::uint32_t, const Origin&)>& visit) {
  const ImapMailbox mailbox = MailboxAt(place);
  ASSIGN_OR_RETURN(const std::uint32_t count, session_->Count(mailbox));
  if (count == 0) return {};
  const char* const command =
      session_->Can(kGmailExtension)
          ? "UID FETCH 1:* (UID X-GM-MSGID)"
          : "UID FETCH 1:* (UID INTERNALDATE RFC822.SIZE BODY.PEEK[HEADER.FIELDS (MESSAGE-ID DATE FROM TO SUBJECT)])";
  std::uint64_t identified = 0;
  Result<> done = session_->Run(mailbox, command, [&](ImapResponse& response) {
    const auto fetched = ParseFetch(response);
    if (!fetched || (fetched->gmail_id == 0 && !fetched->header_fields)) return;
    identified += 1;
    visit(fetched->uid,
          mail::DigestOf(fetched->gmail_id != 0 ? std::to_string(fetched->gmail_id)
                                                : fmt::format("{} {} {}", fetched->date_us.value_or(0),
                                                              fetched->size_bytes, *fetched->header_fields)));
  });
  // One unreadable message must not hold back the whole view.
  return identified > 0 ? IgnoreUnlessOfConnection(std::move(done)) : done;
}

Result<> ImapSource::Describe(const SourceFolder& folder, std::span<const std::uint32_t> uids,
                              std::map<std::uint32_t, ImapFetched>* described) {
  const std::string range = std::to_string(uids.front()) + (uids.size() > 1 ? fmt::format(":{}", uids.back()) : "");
  const std::string command = fmt::format("UID FETCH {} (UID FLAGS INTERNALDATE RFC822.SIZE{})", range,
                                          session_->Can(kGmailExtension) ? " X-GM-MSGID" : "");
  return session_->Run(MailboxAt(folder.place), command, [&](ImapResponse& response) {
    auto fetched = ParseFetch(response);
    if (!fetched || !std::ranges::binary_search(uids, fetched->uid)) return;
    if (!fetched->date_us && fetched->size_bytes == 0) return;  // A flag update, or a response that was cut short.
    const std::uint32_t uid = fetched->uid;
    described->emplace(uid, *std::move(fetched));
  });
}

SourceMail ImapSource::MailOf(const SourceFolder& folder, ImapFetched fetched) const {
  const ImapUrl& url = session_->options().url;
  const std::uint32_t uid_validity = uid_validities_.at(folder.place);
  SourceMail mail;
  mail.uid = fetched.uid;
  mail.flags = std::move(fetched.flags);
  mail.date_us = fetched.date_us.value_or(0);
  mail.size_bytes = fetched.size_bytes;
  mail.place = fmt::format("{}, UID {}", folder.place, mail.uid);
  if (folder.mailbox == "INBOX") mail.uidl = options_.uidl_format.Format(uid_validity, mail.uid);
  mail.origin =
      mail::DigestOf(fmt::format("imap {} {} {} {} {}", url.host, url.user, folder.place, uid_validity, mail.uid));
  if (fetched.gmail_id == 0) return mail;
  mail.is_labelled = true;
  mail.former_origin = mail.origin;
  mail.origin = mail::DigestOf(fmt::format("gmail {} {} {}", url.host, url.user, fetched.gmail_id));
  return mail;
}

// ---- Reading ----

Result<> ImapSource::Announce(const SourceFolder& folder, const std::vector<const SourceMail*>& mails) {
  fetched_.clear();
  announced_.clear();
  announced_from_ = folder.place;
  for (const SourceMail* const mail : mails) announced_.push_back(mail->uid);
  SortOnce(&announced_);
  if (!announced_.empty()) session_->Start(MailboxAt(folder.place), CommandForBodies(announced_));
  return {};
}

Result<std::string> ImapSource::Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t) {
  if (announced_from_ != folder.place) RETURN_IF_ERROR(Announce(folder, {}));
  // What fails here is told when its message is fetched alone.
  if (announced_.size() > 1)
    RETURN_IF_ERROR(IgnoreUnlessOfConnection(FetchBodies(folder.place, std::exchange(announced_, {}))));
  const Result<> alone = fetched_.contains(mail.uid) ? Result<>() : FetchBodies(folder.place, {mail.uid});
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(alone));
  auto found = fetched_.extract(mail.uid);
  if (!found) return WhyNotSent(alone);
  std::optional<std::string> quoted = ReadExchangeSubstitute(found.mapped());
  if (!quoted) return std::move(found.mapped());
  substituted_ = {mail.place, *std::move(quoted)};
  return Error(Errc::kInvalid, "Exchange cannot convert it for IMAP, and sends a notice instead; save it with Outlook");
}

Result<> ImapSource::FetchBodies(const std::string& place, const Uids& uids) {
  std::uint64_t bytes = 0;
  return session_->Run(MailboxAt(place), CommandForBodies(uids), [&](ImapResponse& response) {
    auto fetched = ParseFetch(response);
    // Nothing but what was asked for is kept: a server must not fill our memory.
    if (!fetched || !fetched->body || !std::ranges::binary_search(uids, fetched->uid)) return;
    if (bytes >= kFetchedBytesMax && uids.size() > 1) return;
    bytes += fetched->body->size();
    fetched_[fetched->uid] = *std::move(fetched->body);
  });
}

std::string ImapSource::HeaderOf(const SourceFolder& folder, const SourceMail& mail) {
  if (substituted_.first == mail.place) return substituted_.second;
  std::string header;
  const std::string command = fmt::format("UID FETCH {} (UID BODY.PEEK[HEADER.FIELDS (FROM SUBJECT)])", mail.uid);
  // Without them the message is still named by its UID.
  base::Ignore(session_->Run(MailboxAt(folder.place), command, [&](ImapResponse& response) {
    auto fetched = ParseFetch(response);
    if (fetched && fetched->uid == mail.uid && fetched->header_fields) header = *std::move(fetched->header_fields);
  }));
  return header;
}

}  // namespace transfer
