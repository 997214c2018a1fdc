#include "transfer/pst/pst_header.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/printable.h"
#include "base/text.h"
#include "mail/address/address.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"

namespace transfer {
namespace {

using PstPeople = std::vector<mail::NamedAddress>;

// [MS-OXOMSG] §2.2.1.3: each reply adds five bytes to the index of its parent.
constexpr std::size_t kConversationRootBytes = 22;
constexpr std::size_t kConversationStepBytes = 5;

// Returns an empty text if `text` is none.
std::string AsInternetAddress(std::string_view text) {
  text = mail::Trim(text);
  const bool is_valid =
      mail::Address::Parse(text, {.utf8 = true, .underscores = true, .misplaced_dots = true}).has_value();
  return is_valid ? std::string(text) : "";
}

// Exchange and archiving programs write fields such as "To: Lee, Ann </O=FIRM/CN=ANN>".
bool HasOnlyInternetAddresses(std::string_view body) {
  const std::vector<mail::ListedAddress> list = mail::ParseAddressList(body);
  return !list.empty() && std::ranges::none_of(list, [](const mail::ListedAddress& one) {
    return one.host == mail::kMissingHost || one.mailbox == mail::kMissingMailbox;
  });
}

std::string TransportHeaderOf(const PstObject& message) {
  return mail::WithCrlf(mail::Trim(message.Text(Pid::kTransportHeader, message.Charset())));
}

// Takes a text that ends with a NUL character.
std::string TakeEntryText(std::string_view* bytes, bool is_unicode, std::string_view charset) {
  const std::string_view end("\0\0", is_unicode ? 2 : 1);
  std::size_t size = 0;
  while (size < bytes->size() && !bytes->substr(size).starts_with(end)) size += end.size();
  std::string text = DecodePstText(bytes->substr(0, size), is_unicode, charset);
  bytes->remove_prefix(std::min(size + end.size(), bytes->size()));
  return text;
}

class PstHeader {
 public:
  PstHeader(const PstObject* message, const PstDirectory* directory, PstLosses* losses)
      : message_(*message), directory_(*directory), losses_(losses), charset_(message->Charset()) {}

  std::string Compose(std::span<const PstObject> recipients) && {
    fields_ = TransportHeaderOf(message_);
    for (const std::string_view name : {"", "MIME-Version", "Content-Type", "Content-Transfer-Encoding",
                                        "Content-Disposition", "Content-ID", "Content-Length", "Content-MD5"}) {
      Remove(name);
    }
    AddSenders();
    AddPeople("To", RecipientsOf(recipients, 1, Pid::kDisplayTo), PstLoss::kRecipientAddress);
    AddPeople("Cc", RecipientsOf(recipients, 2, Pid::kDisplayCc), PstLoss::kRecipientAddress);
    AddPeople("Bcc", RecipientsOf(recipients, 3, Pid::kDisplayBcc), PstLoss::kRecipientAddress);
    AddPeople("Reply-To", ReplyAddresses(), PstLoss::kSenderAddress);
    if (!Has("Subject")) fields_ += mail::FormatTextField("Subject", SubjectOfPstMessage(message_));
    AddDate();
    AddThread();
    AddMarks();
    return std::move(fields_);
  }

 private:
  std::string Text(Pid id) const { return message_.Text(id, charset_); }
  bool Has(std::string_view name) const { return mail::FindHeader(fields_, name).has_value(); }

  // The empty name stands for lines that are no fields.
  void Remove(std::string_view name) {
    std::string kept;
    mail::HeaderReader reader(fields_);
    while (const auto field = reader.Next()) {
      if (!mail::EqualsIgnoreCase(field->name, name)) kept += field->raw;
    }
    fields_ = std::move(kept);
  }

  void AddIfMissing(std::string_view name, std::string_view value) {
    if (!value.empty() && !Has(name)) fields_ += mail::FormatField(name, value);
  }

  // `address` is of any kind.
  mail::NamedAddress Person(std::string_view name, const std::string& address, std::string_view smtp_address) const {
    std::string found = AsInternetAddress(smtp_address);
    if (found.empty()) found = AsInternetAddress(address);
    if (found.empty()) found = directory_.InternetAddressOf(address);
    if (name.empty() && found.empty()) name = address;
    return {.name = name == found ? "" : base::ReplaceUnprintable(name, " "), .address = std::move(found)};
  }

  void AddSenders() {
    const auto sender = Person(Text(Pid::kSenderName), Text(Pid::kSenderAddress), Text(Pid::kSenderSmtpAddress));
    auto author = Person(Text(Pid::kAuthorName), Text(Pid::kAuthorAddress), Text(Pid::kAuthorSmtpAddress));
    const bool is_author_unknown = author.name.empty() && author.address.empty();
    if (is_author_unknown) author = sender;
    if (!Has("From") && !sender.address.empty() && !mail::EqualsIgnoreCase(sender.address, author.address))
      AddPeople("Sender", {sender}, PstLoss::kSenderAddress);
    AddPeople("From", {author}, PstLoss::kSenderAddress);
  }

  // `names` has what Outlook shows in the field, which is all there is if the table of recipients is missing.
  PstPeople RecipientsOf(std::span<const PstObject> recipients, std::uint32_t type, Pid names) const {
    constexpr std::uint32_t kTypeMask = 0xf;  // The upper bits mark a mail that is sent again.
    PstPeople people;
    for (const PstObject& row : recipients) {
      if ((row.Number(Pid::kRecipientType).value_or(1) & kTypeMask) != type) continue;
      people.push_back(Person(row.Text(Pid::kDisplayName, charset_), row.Text(Pid::kAddress, charset_),
                              row.Text(Pid::kSmtpAddress, charset_)));
    }
    const std::string shown = recipients.empty() ? Text(names) : "";
    for (std::string_view rest = shown; !rest.empty();)
      people.push_back(Person("", std::string(mail::Trim(base::TakeUntil(&rest, ';'))), ""));
    return people;
  }

  // A FlatEntryList ([MS-OXCDATA] §2.3.3) of one-off entries (§2.2.5.1) and entries of Exchange (§2.2.5.2).
  PstPeople ReplyAddresses() const {
    constexpr std::string_view kOneOffProvider = "\x81\x2b\x1f\xa4";
    constexpr std::uint16_t kIsUnicode = 0x8000;
    PstPeople people;
    base::Decoder list(message_.Bytes(Pid::kReplyEntries));
    for (list.U64(); list.remaining() > 0;) {
      const std::uint32_t size_bytes = list.U32();
      base::Decoder entry(list.Raw(size_bytes));
      list.Raw((4 - size_bytes % 4) % 4);
      entry.U32();
      const bool is_one_off = entry.Raw(16).starts_with(kOneOffProvider);
      entry.Raw(is_one_off ? 2 : 6);
      const bool is_unicode = (entry.U16() & kIsUnicode) != 0 && is_one_off;
      std::string_view texts = entry.Rest();
      const std::string name = is_one_off ? TakeEntryText(&texts, is_unicode, charset_) : "";
      if (is_one_off) TakeEntryText(&texts, is_unicode, charset_);  // The kind of the address.
      people.push_back(Person(name, TakeEntryText(&texts, is_unicode, charset_), ""));
    }
    return people;
  }

  void AddPeople(std::string_view name, const PstPeople& people, PstLoss loss) {
    if (HasOnlyInternetAddresses(mail::FindHeader(fields_, name).value_or(""))) return;
    std::string list;
    for (const mail::NamedAddress& person : people) {
      if (person.name.empty() && person.address.empty()) continue;
      if (person.address.empty()) losses_->insert(loss);
      list += (list.empty() ? "" : ", ") + mail::FormatAddress(person);
    }
    if (list.empty()) return;
    Remove(name);
    fields_ += mail::FormatField(name, list);
  }

  void AddDate() {
    if (mail::ParseDate(mail::FindHeader(fields_, "Date").value_or(""))) return;
    for (const Pid id : {Pid::kSubmitTime, Pid::kDeliveryTime, Pid::kCreationTime}) {
      if (const auto time = message_.Time(id)) {
        Remove("Date");
        return AddIfMissing("Date", mail::FormatDate(*time));
      }
    }
  }

  void AddThread() {
    const std::string_view index = message_.Bytes(Pid::kConversationIndex);
    AddIfMissing("Message-ID", Text(Pid::kMessageId));
    AddIfMissing("In-Reply-To", Text(Pid::kInReplyTo));
    AddIfMissing("References", Text(Pid::kReferences));
    if (!Has("References")) AddIfMissing("In-Reply-To", directory_.ParentOf(index));
    // The field cannot be folded.
    if (constexpr std::size_t kIndexBytesMax = 600; index.size() <= kIndexBytesMax)
      AddIfMissing("Thread-Index", base::EncodeBase64(index));
  }

  // RFC 2156 §5.3.4.
  void AddMarks() {
    const std::optional<std::uint32_t> importance = message_.Number(Pid::kImportance);
    if (importance == 0u) AddIfMissing("Importance", "low");
    if (importance == 2u) AddIfMissing("Importance", "high");
    const std::optional<std::uint32_t> sensitivity = message_.Number(Pid::kSensitivity);
    if (sensitivity == 1u) AddIfMissing("Sensitivity", "Personal");
    if (sensitivity == 2u) AddIfMissing("Sensitivity", "Private");
    if (sensitivity == 3u) AddIfMissing("Sensitivity", "Company-Confidential");
  }

  const PstObject& message_;
  const PstDirectory& directory_;
  PstLosses* losses_;
  std::string charset_;
  std::string fields_;
};

}  // namespace

void PstDirectory::Learn(const PstItem& item) {
  constexpr std::pair<Pid, Pid> kSamePerson[] = {{Pid::kAddress, Pid::kSmtpAddress},
                                                 {Pid::kSenderAddress, Pid::kSenderSmtpAddress},
                                                 {Pid::kAuthorAddress, Pid::kAuthorSmtpAddress},
                                                 {Pid::kReceivedByAddress, Pid::kReceivedBySmtpAddress},
                                                 {Pid::kReceivedForAddress, Pid::kReceivedForSmtpAddress},
                                                 {Pid::kCreatorAddress, Pid::kCreatorSmtpAddress},
                                                 {Pid::kModifierAddress, Pid::kModifierSmtpAddress}};
  for (const PstObject& object : item.objects) {
    for (const auto& [own, smtp] : kSamePerson) AddAddress(object.Text(own, ""), object.Text(smtp, ""));
    if (object.kind != PstObject::Kind::kMessage) continue;
    const auto from = mail::ParseAddressList(mail::FindHeader(TransportHeaderOf(object), "From").value_or(""));
    if (from.size() == 1 && from.front().host != mail::kMissingHost && from.front().mailbox != mail::kMissingMailbox) {
      AddAddress(object.Text(Pid::kAuthorAddress, ""),
                 from.front().mailbox.value_or("") + "@" + from.front().host.value_or(""));
    }
    const std::string_view index = object.Bytes(Pid::kConversationIndex);
    std::string id = object.Text(Pid::kMessageId, "");
    if (index.size() >= kConversationRootBytes && !id.empty()) message_ids_.emplace(index, std::move(id));
  }
}

void PstDirectory::AddAddress(std::string_view exchange_address, std::string internet_address) {
  if (!exchange_address.starts_with('/')) return;
  internet_address = AsInternetAddress(internet_address);
  if (!internet_address.empty()) addresses_.emplace(mail::LowerAscii(exchange_address), std::move(internet_address));
}

std::string_view PstDirectory::InternetAddressOf(std::string_view exchange_address) const {
  const auto found = addresses_.find(mail::LowerAscii(exchange_address));
  return found != addresses_.end() ? std::string_view(found->second) : std::string_view();
}

std::string_view PstDirectory::ParentOf(std::string_view conversation_index) const {
  if (conversation_index.size() < kConversationRootBytes + kConversationStepBytes) return {};
  conversation_index.remove_suffix(kConversationStepBytes);
  const auto found = message_ids_.find(conversation_index);
  return found != message_ids_.end() ? std::string_view(found->second) : std::string_view();
}

std::string ComposePstHeader(const PstObject& message, std::span<const PstObject> recipients,
                             const PstDirectory& directory, PstLosses* losses) {
  return PstHeader(&message, &directory, losses).Compose(recipients);
}

// [MS-PST] §2.5.3.1.1.1: two characters before the subject may give the length of a prefix such as "RE: ".
std::string SubjectOfPstMessage(const PstObject& message) {
  std::string subject = message.Text(Pid::kSubject, message.Charset());
  if (subject.size() >= 2 && subject[0] == '\x01' && !mail::IsHighByte(subject[1])) subject.erase(0, 2);
  return subject;
}

}  // namespace transfer
