#include "mail/header/envelope_fields.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "mail/ascii.h"

namespace mail {
namespace {

struct TextRow {
  std::string_view name;
  std::optional<std::string> EnvelopeFields::* text;
};
struct ListRow {
  std::string_view name;
  std::vector<ListedAddress> EnvelopeFields::* list;
};

constexpr std::array<TextRow, 4> kTexts = {{{"date", &EnvelopeFields::date},
                                            {"subject", &EnvelopeFields::subject},
                                            {"in-reply-to", &EnvelopeFields::in_reply_to},
                                            {"message-id", &EnvelopeFields::message_id}}};
constexpr std::array<ListRow, 6> kLists = {{{"from", &EnvelopeFields::from},
                                            {"sender", &EnvelopeFields::sender},
                                            {"reply-to", &EnvelopeFields::reply_to},
                                            {"to", &EnvelopeFields::to},
                                            {"cc", &EnvelopeFields::cc},
                                            {"bcc", &EnvelopeFields::bcc}}};

}  // namespace

EnvelopeFields ParseEnvelopeFields(std::string_view header, const EnvelopeLimits& limits) {
  EnvelopeFieldsReader reader(header, limits);
  while (reader.Step()) {
  }
  return reader.Take();
}

bool EnvelopeFieldsReader::Step() {
  if (list_.has_value()) {
    if (list_->parser.Step()) return true;
    std::ranges::move(list_->parser.TakeAddresses(), std::back_inserter(fields_.*list_->addresses));
    list_.reset();
  }
  if (const auto field = reader_.Next()) {
    BeginField(*field);
    return true;
  }
  if (fields_.sender.empty()) fields_.sender = fields_.from;
  if (fields_.reply_to.empty()) fields_.reply_to = fields_.from;
  return false;
}

void EnvelopeFieldsReader::BeginField(const HeaderField& field) {
  for (const TextRow& row : kTexts) {
    if (!EqualsIgnoreCase(field.name, row.name)) continue;
    auto& text = fields_.*row.text;
    if (!text) text = Unfold(field.body);
  }
  for (const ListRow& row : kLists) {
    if (!EqualsIgnoreCase(field.name, row.name)) continue;
    const std::size_t size = (fields_.*row.list).size();
    if (size >= limits_.addresses_max) continue;
    list_.emplace(OpenList{.addresses = row.list, .parser{field.body, limits_.addresses_max - size}});
  }
}

}  // namespace mail
