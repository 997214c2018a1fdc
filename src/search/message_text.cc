#include "search/message_text.h"

#include <algorithm>
#include <array>
#include <utility>

#include "filter/decoder/documents/document_decoder.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/mime/file_name.h"
#include "mail/mime/mime.h"
#include "mail/mime/structure_scanner.h"
#include "mail/text/search_text.h"
#include "mail/text/text.h"
#include "mail/wrappers/unpacked_message.h"

namespace search {
namespace {

mail::MimePart ScanAsSearchDoes(std::string_view message) {
  if (message.size() <= kWholeMessageBytesMax) return mail::ScanMime(message);
  mail::StructureScanner scanner;
  scanner.Add(message);
  scanner.End();
  while (scanner.Step(message.size())) {
  }
  return scanner.Take();
}

// Nothing: the header is longer than the MIME parser's limit. Header keys would see fields that the structure lacks.
std::optional<mail::MimePart> StructureOf(std::string_view message) {
  mail::MimePart root = ScanAsSearchDoes(message);
  if (root.header.size != mail::HeaderSize(message)) return std::nullopt;
  return root;
}

bool IsAddressField(std::string_view name) {
  constexpr std::array<std::string_view, 4> kNames = {"from", "to", "cc", "bcc"};
  return std::ranges::any_of(kNames, [name](std::string_view one) { return mail::EqualsIgnoreCase(name, one); });
}

void AppendAddressFields(std::string_view header, std::string* text) {
  mail::HeaderReader fields(header);
  while (const auto field = fields.Next()) {
    if (IsAddressField(field->name)) text->append(mail::FoldForSearch(DecodeAddressText(field->body))) += '\n';
  }
}

// Software writes these parts about a message, so they hold nothing that a person has attached.
bool IsSignatureOrStatus(std::string_view type) {
  constexpr auto kTypes = std::to_array<std::string_view>(
      {"application/pgp-signature", "application/pkcs7-signature", "application/x-pkcs7-signature",
       "message/delivery-status", "message/global-delivery-status", "message/disposition-notification",
       "message/global-disposition-notification"});
  return std::ranges::find(kTypes, type) != kTypes.end();
}

void AppendOpaqueFiles(const mail::MimePart& part, std::vector<std::string>* names) {
  for (const mail::MimePart& child : part.children) AppendOpaqueFiles(child, names);
  if (!part.children.empty() || part.body.size == 0 || mail::HasSearchText(part) || mail::IsUnpackedWrapper(part))
    return;
  const std::string type = part.type + '/' + part.subtype;
  const std::string name = mail::DecodeFileName(part);
  if (!IsSignatureOrStatus(type) && !filter::decoder::MayBeDocument(type, name))
    names->push_back(name.empty() ? type : name);
}

// Of a message and of what its wrappers hold. Borrows the message.
class PartTexts {
 public:
  PartTexts(std::string_view message, mail::MimePart root)
      : message_(message), unpacked_(std::move(root), message.size()) {
    unpacked_.Complete(message);
  }

  const mail::MimePart& root() const { return unpacked_.root(); }

  void AppendPart(const mail::MimePart& part, std::string* text) const {
    if (text->size() > kMessageTextBytesMax) return;
    mail::HeaderReader fields(unpacked_.BytesOf(part.header, message_));
    while (const auto field = fields.Next()) text->append(mail::FoldForSearch(mail::DecodeFieldText(*field))) += '\n';
    AppendContent(part, text);
  }

  void AppendContent(const mail::MimePart& part, std::string* text) const {
    for (const mail::MimePart& child : part.children) AppendPart(child, text);
    if (!mail::HasSearchText(part)) return;
    const std::string_view body = unpacked_.BytesOf(part.body, message_);
    mail::PartSearchText folded(part);
    for (std::size_t at = 0; at < body.size() && text->size() <= kMessageTextBytesMax; at += kTextPieceBytes) {
      text->append(folded.Add(body.substr(at, kTextPieceBytes)));
    }
    text->append(folded.Finish()) += '\n';
  }

  void AppendDocuments(const mail::MimePart& part, std::vector<AttachedDocument>* files) const {
    for (const mail::MimePart& child : part.children) AppendDocuments(child, files);
    if (!part.children.empty() || part.body.size == 0 || files->size() > kMessageDocumentsMax) return;
    std::string name = mail::DecodeFileName(part);
    if (!filter::decoder::MayBeDocument(part.type + '/' + part.subtype, name)) return;
    const std::string_view body = files->size() < kMessageDocumentsMax ? unpacked_.BytesOf(part.body, message_) : "";
    mail::MimePart alone = part;
    alone.body = {.size = body.size()};
    files->push_back({.digest = {}, .bytes = mail::DecodePartBytes(body, alone), .name = std::move(name)});
  }

 private:
  std::string_view message_;
  mail::UnpackedMessage unpacked_;
};

}  // namespace

std::optional<std::string> FoldedTextOf(std::string_view message) {
  std::optional<mail::MimePart> root = StructureOf(message);
  if (!root.has_value()) return std::nullopt;
  std::string text;
  AppendAddressFields(message.substr(0, root->header.size), &text);
  const PartTexts texts(message, *std::move(root));
  texts.AppendPart(texts.root(), &text);
  if (text.size() > kMessageTextBytesMax) return std::nullopt;
  return text;
}

bool IsShownField(std::string_view name) {
  return IsAddressField(name) || mail::EqualsIgnoreCase(name, "subject");
}

bool IsInShownText(std::string_view name) {
  return IsShownField(name) || mail::EqualsIgnoreCase(name, "message-id");
}

std::optional<ShownText> ShownTextOf(std::string_view message) {
  std::optional<mail::MimePart> root = StructureOf(message);
  if (!root.has_value()) return std::nullopt;
  const std::string_view header = message.substr(0, root->header.size);
  ShownText shown;
  AppendAddressFields(header, &shown.addresses);
  mail::HeaderReader fields(header);
  while (const auto field = fields.Next()) {
    if (!IsInShownText(field->name)) continue;
    std::string& text = IsShownField(field->name) ? shown.text : shown.addresses;
    text.append(mail::FoldForSearch(mail::DecodeHeaderText(field->body))) += '\n';
  }
  shown.addresses += mail::FoldForSearch(mail::DecodeFileName(*root));
  const PartTexts texts(message, *std::move(root));
  texts.AppendContent(texts.root(), &shown.text);
  if (shown.text.size() > kMessageTextBytesMax) return std::nullopt;
  return shown;
}

std::vector<AttachedDocument> DocumentsOf(std::optional<std::string_view> message) {
  std::vector<AttachedDocument> files;
  if (message.has_value()) {
    const PartTexts texts(*message, ScanAsSearchDoes(*message));
    texts.AppendDocuments(texts.root(), &files);
  } else {
    files.emplace_back();
  }
  for (AttachedDocument& file : files) file.digest = mail::HexDigestOf(file.bytes);
  return files;
}

std::vector<std::string> OpaqueFilesOf(std::string_view message) {
  const PartTexts texts(message, ScanAsSearchDoes(message));
  std::vector<std::string> names;
  AppendOpaqueFiles(texts.root(), &names);
  return names;
}

std::string DecodeAddressText(std::string_view field_body) {
  std::string text;
  for (const mail::ListedAddress& address : mail::ParseAddressList(field_body)) {
    if (address.IsGroupStart() || address.IsGroupEnd()) {
      text += address.IsGroupStart() ? *address.mailbox + ": " : ";";
      continue;
    }
    if (address.name.has_value()) text += *address.name + ' ';
    text += '<';
    if (address.mailbox != mail::kMissingMailbox) text += *address.mailbox;
    if (address.host != mail::kMissingHost) text += '@' + *address.host;
    text += ">, ";
  }
  return mail::DecodeHeaderText(text);
}

}  // namespace search
