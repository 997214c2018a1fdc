#include "mail/header/delivery_fields.h"

#include "mail/ascii.h"

namespace mail {

std::vector<HeaderField> FindDeliveryFields(std::string_view header) {
  std::vector<HeaderField> found;
  HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (EqualsIgnoreCase(field->name, "Return-Path") || EqualsIgnoreCase(field->name, "Delivered-To")) {
      found.push_back(*field);
    } else if (!EqualsIgnoreCase(field->name, "X-Original-To")) {  // Postfix writes it between the two.
      break;
    }
  }
  return found;
}

}  // namespace mail
