#include "jmap/mime/draft.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "base/utf8.h"
#include "jmap/mime/body_layout.h"
#include "jmap/mime/body_parts.h"
#include "jmap/mime/header_writer.h"
#include "jmap/proto/request.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/parameters.h"
#include "mail/mime/composer.h"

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
  std::string_view default_type{};
  bool is_listed = false;
  bool is_attachment = false;
  std::size_t depth = 0;
};

struct GivenValue {
  std::string_view text{};
  std::optional<std::string> blob_id{};  // Of the last part that has used it; empty if that has none.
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

std::optional<std::string> ReadPartLine(ObjectReader* reader, std::string_view name) {
  const std::optional<std::string> text = reader->String(name);
  if (!text.has_value()) return std::nullopt;
  base::Result<std::string> line = OneLineOf(*text);
  if (line.has_value()) return *std::move(line);
  reader->Reject(name, line.error().message());
  return std::nullopt;
}

// A string for a parameter or a token. It may come from a received part, so a long one is cut and not refused.
std::optional<std::string> ReadPartText(ObjectReader* reader, std::string_view name) {
  std::optional<std::string> text = ReadPartLine(reader, name);
  if (text.has_value()) text->resize(base::CutText(*text, kPartTextBytesMax).size());
  return text;
}

std::optional<std::string> ReadPartToken(ObjectReader* reader, std::string_view name) {
  std::optional<std::string> token = ReadPartText(reader, name);
  if (!token.has_value() || mail::IsMimeToken(*token)) return token;
  reader->Reject(name, "must be a MIME token");
  return std::nullopt;
}

// Only there does a part have both ids, which are both null for a multipart.
bool IsFromEmailGet(const json::object& part) {
  return part.contains("partId") && part.contains("blobId") && part.at("partId").kind() == part.at("blobId").kind();
}

// Of a part that has a blob too, as Email/get gives it. A client edits the body, whereas a file must keep its bytes.
bool PrefersValue(ObjectReader* reader, const PartPlace& place, std::string_view type) {
  return !place.is_attachment && (type == "text/plain" || type == "text/html") &&
         !mail::EqualsIgnoreCase(reader->String("disposition").value_or(""), "attachment");
}

// Collects all mistakes, and goes on after each.
class DraftReader {
 public:
  DraftReader(ObjectReader* email, const DraftDefaults* defaults) : email_(email), defaults_(defaults) {}

  Outcome<DraftPart> Read();

 private:
  void ReadBodyValues();
  DescribedPart ReadBody();
  DescribedPart ReadLists(const BodyLayout& layout);
  std::vector<DescribedPart> ReadParts(const std::vector<ListedPart>& list);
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
  std::map<std::string_view, GivenValue> values_;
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
    std::string_view& text = values_[member.key()].text;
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
    if (reader.Bool("isTruncated").value_or(false)) reader.Reject("isTruncated", "must be false");
    reader.Bool("isEncodingProblem");
    // Twake Mail puts these into each value, where they mean nothing.
    for (const std::string_view name : {"header:Accept-Language:asText", "header:Content-Language:asText"})
      reader.Value(name);
    Finish(&reader, path + "/");
  }
}

DescribedPart DraftReader::ReadBody() {
  const BodyLayout layout = ReadBodyLayout(email_);
  const json::value* const structure = email_->Value("bodyStructure");
  if (structure == nullptr) return ReadLists(layout);
  const bool agree = HaveSameParts(layout, *structure);
  for (const std::string_view name : {"textBody", "htmlBody", "attachments"}) {
    if (!agree && email_->Value(name) != nullptr) email_->Reject(name, "must not be given with another bodyStructure");
  }
  return ReadPart(*structure, {.path = "bodyStructure"});
}

DescribedPart DraftReader::ReadLists(const BodyLayout& layout) {
  std::vector<DescribedPart> mixed = ReadParts(layout.before);
  std::vector<DescribedPart> alternatives;
  if (auto text = ReadParts(layout.text); !text.empty()) alternatives.push_back(Join("mixed", std::move(text)));
  std::vector<DescribedPart> html = ReadParts(layout.html);
  const bool can_embed = std::ranges::find(html, "text/html", &DescribedPart::type) != html.end();
  std::vector<DescribedPart> related;
  if (!html.empty()) related.push_back(Join("mixed", std::move(html)));
  std::vector<DescribedPart> rest = ReadParts(layout.after);
  for (DescribedPart& part : ReadParts(layout.attachments))
    (part.is_embedded && can_embed ? related : rest).push_back(std::move(part));
  if (!related.empty()) alternatives.push_back(Join("related", std::move(related)));
  if (!alternatives.empty()) mixed.push_back(Join("alternative", std::move(alternatives)));
  std::ranges::move(rest, std::back_inserter(mixed));
  if (mixed.empty()) return {.part = {.fields = "Content-Type: text/plain; charset=utf-8\r\n"}};
  return Join("mixed", std::move(mixed));
}

std::vector<DescribedPart> DraftReader::ReadParts(const std::vector<ListedPart>& list) {
  std::vector<DescribedPart> parts;
  for (const auto& [value, path, default_type] : list) {
    if (IsTooLarge()) break;
    parts.push_back(ReadPart(
        *value,
        {.path = path, .default_type = default_type, .is_listed = true, .is_attachment = default_type.empty()}));
  }
  return parts;
}

DescribedPart DraftReader::ReadPart(const json::value& value, const PartPlace& place) {
  ++part_count_;
  if (!value.is_object() || place.depth > kDraftDepthMax) {
    Reject(place.path, value.is_object() ? "is nested too deeply" : "must be an object");
    return {};
  }
  ObjectReader reader(&value.get_object());
  // These fields describe the old encoding, or even the whole old message, and so are not passed on.
  if (IsFromEmailGet(reader.object())) reader.Array("headers");
  DraftFields fields = ReadFields(&reader, place.path + "/");
  if (const auto given = fields.paths.find("content-transfer-encoding"); given != fields.paths.end()) {
    Reject(given->second, "is chosen by the server");
  }
  mail::ParameterizedValue type = ReadType(&reader, place, &fields);
  DescribedPart described{.type = type.value};
  const bool is_multipart = type.value.starts_with("multipart/");
  for (auto& [name, text] :
       is_multipart ? ReadSubParts(&reader, place, &described) : ReadContent(&reader, place, &described)) {
    const bool is_default = name == "type" || name == "protocol";
    if (!is_default || mail::ValueOfParameter(type.parameters, name).empty())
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
  const std::string charset = ReadPartText(reader, "charset").value_or("");
  reader->UnsignedInt("size");
  DraftPart& part = described->part;
  std::string blob_id = reader->Id("blobId").value_or("");
  part.kind = described->type.starts_with("message/") ? ContentKind::kMessage : ContentKind::kBytes;
  if (reader->Value("subParts") != nullptr) reader->Reject("subParts", "is only for a multipart");
  const auto value = part_id.has_value() ? values_.find(*part_id) : values_.end();
  if (value == values_.end() && reader->Value("blobId") == nullptr) {
    part_id.has_value() ? reader->Reject("partId", "is not in bodyValues")
                        : Reject(place.path, "needs a partId or a blobId");
  }
  if (value == values_.end() || (!blob_id.empty() && !PrefersValue(reader, place, described->type))) {
    part.blob_id = std::move(blob_id);
    return charset.empty() ? mail::Parameters() : mail::Parameters{{"charset", charset}};
  }
  // A part of another message may have the same partId by chance, and must not get this text.
  if (std::exchange(value->second.blob_id, blob_id).value_or(blob_id) != blob_id)
    reader->Reject("partId", "also belongs to a part with another blobId");
  part.value = value->second.text;
  if (!described->type.starts_with("text/")) return {};
  part.kind = ContentKind::kText;
  return {{"charset", "utf-8"}};
}

mail::Parameters DraftReader::ReadSubParts(ObjectReader* reader, const PartPlace& place, DescribedPart* described) {
  for (const std::string_view name : {"partId", "blobId"}) {
    if (reader->Value(name) != nullptr) reader->Reject(name, "must not be given for a multipart");
  }
  reader->String("charset");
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
  // Bulwark gives the method of an invitation so.
  if (type.value.contains(';')) type = mail::ParseParameterized(*property, mail::MimeLimits().parameters_max);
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
    const bool is_file = place.is_attachment && reader->Value("blobId") != nullptr;
    type.value = !place.default_type.empty()                      ? place.default_type
                 : reader->Value("subParts") != nullptr           ? "multipart/mixed"
                 : reader->Value("partId") != nullptr && !is_file ? "text/plain"
                                                                  : "application/octet-stream";
  }
  const auto is_fit = [](const auto& parameter) {
    return mail::IsMimeToken(parameter.first) && !parameter.first.contains('*') && parameter.first.size() <= 64;
  };
  if (!IsMediaType(type.value) || type.value.size() > kPartTextBytesMax ||
      !std::ranges::all_of(type.parameters, is_fit)) {
    Reject(path, "is no media type");
  } else if (place.is_listed && type.value.starts_with("multipart/")) {
    Reject(path, "must not be a multipart");
  }
  return type;
}

bool DraftReader::ReadDescription(ObjectReader* reader, const PartPlace& place, mail::Parameters* type_parameters,
                                  DraftFields* fields) {
  const std::string path = place.path + "/";
  std::string cid = ReadPartLine(reader, "cid").value_or("");
  std::erase_if(cid, [](char c) { return c == ' ' || c == '<' || c == '>'; });
  if (!cid.empty())
    AddField(fields, path + "cid", {"Content-ID", HeaderForm::kMessageIds}, json::array(1, json::value(cid)));
  // RFC 2557 §4.4: readers remove the white space of a URI that is not encoded.
  if (const std::string location = ReadPartLine(reader, "location").value_or(""); location.contains(' ')) {
    AddField(fields, path + "location", "Content-Location",
             mail::FormatField("Content-Location", mail::EncodedWords(location)));
  } else if (!location.empty()) {
    AddField(fields, path + "location", {"Content-Location", HeaderForm::kText}, json::value(location));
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
  // RFC 1847 §2.2. Ltt.rs leaves it to the server, and other clients do not decrypt without it.
  if (multipart->type == "multipart/encrypted") parameters.emplace_back("protocol", parts.front().type);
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
