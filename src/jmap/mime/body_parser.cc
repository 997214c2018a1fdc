#include "jmap/mime/body_parser.h"

#include <algorithm>
#include <utility>

#include "jmap/mime/mail_text.h"
#include "jmap/proto/request.h"
#include "jmap/proto/values.h"
#include "mail/ascii.h"
#include "mail/header/content_fields.h"
#include "mail/header/parameters.h"
#include "mail/mime/file_name.h"
#include "mail/text/text.h"
#include "mail/wrappers/unpacked_message.h"

namespace jmap {
namespace {

constexpr EmailField kPartLists[] = {EmailField::kTextBody, EmailField::kHtmlBody, EmailField::kAttachments};

bool IsListedIn(const LeafPart& leaf, EmailField list) {
  if (list == EmailField::kAttachments) return leaf.IsInAttachments();
  return list == EmailField::kTextBody ? leaf.is_in_text_body : leaf.is_in_html_body;
}

// The ending lets a client leave the wrapper out of a forward, which has its content already.
std::string PartIdOf(const LeafPart& leaf) {
  return std::to_string(leaf.number) + (mail::IsUnpackedWrapper(*leaf.part) ? "-unpacked" : "");
}

bool IsValueWanted(const LeafPart& leaf, const EmailShape& shape) {
  if (leaf.part->type != "text" || !shape.Has(EmailField::kBodyValues)) return false;
  return shape.has_all_values || (shape.has_text_values && leaf.is_in_text_body) ||
         (shape.has_html_values && leaf.is_in_html_body);
}

// The scanner gives this type to an enclosed message that it does not enter, which Email/parse can read all the same.
bool MayBeEnclosedMessage(const mail::MimePart& part) {
  return part.type == "application" && part.subtype == "octet-stream";
}

// RFC 2047 §5 allows no encoded words in parameters, so no rule of placement applies to those that are there.
json::value FileNameOf(const mail::MimePart& part) {
  const std::string_view name = mail::EncodedFileName(part);
  std::string text = HeaderRaw(name.contains("=?") ? mail::DecodeHeaderText(name) : std::string(name));
  std::ranges::replace_if(text, [](char c) { return c == '\r' || c == '\n'; }, ' ');
  return TextOrNull(text);
}

json::value CharsetValueOf(const mail::MimePart& part) {
  const std::string_view charset = mail::ValueOfParameter(part.parameters, "charset");
  return TextOrNull(charset.empty() && part.type == "text" ? "us-ascii" : HeaderRaw(charset));
}

json::value ContentIdOf(const mail::MimePart& part) {
  const std::vector<std::string> ids = HeaderMessageIds(part.content_id);
  return TextOrNull(ids.empty() ? HeaderRaw(part.content_id) : ids.front());
}

// RFC 2557 §4.4: a long URI is folded anywhere, and one with spaces or in another script is encoded.
json::value LocationOf(const mail::MimePart& part) {
  std::string uri = part.location;
  if (!uri.starts_with("=?")) std::erase_if(uri, mail::IsSpace);
  return TextOrNull(HeaderText(uri));
}

}  // namespace

BodyParser::BodyParser(const mail::MimePart* root, const EmailShape* shape, std::string blob_id)
    : shape_(shape), blob_id_(std::move(blob_id)), leaves_(LeafPartsOf(*root)) {
  std::size_t leaf_count = 0;
  AddParts(*root, &leaf_count);
  BeginPart();
}

void BodyParser::Step(std::string_view bytes) {
  wanted_ = {.offset = wanted_.offset + bytes.size(), .size = wanted_.size - bytes.size()};
  switch (stage_) {
    case Stage::kHeader:
      header_ += bytes;
      if (wanted_.size == 0) BeginContent();
      break;
    case Stage::kContent:
      AddContent(bytes);
      break;
    case Stage::kProperties:
      AddProperties();
      break;
  }
}

void BodyParser::MoveInto(json::object* email) {
  for (const Property<EmailField>& property : shape_->properties) {
    if (std::ranges::find(kPartLists, property.field) != std::end(kPartLists)) {
      (*email)[property.name] = ListOf(property.field);
    }
  }
  std::size_t index = 0;
  if (shape_->Has(EmailField::kBodyStructure)) (*email)["bodyStructure"] = TakeStructure(&index);
  if (shape_->Has(EmailField::kBodyValues)) (*email)["bodyValues"] = std::move(values_);
}

void BodyParser::AddParts(const mail::MimePart& mime, std::size_t* leaf_count) {
  parts_.push_back({.mime = &mime, .uses = shape_->Has(EmailField::kBodyStructure) ? 1u : 0u});
  if (mime.IsMultipart()) {
    for (const mail::MimePart& child : mime.children) AddParts(child, leaf_count);
    return;
  }
  const LeafPart& leaf = leaves_[(*leaf_count)++];
  Part& part = parts_.back();
  part.leaf = &leaf;
  part.has_value = IsValueWanted(leaf, *shape_);
  for (const EmailField list : kPartLists) part.uses += shape_->Has(list) && IsListedIn(leaf, list) ? 1 : 0;
}

void BodyParser::BeginPart() {
  while (!done() && parts_[next_].uses == 0 && !parts_[next_].has_value) ++next_;
  if (done()) return;
  const Part& part = parts_[next_];
  const bool needs_header = shape_->Has(PartField::kHeader) || shape_->Has(PartField::kHeaders) ||
                            (shape_->Has(PartField::kType) && MayBeEnclosedMessage(*part.mime));
  stage_ = Stage::kHeader;
  header_.clear();
  wanted_ = needs_header && part.uses > 0 ? part.mime->header : mail::Range();
}

void BodyParser::BeginContent() {
  const Part& part = parts_[next_];
  const bool is_leaf = part.leaf != nullptr;
  stage_ = Stage::kContent;
  decoder_ = DecoderOf(*part.mime);
  counts_content_ = is_leaf && part.uses > 0 && shape_->Has(PartField::kSize) && mail::IsEncoded(*part.mime);
  content_bytes_ = is_leaf && !counts_content_ ? part.mime->body.size : 0;
  if (part.has_value) value_.emplace(*part.mime, shape_->value_bytes_max);
  if (part.has_value || counts_content_) wanted_ = part.mime->body;
}

void BodyParser::AddContent(std::string_view bytes) {
  const std::string decoded = decoder_->Add(bytes);
  if (counts_content_) content_bytes_ += decoded.size();
  if (value_.has_value()) value_->Add(decoded);
  if (wanted_.size > 0 && (counts_content_ || !value_->is_full())) return;
  if (value_.has_value()) {
    size_bytes_ += SerializedSize(values_[PartIdOf(*parts_[next_].leaf)] = value_->Finish());
    value_.reset();
  }
  wanted_ = {};
  stage_ = Stage::kProperties;
  next_property_ = parts_[next_].uses > 0 ? 0 : shape_->part_properties.size();
  parts_[next_].object.reserve(shape_->part_properties.size() - next_property_);
}

// A header may be long, so a step reads it only once.
void BodyParser::AddProperties() {
  Part& part = parts_[next_];
  while (next_property_ < shape_->part_properties.size()) {
    const Property<PartField>& property = shape_->part_properties[next_property_++];
    const json::value& value = part.object[property.name] = ValueOf(property);
    size_bytes_ += part.uses * (property.name.size() + SerializedSize(value));
    if (property.field >= PartField::kHeader) return;
  }
  ++next_;
  BeginPart();
}

json::value BodyParser::ValueOf(const Property<PartField>& property) const {
  const Part& part = parts_[next_];
  const mail::MimePart& mime = *part.mime;
  switch (property.field) {
    case PartField::kPartId:
      return TextOrNull(part.leaf == nullptr ? "" : PartIdOf(*part.leaf));
    case PartField::kBlobId:
      return TextOrNull(part.leaf == nullptr ? "" : blob_id_ + "-" + std::to_string(part.leaf->number));
    case PartField::kSize:
      return content_bytes_;
    case PartField::kName:
      return FileNameOf(mime);
    case PartField::kType:
      return json::value(TypeOfPart());
    case PartField::kCharset:
      return CharsetValueOf(mime);
    case PartField::kDisposition:
      return TextOrNull(mime.disposition);
    case PartField::kCid:
      return ContentIdOf(mime);
    case PartField::kLanguage:
      return mime.languages.empty() ? json::value() : json::value(ArrayOf(mime.languages));
    case PartField::kLocation:
      return LocationOf(mime);
    case PartField::kSubParts:
      return nullptr;
    case PartField::kHeader:
      return HeaderValue(header_, property.header);
    case PartField::kHeaders:
      return HeaderList(header_);
  }
  std::unreachable();
}

std::string BodyParser::TypeOfPart() const {
  const mail::MimePart& mime = *parts_[next_].mime;
  if (!MayBeEnclosedMessage(mime)) return mime.type + "/" + mime.subtype;
  mail::MimePart declared;
  mail::ReadContentFields(header_, mail::DefaultType::kMessage, {}, declared);
  return declared.type + "/" + declared.subtype;
}

json::array BodyParser::ListOf(EmailField field) const {
  json::array list;
  for (const Part& part : parts_) {
    if (part.leaf != nullptr && IsListedIn(*part.leaf, field)) list.emplace_back(part.object);
  }
  return list;
}

// A multipart has its subParts even if they are not asked for: they are the structure.
json::object BodyParser::TakeStructure(std::size_t* index) {
  Part& part = parts_[(*index)++];
  if (part.leaf == nullptr) {
    json::array children;
    while (children.size() < part.mime->children.size()) children.emplace_back(TakeStructure(index));
    part.object["subParts"] = std::move(children);
  }
  return std::move(part.object);
}

}  // namespace jmap
