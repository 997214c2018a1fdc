#include "transfer/imap_source.h"

#include <algorithm>
#include <charconv>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.h"
#include "base/hex.h"
#include "base/text.h"
#include "imap/proto/flags.h"
#include "imap/proto/mailbox_name.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "net/url.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kReadBytes = 256u << 10;
constexpr std::size_t kFoldersMax = 100'000;
constexpr std::string_view kUses[] = {"\\drafts", "\\sent", "\\junk", "\\trash", "\\archive"};

std::optional<std::uint32_t> Number(std::string_view text) {
  std::uint32_t number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc() || end == text.data()) return std::nullopt;
  return number;
}

// The number behind a word of a STATUS response or a response code: "UIDVALIDITY 5]".
std::uint32_t NumberBehind(const ImapResponse& response, std::string_view word) {
  for (std::size_t at = 0; at + 1 < response.tokens.size(); ++at) {
    std::string text = mail::UpperAscii(response.tokens[at].text);
    if (text.starts_with('[')) text.erase(0, 1);
    if (text == word) return Number(response.tokens[at + 1].text).value_or(0);
  }
  return 0;
}

bool IsAmong(const std::vector<std::string>& attributes, std::string_view attribute) {
  return std::ranges::find(attributes, attribute) != attributes.end();
}

// The codes of RFC 5530 §3, and the words of servers that give none.
bool SaysTemporary(std::string_view reply) {
  constexpr std::string_view kSigns[] = {"[UNAVAILABLE]", "[INUSE]", "[LIMIT]", "TOO MANY SIMULTANEOUS",
                                         "TRY AGAIN LATER"};
  return std::ranges::any_of(kSigns,
                             [line = mail::UpperAscii(reply)](std::string_view sign) { return line.contains(sign); });
}

// For a NO, BAD or BYE. Gmail and Microsoft 365 throttle a whole account.
Errc CodeOfRefusal(const ImapResponse& response) {
  constexpr std::string_view kThrottled[] = {"[THROTTLED]", "[OVERQUOTA]", "REQUEST IS THROTTLED"};
  const auto is_said = [line = mail::UpperAscii(response.line)](std::string_view words) {
    return line.contains(words);
  };
  if (std::ranges::any_of(kThrottled, is_said)) return Errc::kLimit;
  if (response.IsAtom(0, "BYE")) return Errc::kClosed;
  if (SaysTemporary(response.line)) return Errc::kBusy;
  return response.IsAtom(0, "NO") ? Errc::kDenied : Errc::kInvalid;
}

Result<> IgnoreUnlessOfConnection(Result<> done) {
  return !done && IsOfConnection(done.error()) ? std::move(done) : Result<>();
}

Error WhyNotSent(const Result<>& fetch) {
  return fetch ? Error(Errc::kNotFound, "the server has listed it, but sends no data for it") : fetch.error();
}

// What a mailbox is called there, below the INBOX or beside it: Courier and Cyrus keep all mailboxes of a user below
// it.
FolderLevels LevelsOf(const ImapListed& listed) {
  auto name = imap::DecodeMailboxName(listed.name);
  if (!name.has_value()) name = listed.name;  // Servers with UTF-8 names.
  FolderLevels levels;
  for (std::string_view rest = *name;;) {
    const std::size_t at = listed.separator == '\0' ? std::string_view::npos : rest.find(listed.separator);
    levels.emplace_back(rest.substr(0, at));
    if (at == std::string_view::npos) break;
    rest.remove_prefix(at + 1);
  }
  if (levels.size() > 1 && imap::EqualsIgnoreCase(levels[0], "INBOX")) levels.erase(levels.begin());
  return levels;
}

}  // namespace

Result<ImapUrl> ParseImapUrl(std::string_view text) {
  Error wrong(Errc::kInvalid, "write the server as imap://user@host or imaps://user@host, with :port if needed");
  ImapUrl url;
  url.is_tls = base::TakePrefix(&text, "imaps://");
  if (!url.is_tls && !base::TakePrefix(&text, "imap://")) return wrong;
  // People write the user's address without escapes, which the syntax of URLs does not allow.
  const std::size_t at = text.rfind('@');
  if (at == std::string_view::npos || at == 0) return wrong;
  url.user = base::UnescapeHex(text.substr(0, at), '%');
  const Result<net::Url> server = net::ParseUrl(fmt::format("imap://{}", text.substr(at + 1)));
  if (!server || server->host.empty() || server->path.size() > 1 || url.user.contains('\n') || url.user.contains('\r'))
    return wrong;
  url.host = server->host;
  url.port = url.is_tls ? 993 : 143;
  if (server->port != 0) url.port = server->port;
  return url;
}

// ---- The dialogue ----

Result<ImapSource> ImapSource::Open(ImapSourceOptions options) {
  ASSIGN_OR_RETURN(ImapSource source, Connect(std::move(options)));
  RETURN_IF_ERROR(source.LogIn());
  return source;
}

Result<ImapSource> ImapSource::Connect(ImapSourceOptions options) {
  ImapSource source(std::move(options));
  RETURN_IF_ERROR(source.Begin());
  return source;
}

void ImapSource::WatchWith(net::SocketBreaker* breaker) {
  options_.breaker = breaker;
  breaker->Watch(socket_->descriptor());
}

Result<> ImapSource::Begin() {
  net::ClientSocketOptions server{.host = options_.url.host,
                                  .port = options_.url.port,
                                  .verifies_tls = options_.verifies_tls,
                                  .ca_file = options_.ca_file,
                                  .breaker = options_.breaker};
  if (options_.breaker != nullptr) server.tls_advice = "put its certificate authority into migration.ca_file";
  ASSIGN_OR_RETURN(net::ClientSocket socket, net::ClientSocket::Connect(std::move(server)));
  socket_ = std::make_unique<net::ClientSocket>(std::move(socket));
  reader_ = ImapReader(options_.reader);
  selected_.clear();
  if (options_.url.is_tls) RETURN_IF_ERROR(socket_->StartTls());
  ASSIGN_OR_RETURN(const ImapResponse greeting, Receive());
  if (greeting.tag != "*" || !greeting.IsAtom(0, "OK")) {
    return Error(Errc::kDenied, fmt::format("{} does not let us in: {}", options_.url.host, greeting.line));
  }
  RETURN_IF_ERROR(ReadCapabilities());
  if (socket_->is_tls()) return {};
  if (Can("STARTTLS")) {
    RETURN_IF_ERROR(Do("STARTTLS"));
    RETURN_IF_ERROR(socket_->StartTls());
    // What came before is not to be trusted (RFC 3501 §6.2.1).
    reader_ = ImapReader(options_.reader);
    return ReadCapabilities();
  }
  if (options_.breaker != nullptr) return Error(Errc::kDenied, options_.url.host + " offers no TLS");
  if (socket_->is_loopback() || options_.allows_plaintext) return {};
  return Error(Errc::kDenied, fmt::format("{} offers no TLS: the password would cross the network in the clear; give "
                                          "--allow-plaintext if that is meant",
                                          options_.url.host));
}

Result<> ImapSource::ReadCapabilities() {
  capabilities_.clear();
  return Do("CAPABILITY", [&](ImapResponse& response) {
    if (!response.IsAtom(0, "CAPABILITY")) return;
    for (const ImapToken& token : response.tokens) capabilities_.push_back(mail::UpperAscii(token.text));
  });
}

bool ImapSource::Can(std::string_view capability) const {
  return IsAmong(capabilities_, capability);
}

Result<> ImapSource::LogIn() {
  Result<> done;
  const auto user = QuoteImap(options_.url.user);
  const auto password = QuoteImap(options_.password);
  if (Can("AUTH=PLAIN") && Can("SASL-IR")) {
    const std::string plain = std::string(1, '\0') + options_.url.user + std::string(1, '\0') + options_.password;
    done = Do("AUTHENTICATE PLAIN " + base::EncodeBase64(plain));
  } else if (user.has_value() && password.has_value()) {
    done = Do(fmt::format("LOGIN {} {}", *user, *password));
  } else {
    return Error(Errc::kUnsupported, "the server takes only user names and passwords of ASCII characters");
  }
  if (done) return done;
  const Errc code = done.error().code();
  if (code == Errc::kBusy || code == Errc::kLimit || mail::UpperAscii(done.error().message()).contains("[SERVERBUG]"))
    return Error(Errc::kBusy, done.error().message()).In(options_.url.host);
  if (code == Errc::kDenied) {
    return Error(Errc::kDenied,
                 fmt::format("{} does not take the user and password: {}", options_.url.host, done.error().message()));
  }
  return done;
}

Result<ImapResponse> ImapSource::Receive() {
  std::string piece(kReadBytes, '\0');
  for (;;) {
    auto response = reader_.Next();
    // What follows on the connection cannot be told apart any more.
    if (!response.has_value()) return Error(Errc::kClosed, response.error().message());
    if (response->has_value()) return **std::move(response);
    ASSIGN_OR_RETURN(const std::size_t size, socket_->Read(piece));
    reader_.Add(std::string_view(piece).substr(0, size));
  }
}

template <class Visit>
Result<> ImapSource::Do(const std::string& command, Visit visit) {
  const std::string tag = fmt::format("p{}", ++commands_);
  RETURN_IF_ERROR(socket_->Write(fmt::format("{} {}\r\n", tag, command)));
  for (;;) {
    ASSIGN_OR_RETURN(ImapResponse response, Receive());
    if (response.tag == "*" && response.IsAtom(0, "BYE")) {
      return Error(CodeOfRefusal(response), fmt::format("{} said goodbye: {}", options_.url.host, response.line));
    }
    if (response.tag == "+") return Error(Errc::kInvalid, options_.url.host + " asks for what was not announced");
    if (response.tag != tag) {
      visit(response);
      continue;
    }
    if (response.IsAtom(0, "OK")) return {};
    const std::string_view words =
        std::string_view(response.line).substr(std::min(response.line.size(), tag.size() + 1));
    return Error(CodeOfRefusal(response), std::string(words));
  }
}

Result<> ImapSource::Do(const std::string& command) {
  return Do(command, [](ImapResponse&) {});
}

template <class Visit>
Result<> ImapSource::DoOrReconnect(const std::string& command, Visit visit) {
  Result<> done = Do(command, std::move(visit));
  if (done) return done;
  const std::string& why = done.error().message();
  if (done.error().code() == Errc::kLimit)
    return Error(Errc::kTimeout,
                 fmt::format("{} asks for a pause, so the rest must be fetched later: {}", options_.url.host, why));
  if (!IsOfConnection(done.error())) return done;
  if (options_.breaker != nullptr && options_.breaker->is_broken()) return done;
  Result<> connected = Begin();
  if (connected) connected = LogIn();
  if (!connected) return Error(Errc::kClosed, fmt::format("{}; then: {}", why, connected.error().message()));
  return Error(SaysTemporary(why) ? Errc::kBusy : Errc::kIo, why);
}

// ---- Folders ----

Result<std::vector<ImapListed>> ImapSource::List(std::string_view command) {
  std::vector<ImapListed> all;
  RETURN_IF_ERROR(Do(fmt::format("{} \"\" \"*\"", command), [&](ImapResponse& response) {
    auto listed = ParseList(response, command);
    if (listed.has_value() && all.size() < kFoldersMax) all.push_back(*std::move(listed));
  }));
  return all;
}

Result<std::vector<SourceFolder>> ImapSource::Folders() {
  ASSIGN_OR_RETURN(const std::vector<ImapListed> all, List("LIST"));
  if (all.empty()) return Error(Errc::kIo, options_.url.host + " lists no folder, not even the INBOX");
  ASSIGN_OR_RETURN(const std::vector<ImapListed> subscribed, List("LSUB"));
  std::vector<SourceFolder> folders;
  std::vector<FolderLevels> names;
  for (const ImapListed& listed : all) {
    RETURN_IF_ERROR(AddFolder(listed, subscribed, &folders));
    if (names.size() < folders.size()) names.push_back(LevelsOf(listed));
  }
  NameFolders(names, &folders);
  return folders;
}

Result<> ImapSource::AddFolder(const ImapListed& listed, const std::vector<ImapListed>& subscribed,
                               std::vector<SourceFolder>* folders) {
  if (IsAmong(listed.attributes, "\\noselect") || IsAmong(listed.attributes, "\\nonexistent")) return {};
  const auto quoted = QuoteImapName(listed.name);
  if (!quoted.has_value()) {
    AddFault(fmt::format("{}: its name has bytes that are none of IMAP's; its mail is left out", listed.name));
    return {};
  }
  SourceFolder folder{.mailbox = {}, .place = listed.name, .uid_validity = 0, .uid_next = 0, .subscribed = false};
  for (const std::string& attribute : listed.attributes) {
    if (std::ranges::find(kUses, attribute) != std::end(kUses)) folder.use = attribute;
  }
  const auto is_same = [&](const ImapListed& other) { return other.name == listed.name; };
  folder.subscribed = std::ranges::any_of(subscribed, is_same);
  const auto status =
      DoOrReconnect(fmt::format("STATUS {} (UIDVALIDITY UIDNEXT)", *quoted), [&](ImapResponse& response) {
        if (!response.IsAtom(0, "STATUS")) return;
        folder.uid_validity = NumberBehind(response, "UIDVALIDITY");
        folder.uid_next = NumberBehind(response, "UIDNEXT");
      });
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(status));
  if (!status) {
    AddFault(fmt::format("{}: {}; its mail is left out", listed.name, status.error().message()));
    return {};
  }
  folders->push_back(std::move(folder));
  return {};
}

// ---- Mails ----

Result<> ImapSource::Select(const SourceFolder& folder) {
  if (selected_ == folder.place) return {};
  selected_.clear();
  std::optional<std::uint32_t> exists;
  std::uint32_t validity = 0;
  RETURN_IF_ERROR(DoOrReconnect(fmt::format("EXAMINE {}", QuoteImapName(folder.place).value_or("\"\"")),
                                [&](ImapResponse& response) {
                                  if (response.IsAtom(1, "EXISTS")) exists = Number(response.tokens[0].text);
                                  const std::uint32_t found = NumberBehind(response, "UIDVALIDITY");
                                  if (found != 0) validity = found;
                                }));
  if (!exists) return Error(Errc::kIo, "the server does not say how many messages it has");
  exists_ = *exists;
  if (validity != folder.uid_validity) {
    return Error(Errc::kInvalid, "its UIDVALIDITY has changed meanwhile; run the same command again");
  }
  selected_ = folder.place;
  return {};
}

Result<std::vector<SourceMail>> ImapSource::Mails(const SourceFolder& folder) {
  ASSIGN_OR_RETURN(ImapListing listing, ListMails(folder));
  for (const auto& [uid, error] : listing.undescribed)
    AddFault(fmt::format("{}, UID {}: {}", folder.place, uid, error.message()));
  if (!listing.trouble.empty()) AddFault(std::move(listing.trouble));
  return std::move(listing.mails);
}

Result<ImapListing> ImapSource::ListMails(const SourceFolder& folder) {
  RETURN_IF_ERROR(Select(folder));
  ImapListing listing;
  if (exists_ == 0) return listing;
  MailsByUid mails;
  const Result<> described = Describe(folder, "1:*", &mails);
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(described));
  if (!described || mails.size() != exists_) {
    const Result<> rest = DescribeRest(folder, &mails, &listing);
    RETURN_IF_ERROR(IgnoreUnlessOfConnection(rest));
    if (!rest) listing.trouble = fmt::format("{}: its list is incomplete: {}", folder.place, rest.error().message());
  }
  while (!mails.empty()) listing.mails.push_back(std::move(mails.extract(mails.begin()).mapped()));
  return listing;
}

// A server may have to open a message to tell its size, but not to tell its UID.
Result<> ImapSource::DescribeRest(const SourceFolder& folder, MailsByUid* mails, ImapListing* listing) {
  selected_.clear();  // For a current count.
  RETURN_IF_ERROR(Select(folder));
  const std::uint64_t count = exists_;
  std::set<std::uint32_t> uids;
  RETURN_IF_ERROR(DoOrReconnect("UID SEARCH ALL", [&](ImapResponse& response) {
    if (!response.IsAtom(0, "SEARCH")) return;
    for (const ImapToken& token : response.tokens) {
      if (const auto uid = Number(token.text); uid && uids.size() < options_.mails_max) uids.insert(*uid);
    }
  }));
  for (const std::uint32_t uid : uids) {
    if (mails->contains(uid)) continue;
    const Result<> described = Describe(folder, std::to_string(uid), mails);
    RETURN_IF_ERROR(IgnoreUnlessOfConnection(described));
    if (!mails->contains(uid)) {
      listing->undescribed.emplace(uid, WhyNotSent(described));
    } else if (mails->rbegin()->first == uid) {
      RETURN_IF_ERROR(IgnoreUnlessOfConnection(Describe(folder, fmt::format("{}:*", uid), mails)));
    }
  }
  if (uids.size() >= count) return {};
  return Error(Errc::kIo, fmt::format("the server counts {} messages and lists {}", count, uids.size()));
}

Result<> ImapSource::Describe(const SourceFolder& folder, const std::string& uids, MailsByUid* mails) {
  RETURN_IF_ERROR(Select(folder));
  const auto add = [&](ImapResponse& response) {
    if (response.IsAtom(1, "EXISTS")) exists_ = Number(response.tokens[0].text).value_or(0);
    auto fetched = ParseFetch(response);
    if (!fetched.has_value() || mails->size() >= options_.mails_max) return;
    if (!fetched->date_us && fetched->size_bytes == 0) return;  // A flag update, or a response that was cut short.
    SourceMail mail;
    mail.uid = fetched->uid;
    mail.offset = fetched->uid;  // Stays when the mail gets another UID here.
    mail.flags = std::move(fetched->flags);
    mail.date_us = fetched->date_us.value_or(0);
    mail.size_bytes = fetched->size_bytes;
    mail.place = fmt::format("{}, UID {}", folder.place, mail.uid);
    if (folder.mailbox == "INBOX") mail.uidl = options_.uidl_format.Format(folder.uid_validity, mail.uid);
    mail.origin = mail::DigestOf(fmt::format("imap {} {} {} {} {}", options_.url.host, options_.url.user, folder.place,
                                             folder.uid_validity, mail.uid));
    mails->emplace(fetched->uid, std::move(mail));
  };
  return DoOrReconnect(fmt::format("UID FETCH {} (UID FLAGS INTERNALDATE RFC822.SIZE)", uids), add);
}

Result<> ImapSource::Announce(const SourceFolder& folder, const std::vector<const SourceMail*>& mails) {
  fetched_.clear();
  if (mails.empty()) return {};
  std::vector<std::uint32_t> uids;
  for (const SourceMail* const mail : mails) uids.push_back(static_cast<std::uint32_t>(mail->offset));
  return FetchBodies(folder, std::move(uids));
}

Result<> ImapSource::FetchBodies(const SourceFolder& folder, std::vector<std::uint32_t> uids) {
  if (std::exchange(fetched_from_, folder.place) != folder.place) fetched_.clear();
  RETURN_IF_ERROR(Select(folder));
  std::ranges::sort(uids);
  return DoOrReconnect(fmt::format("UID FETCH {} (UID BODY.PEEK[])", fmt::join(uids, ",")),
                       [&](ImapResponse& response) {
                         auto fetched = ParseFetch(response);
                         if (!fetched.has_value() || !fetched->body.has_value()) return;
                         // Nothing but what was asked for is kept: a server must not fill our memory.
                         if (std::ranges::binary_search(uids, fetched->uid))
                           fetched_[fetched->uid] = *std::move(fetched->body);
                       });
}

Result<std::string> ImapSource::Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t) {
  const auto uid = static_cast<std::uint32_t>(mail.offset);
  const bool is_fetched = fetched_from_ == folder.place && fetched_.contains(uid);
  const Result<> fetch = is_fetched ? Result<>() : FetchBodies(folder, {uid});
  RETURN_IF_ERROR(IgnoreUnlessOfConnection(fetch));
  const auto found = fetched_.find(uid);
  if (found == fetched_.end()) return WhyNotSent(fetch);
  std::string bytes = std::move(found->second);
  fetched_.erase(found);
  return bytes;
}

}  // namespace transfer
