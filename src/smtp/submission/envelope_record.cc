#include "smtp/submission/envelope_record.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable.h"
#include "mail/address/address_domain.h"

namespace smtp {
namespace {

struct RecordReader {
  bool gets_sent_copy = false;
  std::set<std::string> archives{};  // The addresses under which it is an archive.

  bool Archives(const routing::AddressBook& book, std::string_view address) const {
    const auto is_own = [this](const std::string& archive) { return archives.contains(archive); };
    return !archives.empty() && std::ranges::any_of(book.ArchivesOf(mail::DomainOf(address)), is_own);
  }
};

std::string ReaderKeyOf(const routing::AddressBook& book, const mail::Recipient& recipient) {
  const auto address = mail::Address::Parse(recipient.address, mail::kStoredAddress);
  const std::string account = address ? book.AccountOf(*address) : std::string();
  return account.empty() ? recipient.address : account;
}

std::string InBrackets(std::string_view address) {
  return fmt::format("<{}>", base::ReplaceUnprintable(address, "?"));
}

std::string RecordFor(const routing::AddressBook& book, const RecordedEnvelope& envelope, const RecordReader& reader) {
  const bool is_of_sender = reader.gets_sent_copy ||
                            (!envelope.account.empty() && reader.Archives(book, envelope.account)) ||
                            (envelope.is_sender_ours && reader.Archives(book, envelope.sender));
  std::set<std::string> shown;
  for (const mail::Recipient& recipient : envelope.recipients) {
    if (mail::RulesOf(recipient.role).is_hidden_from_sender) continue;
    const std::string_view named = mail::SentTo(recipient);
    if (is_of_sender || reader.Archives(book, named)) shown.insert(InBrackets(named));
    // An alias may lead through another company's alias, whose members are not for this archive to know.
    if (reader.Archives(book, recipient.address)) shown.insert(InBrackets(recipient.address));
  }
  if (shown.empty()) shown.insert("undisclosed-recipients:;");
  const bool shows_account = is_of_sender && !envelope.account.empty();
  return fmt::format("X-Envelope-From: {}{}\r\n{}: {}\r\n", InBrackets(envelope.sender),
                     shows_account ? fmt::format(" (account {})", InBrackets(envelope.account)) : "", kEnvelopeToField,
                     fmt::join(shown, ",\r\n "));
}

}  // namespace

RecordedEnvelope EnvelopeToRecord(const SubmissionContext& context, const Transaction& transaction) {
  RecordedEnvelope envelope{.sender = transaction.sender(),
                            .account = std::string(context.account),
                            .is_sender_ours = context.is_trusted() && !context.settings->lmtp};
  for (const Accepted& accepted : transaction.recipients()) {
    if (transaction.archives().contains(accepted.recipient.address))
      envelope.archives.push_back(static_cast<std::uint32_t>(envelope.recipients.size()));
    envelope.recipients.push_back(accepted.recipient);
  }
  return envelope;
}

std::string RecordForSender(const routing::AddressBook& book, const RecordedEnvelope& envelope) {
  return RecordFor(book, envelope, {.gets_sent_copy = true});
}

EnvelopeRecords RecordForCopies(const routing::AddressBook& book, const RecordedEnvelope& envelope) {
  std::map<std::string, RecordReader> readers;
  for (std::uint32_t i = 0; i < envelope.recipients.size(); ++i) {
    const mail::Recipient& recipient = envelope.recipients[i];
    if (recipient.role == mail::Role::kPolicyCopy) {
      readers[ReaderKeyOf(book, recipient)].gets_sent_copy = true;
    } else if (std::ranges::binary_search(envelope.archives, i)) {
      std::set<std::string>& archives = readers[ReaderKeyOf(book, recipient)].archives;
      archives.insert({recipient.address, book.OtherAddressOf(recipient.address).value_or(recipient.address)});
    }
  }
  std::map<std::string, std::string> fields;
  for (const auto& [key, reader] : readers) fields[key] = RecordFor(book, envelope, reader);
  // An account gets one copy, by whichever of its recipients comes first. All members read a team's Sent folder.
  EnvelopeRecords records;
  for (std::uint32_t i = 0; !fields.empty() && i < envelope.recipients.size(); ++i) {
    const auto own = fields.find(ReaderKeyOf(book, envelope.recipients[i]));
    if (own != fields.end() && envelope.recipients[i].role != mail::Role::kTeamSentCopy) records[i] = own->second;
  }
  return records;
}

}  // namespace smtp
