#include "deliver/signing/mail_signer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "async/turn.h"
#include "deliver/signing/arc_statement.h"
#include "filter/sender/arc/arc_chain.h"
#include "mail/address/address.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/submitted_field.h"

namespace deliver {

using base::Result;

namespace {

// A mail with a longer header goes unsigned.
constexpr std::size_t kHeaderBytesMax = 512u << 10;
constexpr std::string_view kHeaderEnd = "\r\n\r\n";

// A mail as its signature sees it: the header whole, the body in pieces.
struct LeavingHeader {
  std::string header;      // With its empty line, if the mail has one.
  std::string body_begin;  // What was read behind it.
  bool is_too_long = false;
};

async::Task<Result<LeavingHeader>> ReadHeader(smtp::LeavingMail* mail) {
  LeavingHeader read;
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await mail->Next());
    const std::size_t looked_at = read.header.size() - std::min(read.header.size(), kHeaderEnd.size() - 1);
    read.header += piece;
    const std::size_t end = read.header.find(kHeaderEnd, looked_at);
    if (end != std::string::npos) {
      read.body_begin = read.header.substr(end + kHeaderEnd.size());
      read.header.resize(end + kHeaderEnd.size());
      co_return read;
    }
    read.is_too_long = read.header.size() > kHeaderBytesMax;
    if (piece.empty() || read.is_too_long) co_return read;
  }
}

}  // namespace

// The place of a signature in the table while it is made. One that was not made, because its mail could not be read or
// the task was cancelled, is left to the next who asks.
class MailSigner::Making {
 public:
  Making(MailSigner* signer, std::string name) : signer_(signer), name_(std::move(name)) {
    signature_->made = std::make_shared<async::Notifier>(signer->world_.executor);
    signer->signatures_.Touch(name_) = signature_;
  }
  ~Making() {
    if (!signature_->is_made) {
      signer_->signatures_.EraseIf([this](const std::string&, const auto& other) { return other == signature_; });
    }
    signature_->made->NotifyAll();
  }
  Making(const Making&) = delete;
  Making& operator=(const Making&) = delete;

  void End(std::string fields) {
    signature_->fields = std::move(fields);
    signature_->is_made = true;
  }

 private:
  MailSigner* signer_;
  std::string name_;
  std::shared_ptr<Signature> signature_ = std::make_shared<Signature>();
};

async::Task<Result<std::string>> MailSigner::Sign(const queue::Claim* claim, smtp::LeavingMail* mail) {
  if (world_.keys->is_empty()) co_return std::string();
  const std::string forwarder = world_.forwarding->SealingDomain(*claim);
  if (forwarder.empty() && !IsOurs(claim->envelope)) co_return std::string();
  const Way way{.forwarder = forwarder, .may_be_forwarded = MayBeForwarded(*claim)};
  // The copy for a member of a list has fields of its own, which the signature covers (RFC 8058 §4).
  const auto has_own_fields = [claim](std::uint32_t i) {
    return !mail::OwnFieldsOf(claim->envelope.recipients[i]).empty();
  };
  if (std::ranges::any_of(claim->recipients, has_own_fields)) {
    ASSIGN_OR_CO_RETURN(std::string own, co_await Make(&claim->envelope, way, mail));
    if (!own.empty()) world_.signed_mails->Add();
    co_return own;
  }
  const std::string name = fmt::format("{} {} {} {} {}", claim->id.ToString(), world_.keys->version(),
                                       mail->is_converted(), way.may_be_forwarded, forwarder);
  for (;;) {
    const std::shared_ptr<Signature>* const found = signatures_.Find(name);
    if (found == nullptr) break;
    const std::shared_ptr<Signature> signature = *found;
    if (signature->is_made) co_return signature->fields;
    co_await signature->made->Wait();
  }
  Making making(this, name);
  ASSIGN_OR_CO_RETURN(std::string fields, co_await Make(&claim->envelope, way, mail));
  if (fields.starts_with(filter::sender::kArcSeal)) {
    world_.forwarding->CountSealed();
  } else if (!fields.empty()) {
    world_.signed_mails->Add();
  }
  making.End(fields);
  co_return fields;
}

async::Task<Result<std::string>> MailSigner::SignAsForwarder(const queue::Claim* claim, smtp::LeavingMail* mail) {
  if (world_.keys->is_empty()) co_return std::string();
  ASSIGN_OR_CO_RETURN(std::string fields,
                      co_await Make(&claim->envelope, Way{.forwarder = {}, .has_our_author = true}, mail));
  if (!fields.empty()) world_.signed_mails->Add();
  co_return fields;
}

bool MailSigner::IsOurs(const mail::Envelope& envelope) const {
  return !envelope.auth_account.empty() || envelope.client_ip.empty() || world_.is_trusted(envelope.client_ip);
}

// A server that may relay may be a filter, which hands on what strangers have sent to an address of ours.
bool MailSigner::MayBeForwarded(const queue::Claim& claim) const {
  const mail::Envelope& envelope = claim.envelope;
  if (!envelope.auth_account.empty() || envelope.client_ip.empty()) return false;
  return world_.forwarding->MayBeLedAway(claim);
}

async::Task<Result<std::string>> MailSigner::Make(const mail::Envelope* envelope, Way way,
                                                  smtp::LeavingMail* mail) const {
  ASSIGN_OR_CO_RETURN(LeavingHeader read, co_await ReadHeader(mail));
  const Pen pen = read.is_too_long ? nullptr : PenFor(*envelope, way, read.header);
  if (!pen) co_return std::string();
  filter::sender::SignedBody body;
  async::Turn turn;
  for (std::string piece = std::move(read.body_begin);;) {
    body.Add(piece);
    if (turn.IsOver()) co_await turn.Pass();
    ASSIGN_OR_CO_RETURN(piece, co_await mail->Next());
    if (piece.empty()) break;
  }
  co_return co_await world_.worker->Run([pen, header = std::move(read.header), digest = body.Finish(),
                                         now = world_.clock->WallNow()] { return pen(header, digest, now); });
}

MailSigner::Pen MailSigner::PenFor(const mail::Envelope& envelope, const Way& way, const std::string& header) const {
  const bool begins_here = IsOurs(envelope) && (!way.may_be_forwarded || mail::BeginsHere(header));
  if (begins_here || way.has_our_author) return PenOfSigners(envelope, header);
  return way.forwarder.empty() ? nullptr : PenOfSealer(way.forwarder, envelope.fields);
}

MailSigner::Pen MailSigner::PenOfSigners(const mail::Envelope& envelope, const std::string& header) const {
  const std::string domain = AuthorDomain(header);
  if (domain.empty()) return nullptr;
  std::vector<KeyRing::Signer> signers = world_.keys->SignersOf(domain);
  const bool is_of_node = envelope.auth_account.empty() && envelope.client_ip.empty();
  if (signers.empty() && is_of_node && mail::EqualsIgnoreCase(domain, world_.hostname)) {
    signers = world_.keys->SignersOf(world_.postmaster_domain);
  }
  if (signers.empty()) return nullptr;
  return [signers](const std::string& signed_header, const filter::sender::BodyDigest& body, base::WallTime now) {
    std::string fields;
    for (const KeyRing::Signer& signer : signers) fields += signer->Sign(signed_header, body, now);
    return fields;
  };
}

MailSigner::Pen MailSigner::PenOfSealer(const std::string& forwarder, const std::string& fields) const {
  const std::optional<ArcStatement> statement = ArcStatement::Of(fields);
  if (!statement.has_value()) return nullptr;
  for (const KeyRing::Signer& signer : world_.keys->SignersOf(forwarder)) {
    const auto sealer = filter::sender::ArcSealer::Make(*signer);
    if (!sealer) continue;  // Of a type that few know.
    return [statement, sealer = *sealer](const std::string& header, const filter::sender::BodyDigest& body,
                                         base::WallTime now) { return statement->Seal(sealer, header, body, now); };
  }
  return nullptr;
}

std::string AuthorDomain(std::string_view header) {
  const std::vector<std::string_view> from = mail::FindHeaders(header, "From");
  if (from.size() != 1) return {};
  std::string domain;
  for (const mail::ListedAddress& address : mail::ParseAddressList(from.front(), 100)) {
    if (!address.host.has_value()) continue;  // The begin or end of a group.
    if (*address.host == mail::kMissingHost) return {};
    const auto canonical = mail::CanonicalDomain(*address.host, {.utf8 = true, .underscores = true});
    if (!canonical || (!domain.empty() && domain != *canonical)) return {};
    domain = *canonical;
  }
  return domain;
}

}  // namespace deliver
