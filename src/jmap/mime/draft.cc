#include "jmap/mime/draft.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "jmap/mime/body_parts.h"
#include "jmap/mime/header_writer.h"
#include "jmap/proto/request.h"
#include "mail/ascii.h"
#include "mail/composer.h"
#include "mail/date.h"
#include "mail/header.h"
#include "mail/parameters.h"

namespace jmap {
namespace {

// The fields of one entity while they are collected.
struct DraftFields {
  std::string text;
  std::map<std::string, std::string> paths;  // By the field's name in lower case: the property that gave it.
};

// What the structure needs to know of a part.
struct DescribedPart {
  DraftPart part{};
  std::string type{};
  std::map<std::string, std::string> paths{};
  bool is_embedded = false;  // HTML can refer to it, and it is no attachment.
};

// Where a part stands.
struct PartPlace {
  std::string path;
  std::string_view required_type{};
  bool is_attachment = false;
  std::size_t depth = 0;
};

constexpr std::size_t kPartTextBytesMax = 900;

bool IsMediaType(std::string_view type) {
  const std::string_view major = base::TakeUntil(&type, '/');
  return mail::IsMimeToken(major) && mail::IsMimeToken(type);
}

bool IsLanguageTag(std::string_view tag) {
  return !tag.empty() && std::ranges::all_of(tag, [](char c) { return mail::IsAsciiAlnum(c) || c == '-'; });
}

void SetParameter(mail::Parameters* parameters, std::string_view name, std::string value) {
  std::erase_if(*parameters, [name](const auto& parameter) { return parameter.first == name; });
  parameters->emplace_back(name, std::move(value));
}

// A string for a parameter or a token.
std::optional<std::string> ReadPartText(ObjectReader* reader, std::string_view name) {
  std::optional<std::string> text = reader->String(name);
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  if (text.has_value() && (text->size() > kPartTextBytesMax || std::ranges::any_of(*text, is_control))) {
    reader->Reject(name, "is too long, or has a control character");
    return std::nullopt;
  }
  return text;
}

std::optional<std::string> ReadPartToken(ObjectReader* reader, std::string_view name) {
  std::optional<std::string> token = ReadPartText(reader, name);
  if (!token.has_value() || mail::IsMimeToken(*token)) return token;
  reader->Reject(name, "must be a MIME token");
  return std::nullopt;
}

// Collects all mistakes, and goes on after each.
class DraftReader {
 public:
  DraftReader(ObjectReader* email, const DraftDefaults* defaults) : email_(email), defaults_(defaults) {}

  Outcome<DraftPart> Read();

 private:
  void ReadBodyValues();
  DescribedPart ReadBody();
  std::optional<DescribedPart> ReadSingleBody(std::string_view name, std::string_view type);
  DescribedPart ReadPart(const json::value& value, const PartPlace& place);
  // Returns the parameters that Content-Type needs for this content.
  mail::Parameters ReadContent(ObjectReader* reader, const PartPlace& place, DescribedPart* described);
  mail::Parameters ReadSubParts(ObjectReader* reader, const PartPlace& place, DescribedPart* described);
  mail::ParameterizedValue ReadType(ObjectReader* reader, const PartPlace& place, DraftFields* fields);
  // Returns whether the part is embedded.
  bool ReadDescription(ObjectReader* reader, const PartPlace& place, mail::Parameters* type_parameters,
                       DraftFields* fields);
  DraftFields ReadFields(ObjectReader* reader, const std::string& path);
  void AddField(DraftFields* fields, const std::string& path, const HeaderProperty& property, const json::value& value);
  void AddField(DraftFields* fields, const std::string& path, std::string_view name, const std::string& text);
  DescribedPart Join(std::string_view subtype, std::vector<DescribedPart> parts);
  mail::Parameters Enclose(std::vector<DescribedPart> parts, DescribedPart* multipart);
  void Finish(ObjectReader* reader, const std::string& path);
  void Reject(const std::string& path, std::string_view why);
  bool IsTooLarge() const { return part_count_ > kDraftPartsMax || header_bytes_ > kDraftHeaderBytesMax; }

  ObjectReader* email_;
  const DraftDefaults* defaults_;
  std::map<std::string_view, std::string_view> values_;
  std::size_t part_count_ = 0;
  std::size_t multipart_count_ = 0;
  std::size_t header_bytes_ = 0;
  std::vector<std::string> rejected_;
  std::string first_mistake_;
};

Outcome<DraftPart> DraftReader::Read() {
  DraftFields fields = ReadFields(email_, "");
  ReadBodyValues();
  DescribedPart root = ReadBody();
  if (IsTooLarge()) return Failure("tooLarge", "the Email has too many parts, or too much in its header fields");
  for (const auto& [name, path] : fields.paths) {
    if (name.starts_with("content-")) {
      Reject(path, "belongs to a body part");
    } else if (const auto twin = root.paths.find(name); twin != root.paths.end()) {
      Reject(twin->second, "is a header field that the Email has too");
    }
  }
  Finish(email_, "");
  if (!rejected_.empty()) return InvalidProperties(rejected_, first_mistake_);

  const std::pair<std::string_view, std::string> required[] = {{"Date", mail::FormatDate(defaults_->now)},
                                                               {"Message-ID", "<" + defaults_->message_id + ">"},
                                                               {"MIME-Version", "1.0"}};
  for (const auto& [name, body] : required) {
    const bool is_given = mail::FindHeader(fields.text, name) || mail::FindHeader(root.part.fields, name);
    if (!is_given) fields.text += mail::FormatField(name, body);
  }
  root.part.fields.insert(0, fields.text);
  root.part.ends_message = true;
  return std::move(root.part);
}

void DraftReader::ReadBodyValues() {
  const json::object* const values = email_->Object("bodyValues");
  if (values == nullptr) return;
  if (values->size() > kDraftPartsMax) return email_->Reject("bodyValues", "has too many values");
  for (const auto& member : *values) {
    const std::string path = "bodyValues/" + std::string(member.key());
    std::string_view& text = values_[member.key()];
    if (!member.value().is_object()) {
      Reject(path, "must be an object");
      continue;
    }
    ObjectReader reader(&member.value().get_object());
    if (const json::value* const value = reader.Value("value"); value != nullptr && value->is_string()) {
      text = value->get_string();
    } else {
      reader.Reject("value", "must be a string");
    }
    for (const std::string_view flag : {"isEncodingProblem", "isTruncated"}) {
      if (reader.Bool(flag).value_or(false)) reader.Reject(flag, "must be false");
    }
    Finish(&reader, path + "/");
  }
}

DescribedPart DraftReader::ReadBody() {
  if (const json::value* const structure = email_->Value("bodyStructure")) {
    for (const std::string_view name : {"textBody", "htmlBody", "attachments"}) {
      if (email_->Value(name) != nullptr) email_->Reject(name, "must not be given with bodyStructure");
    }
    return ReadPart(*structure, {.path = "bodyStructure"});
  }
  std::optional<DescribedPart> text = ReadSingleBody("textBody", "text/plain");
  std::optional<DescribedPart> html = ReadSingleBody("htmlBody", "text/html");
  std::vector<DescribedPart> related;
  std::vector<DescribedPart> mixed;
  if (html.has_value()) related.push_back(*std::move(html));
  const json::array* const attachments = email_->Array("attachments");
  for (std::size_t i = 0; attachments != nullptr && i < attachments->size() && !IsTooLarge(); ++i) {
    DescribedPart part = ReadPart((*attachments)[i], {.path = fmt::format("attachments/{}", i), .is_attachment = true});
    (part.is_embedded && !related.empty() ? related : mixed).push_back(std::move(part));
  }
  std::vector<DescribedPart> alternatives;
  if (text.has_value()) alternatives.push_back(*std::move(text));
  if (!related.empty()) alternatives.push_back(Join("related", std::move(related)));
  if (!alternatives.empty()) mixed.insert(mixed.begin(), Join("alternative", std::move(alternatives)));
  if (mixed.empty()) return {.part = {.fields = "Content-Type: text/plain; charset=utf-8\r\n"}};
  return Join("mixed", std::move(mixed));
}

std::optional<DescribedPart> DraftReader::ReadSingleBody(std::string_view name, std::string_view type) {
  const json::array* const parts = email_->Array(name);
  if (parts == nullptr) return std::nullopt;
  if (parts->size() == 1) return ReadPart(parts->front(), {.path = fmt::format("{}/0", name), .required_type = type});
  email_->Reject(name, "must have exactly one part");
  return std::nullopt;
}

DescribedPart DraftReader::ReadPart(const json::value& value, const PartPlace& place) {
  ++part_count_;
  if (!value.is_object() || place.depth > kDraftDepthMax) {
    Reject(place.path, value.is_object() ? "is nested too deeply" : "must be an object");
    return {};
  }
  ObjectReader reader(&value.get_object());
  DraftFields fields = ReadFields(&reader, place.path + "/");
  if (const auto given = fields.paths.find("content-transfer-encoding"); given != fields.paths.end()) {
    Reject(given->second, "is chosen by the server");
  }
  mail::ParameterizedValue type = ReadType(&reader, place, &fields);
  DescribedPart described{.type = type.value};
  const bool is_multipart = type.value.starts_with("multipart/");
  for (auto& [name, text] :
       is_multipart ? ReadSubParts(&reader, place, &described) : ReadContent(&reader, place, &described)) {
    if (name != "type" || FindParameter(type.parameters, name).empty())
      SetParameter(&type.parameters, name, std::move(text));
  }
  described.is_embedded = ReadDescription(&reader, place, &type.parameters, &fields);
  described.part.fields = FormatParameterField("Content-Type", type.value, type.parameters) + fields.text;
  described.paths = std::move(fields.paths);
  Finish(&reader, place.path + "/");
  return described;
}

mail::Parameters DraftReader::ReadContent(ObjectReader* reader, const PartPlace& place, DescribedPart* described) {
  const std::optional<std::string> part_id = reader->String("partId");
  const std::optional<std::string> charset = ReadPartToken(reader, "charset");
  const bool has_size = reader->UnsignedInt("size").has_value();
  DraftPart& part = described->part;
  part.blob_id = reader->Id("blobId").value_or("");
  part.kind = described->type.starts_with("message/") ? ContentKind::kMessage : ContentKind::kBytes;
  if (reader->Value("subParts") != nullptr) reader->Reject("subParts", "is only for a multipart");
  if (!part_id.has_value()) {
    if (reader->Value("blobId") == nullptr) Reject(place.path, "needs a partId or a blobId");
    return charset.has_value() ? mail::Parameters{{"charset", *charset}} : mail::Parameters();
  }
  for (const auto& [name, is_given] : {std::pair("blobId", !part.blob_id.empty()),
                                       std::pair("charset", charset.has_value()), std::pair("size", has_size)}) {
    if (is_given) reader->Reject(name, "must not be given with partId");
  }
  if (const auto value = values_.find(*part_id); value != values_.end()) {
    part.value = value->second;
  } else {
    reader->Reject("partId", "is not in bodyValues");
  }
  if (!described->type.starts_with("text/")) return {};
  part.kind = ContentKind::kText;
  return {{"charset", "utf-8"}};
}

mail::Parameters DraftReader::ReadSubParts(ObjectReader* reader, const PartPlace& place, DescribedPart* described) {
  for (const std::string_view name : {"partId", "blobId", "charset"}) {
    if (reader->Value(name) != nullptr) reader->Reject(name, "must not be given for a multipart");
  }
  reader->UnsignedInt("size");
  const json::array* const values = reader->Array("subParts");
  if (values == nullptr || values->empty()) {
    reader->Reject("subParts", "must have at least one part");
    return {};
  }
  std::vector<DescribedPart> parts;
  for (std::size_t i = 0; i < values->size() && (i == 0 || !IsTooLarge()); ++i) {
    parts.push_back(
        ReadPart((*values)[i], {.path = fmt::format("{}/subParts/{}", place.path, i), .depth = place.depth + 1}));
  }
  return Enclose(std::move(parts), described);
}

// Content-Type may be given as a header field, for the sake of parameters such as "method" and "format". It is taken
// out of the fields and written anew, because the charset and the boundary are the server's.
mail::ParameterizedValue DraftReader::ReadType(ObjectReader* reader, const PartPlace& place, DraftFields* fields) {
  const std::optional<std::string> property = ReadPartText(reader, "type");
  std::string path = place.path + "/type";
  mail::ParameterizedValue type{.value = mail::LowerAscii(property.value_or("")), .parameters = {}};
  std::string others;
  bool is_given = property.has_value();
  mail::HeaderReader given(fields->text);
  while (const auto field = given.Next()) {
    if (!mail::EqualsIgnoreCase(field->name, "Content-Type")) {
      others += field->raw;
      continue;
    }
    path = fields->paths["content-type"];
    if (std::exchange(is_given, true)) Reject(path, "gives the type a second time");
    type = mail::ParseParameterized(field->body, mail::MimeLimits().parameters_max);
  }
  fields->text = std::move(others);
  if (!is_given) {
    type.value = !place.required_type.empty()           ? place.required_type
                 : reader->Value("subParts") != nullptr ? "multipart/mixed"
                 : reader->Value("partId") != nullptr   ? "text/plain"
                                                        : "application/octet-stream";
  }
  const auto is_fit = [](const auto& parameter) {
    return mail::IsMimeToken(parameter.first) && !parameter.first.contains('*') && parameter.first.size() <= 64;
  };
  if (!IsMediaType(type.value) || type.value.size() > kPartTextBytesMax ||
      !std::ranges::all_of(type.parameters, is_fit)) {
    Reject(path, "is no media type");
  } else if (!place.required_type.empty() && type.value != place.required_type) {
    Reject(path, fmt::format("must be {}", place.required_type));
  } else if (place.is_attachment && type.value.starts_with("multipart/")) {
    Reject(path, "must not be a multipart");
  }
  return type;
}

bool DraftReader::ReadDescription(ObjectReader* reader, const PartPlace& place, mail::Parameters* type_parameters,
                                  DraftFields* fields) {
  const std::string path = place.path + "/";
  if (const json::value* const cid = reader->Value("cid")) {
    AddField(fields, path + "cid", {"Content-ID", HeaderForm::kMessageIds}, json::array(1, *cid));
  }
  if (const json::value* const location = reader->Value("location")) {
    // Readers remove the white space of a URI that is not encoded.
    const bool has_space = location->is_string() && std::string_view(location->get_string()).contains(' ');
    if (has_space) reader->Reject("location", "must be a URI");
    AddField(fields, path + "location", {"Content-Location", HeaderForm::kText}, *location);
  }
  if (const auto tags = reader->Strings("language"); tags.has_value() && !tags->empty()) {
    if (!std::ranges::all_of(*tags, IsLanguageTag)) reader->Reject("language", "must have language tags");
    AddField(fields, path + "language", {"Content-Language", HeaderForm::kText},
             json::value(fmt::to_string(fmt::join(*tags, ", "))));
  }
  mail::Parameters parameters;
  if (std::string name = ReadPartText(reader, "name").value_or(""); !name.empty()) {
    SetParameter(type_parameters, "name", name);
    parameters.emplace_back("filename", std::move(name));
  }
  const bool has_reference = fields->paths.contains("content-id") || fields->paths.contains("content-location");
  std::string disposition = mail::LowerAscii(ReadPartToken(reader, "disposition").value_or(""));
  if (disposition.empty() && place.is_attachment && !has_reference && !fields->paths.contains("content-disposition")) {
    disposition = "attachment";
  }
  if (!disposition.empty()) {
    AddField(fields, path + "disposition", "Content-Disposition",
             FormatParameterField("Content-Disposition", disposition, parameters));
  }
  return has_reference && disposition != "attachment";
}

// `path` is empty for the Email itself, and ends with a slash otherwise.
DraftFields DraftReader::ReadFields(ObjectReader* reader, const std::string& path) {
  DraftFields fields;
  for (const auto& member : reader->object()) {
    const std::string_view name = member.key();
    const auto property = path.empty() ? ParseEmailHeaderProperty(name) : ParseHeaderProperty(name);
    // The reader reports a member that is not read.
    const json::value* const value = property.has_value() && !IsTooLarge() ? reader->Value(name) : nullptr;
    if (value != nullptr) AddField(&fields, path + std::string(name), *property, *value);
  }
  return fields;
}

void DraftReader::AddField(DraftFields* fields, const std::string& path, const HeaderProperty& property,
                           const json::value& value) {
  // Before the work of formatting it.
  header_bytes_ += property.field.size() * (property.is_all && value.is_array() ? value.get_array().size() : 1);
  if (header_bytes_ + SerializedSize(value) > 2 * kDraftHeaderBytesMax) header_bytes_ = kDraftHeaderBytesMax + 1;
  if (IsTooLarge()) return;
  const base::Result<std::string> text = FormatHeaderProperty(property, value);
  if (!text.has_value()) Reject(path, text.error().message());
  AddField(fields, path, property.field, text.value_or(""));
}

void DraftReader::AddField(DraftFields* fields, const std::string& path, std::string_view name,
                           const std::string& text) {
  const auto [first, is_new] = fields->paths.emplace(mail::LowerAscii(name), path);
  if (!is_new) {
    Reject(first->second, "is the same header field as " + path);
    Reject(path, "is given twice");
  }
  header_bytes_ += text.size();
  fields->text += text;
}

DescribedPart DraftReader::Join(std::string_view subtype, std::vector<DescribedPart> parts) {
  if (parts.size() == 1) return std::move(parts.front());
  DescribedPart multipart{.type = fmt::format("multipart/{}", subtype)};
  const mail::Parameters parameters = Enclose(std::move(parts), &multipart);
  multipart.part.fields = FormatParameterField("Content-Type", multipart.type, parameters);
  return multipart;
}

mail::Parameters DraftReader::Enclose(std::vector<DescribedPart> parts, DescribedPart* multipart) {
  // The number comes first, so that no boundary begins with another (RFC 2046 §5.1.1).
  multipart->part.boundary = fmt::format("=_{}_{}", ++multipart_count_, defaults_->boundary_token);
  mail::Parameters parameters{{"boundary", multipart->part.boundary}};
  if (multipart->type == "multipart/related") parameters.emplace_back("type", parts.front().type);  // RFC 2387 §3.1.
  for (DescribedPart& described : parts) multipart->part.parts.push_back(std::move(described.part));
  return parameters;
}

void DraftReader::Finish(ObjectReader* reader, const std::string& path) {
  const Outcome<> finished = reader->FinishRecord();
  if (finished.has_value()) return;
  if (rejected_.empty()) first_mistake_ = path + finished.error().description();
  const json::object error = finished.error().ToSetError();
  for (const json::value& name : error.at("properties").as_array()) Reject(path + std::string(name.as_string()), "");
}

void DraftReader::Reject(const std::string& path, std::string_view why) {
  constexpr std::size_t kListedMax = 100;
  if (first_mistake_.empty()) first_mistake_ = fmt::format("{} {}", path, why);
  if (rejected_.size() < kListedMax && std::ranges::find(rejected_, path) == rejected_.end()) rejected_.push_back(path);
}

}  // namespace

Outcome<DraftPart> ReadDraft(ObjectReader* email, const DraftDefaults& defaults) {
  return DraftReader(email, &defaults).Read();
}

}  // namespace jmap
