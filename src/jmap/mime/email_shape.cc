#include "jmap/mime/email_shape.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"

namespace jmap {
namespace {

// In the order of the enumerators. kHeader has no name of its own.
constexpr auto kEmailFieldNames = std::to_array<std::string_view>(
    {"id", "blobId", "threadId", "mailboxIds", "keywords", "size", "receivedAt", "snoozed", "", "headers",
     "hasAttachment", "preview", "bodyStructure", "textBody", "htmlBody", "attachments", "bodyValues"});
constexpr auto kPartFieldNames =
    std::to_array<std::string_view>({"partId", "blobId", "size", "name", "type", "charset", "disposition", "cid",
                                     "language", "location", "subParts", "", "headers"});
constexpr std::size_t kMetadataFieldCount = std::to_underlying(EmailField::kSnoozed);
constexpr std::size_t kDefaultPartFieldCount = std::to_underlying(PartField::kSubParts);

constexpr auto kDefaultsOfParse = std::to_array<std::string_view>(
    {"messageId", "inReplyTo", "references", "sender", "from", "to", "cc", "bcc", "replyTo", "subject", "sentAt",
     "hasAttachment", "preview", "bodyValues", "textBody", "htmlBody", "attachments"});

template <class Field>
base::Result<std::vector<Property<Field>>> ParsePropertyNames(
    const std::vector<std::string>& names, std::span<const std::string_view> field_names,
    base::Result<HeaderProperty> (*parse_header)(std::string_view)) {
  if (names.size() > kEmailPropertiesMax) {
    return base::Error(base::Errc::kInvalid, fmt::format("has more than {} names", kEmailPropertiesMax));
  }
  std::vector<Property<Field>> properties;
  for (const std::string& name : names) {
    if (std::ranges::find(properties, name, &Property<Field>::name) != properties.end()) continue;
    if (const auto known = std::ranges::find(field_names, name); !name.empty() && known != field_names.end()) {
      properties.push_back({name, static_cast<Field>(known - field_names.begin())});
    } else if (auto header = parse_header(name); header.has_value()) {
      properties.push_back({name, Field::kHeader, *std::move(header)});
    } else {
      return std::move(header).error().In(fmt::format("has \"{}\"", base::CutText(name, 100)));
    }
  }
  return properties;
}

}  // namespace

bool EmailShape::Has(EmailField field) const {
  return std::ranges::find(properties, field, &Property<EmailField>::field) != properties.end();
}

bool EmailShape::Has(PartField field) const {
  return std::ranges::find(part_properties, field, &Property<PartField>::field) != part_properties.end();
}

EmailShape ReadBodyArguments(ObjectReader* arguments) {
  EmailShape shape{.has_text_values = arguments->Bool("fetchTextBodyValues").value_or(false),
                   .has_html_values = arguments->Bool("fetchHTMLBodyValues").value_or(false),
                   .has_all_values = arguments->Bool("fetchAllBodyValues").value_or(false),
                   .value_bytes_max = arguments->UnsignedInt("maxBodyValueBytes").value_or(0)};
  std::optional<std::vector<std::string>> names = arguments->Strings("bodyProperties");
  if (!names.has_value()) names.emplace(kPartFieldNames.begin(), kPartFieldNames.begin() + kDefaultPartFieldCount);
  auto properties = ParsePropertyNames<PartField>(*names, kPartFieldNames, ParseHeaderProperty);
  if (properties.has_value()) {
    shape.part_properties = *std::move(properties);
  } else {
    arguments->Reject("bodyProperties", properties.error().message());
  }
  return shape;
}

Outcome<std::vector<Property<EmailField>>> ParseEmailProperties(const std::optional<std::vector<std::string>>& names,
                                                                DefaultProperties defaults) {
  std::vector<std::string> default_names;
  if (!names.has_value()) {
    const std::size_t metadata_count = defaults == DefaultProperties::kOfGet ? kMetadataFieldCount : 0;
    default_names.assign(kEmailFieldNames.begin(), kEmailFieldNames.begin() + metadata_count);
    default_names.insert(default_names.end(), kDefaultsOfParse.begin(), kDefaultsOfParse.end());
  }
  auto properties = ParsePropertyNames<EmailField>(names.has_value() ? *names : default_names, kEmailFieldNames,
                                                   ParseEmailHeaderProperty);
  if (!properties.has_value()) return InvalidArguments("properties " + properties.error().message());
  return *std::move(properties);
}

}  // namespace jmap
