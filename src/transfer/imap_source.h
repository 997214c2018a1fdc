// ImapSource: a running IMAP server (RFC 3501) as a source of mail. docs/reference/import-export.md.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "net/client_socket.h"
#include "pop3/proto/uidl_format.h"
#include "transfer/imap_reader.h"
#include "transfer/mail_source.h"

namespace transfer {

// "imap://user@host:port" or "imaps://...": the user may be percent-encoded.
struct ImapUrl {
  std::string user;
  std::string host;
  std::uint16_t port = 0;
  bool is_tls = false;
};
// Errors: kInvalid.
base::Result<ImapUrl> ParseImapUrl(std::string_view text);

struct ImapSourceOptions {
  ImapUrl url;
  std::string password;
  bool verifies_tls = true;
  std::string ca_file;
  bool allows_plaintext = false;  // To a host that is not this one, if it offers no TLS.
  pop3::UidlFormat uidl_format;   // Of the POP3 server beside it.
  ImapReaderOptions reader;
  std::uint64_t mails_max = 20'000'000;
  // Not null: for a node. Even a server on this machine must have TLS, and advice names keys in place of options.
  net::SocketBreaker* breaker = nullptr;
};

struct ImapListing {
  std::vector<SourceMail> mails;                     // By UID.
  std::map<std::uint32_t, base::Error> undescribed;  // The UIDs whose flags, date and size the server does not give.
  std::string trouble;                               // If not empty, the folder may have further messages.
};

// Reads with EXAMINE and BODY.PEEK: nothing changes there. Thread: one; calls block. Memory: about 300 bytes a mail of
// the folder at work, and the mails that were announced.
//
// Servers drop the connection at a message that they cannot read, so it connects again. An error for which
// IsOfConnection() holds means that this failed, or that the server asks for a pause. Any other error concerns one
// message or folder, and is kBusy if the server calls it temporary.
class ImapSource final : public MailSource {
 public:
  // Connects, encrypts and logs in. Errors: kDenied (password, certificate, no TLS), kClosed, kTimeout, kNotFound, kIo.
  static base::Result<ImapSource> Open(ImapSourceOptions options);
  // Its two steps. LogIn() fails with kDenied for a wrong password alone, and with kBusy if the server cannot check it.
  static base::Result<ImapSource> Connect(ImapSourceOptions options);
  base::Result<> LogIn();
  // Replaces the breaker of the options, for the calls that follow.
  void WatchWith(net::SocketBreaker* breaker);

  base::Result<std::vector<SourceFolder>> Folders() override;
  base::Result<std::vector<SourceMail>> Mails(const SourceFolder& folder) override;
  // The same, but what is left out is in the result, and not among the faults.
  base::Result<ImapListing> ListMails(const SourceFolder& folder);
  base::Result<> Announce(const SourceFolder& folder, const std::vector<const SourceMail*>& mails) override;
  base::Result<std::string> Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) override;

 private:
  explicit ImapSource(ImapSourceOptions options) : options_(std::move(options)), reader_(options_.reader) {}

  base::Result<ImapResponse> Receive();
  // Sends a command and hands `visit` each untagged response; returns at its OK. Errors: kDenied (NO, with the server's
  // words), kInvalid (BAD), kBusy (a temporary NO or BAD), kLimit (throttled), kClosed, kTimeout.
  template <class Visit>
  base::Result<> Do(const std::string& command, Visit visit);
  base::Result<> Do(const std::string& command);
  // Do() for a command about a folder or its messages, with the errors that the class describes.
  template <class Visit>
  base::Result<> DoOrReconnect(const std::string& command, Visit visit);
  base::Result<> Begin();
  base::Result<> ReadCapabilities();
  bool Can(std::string_view capability) const;
  base::Result<std::vector<ImapListed>> List(std::string_view command);
  base::Result<> AddFolder(const ImapListed& listed, const std::vector<ImapListed>& subscribed,
                           std::vector<SourceFolder>* folders);
  base::Result<> Select(const SourceFolder& folder);
  using MailsByUid = std::map<std::uint32_t, SourceMail>;
  base::Result<> Describe(const SourceFolder& folder, const std::string& uids, MailsByUid* mails);
  base::Result<> DescribeRest(const SourceFolder& folder, MailsByUid* mails, ImapListing* listing);
  base::Result<> FetchBodies(const SourceFolder& folder, std::vector<std::uint32_t> uids);

  ImapSourceOptions options_;
  std::unique_ptr<net::ClientSocket> socket_;
  ImapReader reader_;
  std::vector<std::string> capabilities_;
  std::uint64_t commands_ = 0;
  std::string selected_;
  std::uint64_t exists_ = 0;                                // Mails of the selected mailbox.
  std::string fetched_from_;                                // The folder of `fetched_`.
  std::unordered_map<std::uint32_t, std::string> fetched_;  // By UID: announced, not yet read.
};

}  // namespace transfer
