#include "deliver/local/outside_marking.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "mail/header/header.h"
#include "mail/outside_mark.h"
#include "smtp/submission/outside_mail.h"

namespace deliver {
namespace {

constexpr std::uint64_t kHeaderBytesMax = 256u << 10;

bool IsFromOutside(const ScriptDelivery::World& world, const mail::Envelope& envelope) {
  return accounts::MayHaveMailPolicies(world.submission_services->mail->site_table()) &&
         smtp::IsFromOutside(*world.submission_settings, *world.tables(),
                             {envelope.client_ip, envelope.auth_account, envelope.origin});
}

// The fields that are complete within the first `limit` bytes of a mail.
std::string_view WholeFieldsIn(std::string_view text, std::size_t limit) {
  std::size_t end = 0;
  mail::HeaderReader reader(text.substr(0, limit));
  while (reader.Next() && reader.position() < limit) end = reader.position();
  return text.substr(0, end);
}

}  // namespace

bool MayBeMarked(const ScriptDelivery::World& world, const mail::Envelope& envelope, const std::string& account) {
  return IsFromOutside(world, envelope) && smtp::MayMarkOutsideMail(world.submission_services->mail, account);
}

accounts::OutsideMarkRule MarkOf(const ScriptDelivery::World& world, const ScriptedMail& mail, store::AccountId id) {
  using accounts::OutsideMarkRule;
  const mail::Envelope& envelope = mail.claim->envelope;
  if (!IsFromOutside(world, envelope)) return OutsideMarkRule::kOff;
  const OutsideMarkRule rule =
      accounts::PolicyOf(world.submission_services->mail->site_table(), mail.account, id).outside_mark();
  if (rule != OutsideMarkRule::kSubject) return rule;
  // An archive keeps the mail as it came.
  return mail::IsArchive(envelope.recipients[mail.recipient].role) ? OutsideMarkRule::kWebmail : rule;
}

async::Task<base::Result<sieve::EditedHeader>> TagSubject(ClaimedBytes* bytes, const sieve::EditedHeader* edited) {
  sieve::EditedHeader header;
  if (edited != nullptr) {
    header = *edited;
  } else {
    ASSIGN_OR_CO_RETURN(header.fields, co_await bytes->ReadStart(kHeaderBytesMax));
    header.fields.resize(mail::HeaderSize(header.fields));
    header.replaced_bytes = header.fields.size();
  }
  const std::string_view fields = WholeFieldsIn(header.fields, kHeaderBytesMax);
  header.fields = mail::WithOutsideTag(fields) + header.fields.substr(fields.size());
  co_return header;
}

}  // namespace deliver
