#include "vobject/files/google_columns.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"

namespace vobject {
namespace {

using NamePair = std::pair<std::string_view, std::string_view>;
using GroupValues = std::map<std::string_view, std::vector<std::string_view>>;

constexpr NamePair kPropertyOfGroup[] = {
    {"E-mail ", "EMAIL"}, {"Phone ", "TEL"}, {"Website ", "URL"}, {"Address ", "ADR"}};
constexpr NamePair kTypesOfLabel[] = {{"Home", "HOME"},   {"Work", "WORK"},         {"Mobile", "CELL"},
                                      {"Pager", "PAGER"}, {"Home Fax", "HOME,FAX"}, {"Work Fax", "WORK,FAX"}};
// The parts are in the order of RFC 6350 §6.3.1.
constexpr std::string_view kAddressParts[] = {"PO Box", "Extended Address", "Street", "City",
                                              "Region", "Postal Code",      "Country"};

std::vector<std::string_view> SplitGoogleCell(std::string_view cell) {
  constexpr std::string_view kSeparator = ":::";
  std::vector<std::string_view> values;
  for (;;) {
    const std::size_t end = cell.find(kSeparator);
    values.push_back(mail::Trim(cell.substr(0, end)));
    if (end == std::string_view::npos) return values;
    cell.remove_prefix(end + kSeparator.size());
  }
}

// Returns an empty text if the group has no value with that index.
std::string ValueOfGroup(std::string_view property, const GroupValues& values, std::size_t index) {
  const auto text_of = [&](std::string_view part) {
    const auto found = values.find(part);
    return found != values.end() && index < found->second.size() ? found->second[index] : std::string_view();
  };
  if (property == "URL") return std::string(text_of("Value"));
  if (property != "ADR") return EscapeText(text_of("Value"));
  std::vector<std::string> parts;
  for (const std::string_view part : kAddressParts) parts.push_back(EscapeText(text_of(part)));
  const auto is_blank = [&parts] { return std::ranges::all_of(parts, [](const auto& one) { return one.empty(); }); };
  if (is_blank()) parts[2] = EscapeText(text_of("Formatted"));
  return is_blank() ? std::string() : fmt::format("{}", fmt::join(parts, ";"));
}

// A star marks the preferred value. A label for which vCard has no type is written as Apple does it.
void AddWithLabel(Property property, std::string_view label, Component* card) {
  const bool is_preferred = base::TakePrefix(&label, "*");
  label = mail::Trim(label);
  const auto* const known = std::ranges::find(kTypesOfLabel, label, &NamePair::first);
  Parameter types{"TYPE", {}};
  if (known != std::end(kTypesOfLabel)) {
    for (const std::string_view type : SplitValue(known->second, ',')) types.values.emplace_back(type);
  } else if (!label.empty() && label != "Other") {
    property.group = fmt::format("item{}", card->properties.size());
    card->Add("X-ABLABEL", EscapeText(label)).group = property.group;
  }
  if (is_preferred) types.values.emplace_back("PREF");
  if (!types.values.empty()) property.parameters.push_back(std::move(types));
  card->properties.push_back(std::move(property));
}

}  // namespace

bool GoogleColumns::Take(std::string_view heading, std::string_view cell) {
  if (heading == "Labels" || heading == "Group Membership") {
    // Google's own groups, such as "* myContacts", have a star.
    std::ranges::copy_if(SplitGoogleCell(cell), std::back_inserter(categories_),
                         [](std::string_view one) { return !one.empty() && !one.starts_with('*'); });
    return true;
  }
  const std::size_t dash = heading.find(" - ");
  const auto* const kind =
      std::ranges::find_if(kPropertyOfGroup, [&](const NamePair& one) { return heading.starts_with(one.first); });
  if (dash == std::string_view::npos || kind == std::end(kPropertyOfGroup)) return false;
  const std::string_view part = heading.substr(dash + 3);
  Group& group = groups_[heading.substr(0, dash)];
  group.property = kind->second;
  if (part == "Label" || part == "Type") {
    constexpr std::size_t kLabelBytesMax = 100;  // The label is repeated for each value.
    group.label = base::CutText(cell, kLabelBytesMax);
    return true;
  }
  const bool is_known =
      group.property == "ADR" ? part == "Formatted" || std::ranges::count(kAddressParts, part) > 0 : part == "Value";
  return is_known && group.values.emplace(part, SplitGoogleCell(cell)).second;
}

void GoogleColumns::AddTo(Component* card) const {
  for (const auto& [name, group] : groups_) {
    std::size_t count = 0;
    for (const auto& [part, values] : group.values) count = std::max(count, values.size());
    for (std::size_t index = 0; index < count && card->properties.size() <= kItemsMax; ++index) {
      Property property{.name = std::string(group.property),
                        .value = ValueOfGroup(group.property, group.values, index)};
      if (!property.value.empty()) AddWithLabel(std::move(property), group.label, card);
    }
  }
  std::vector<std::string> categories;
  std::ranges::transform(categories_, std::back_inserter(categories), EscapeText);
  if (!categories.empty()) card->Add("CATEGORIES", fmt::format("{}", fmt::join(categories, ",")));
}

}  // namespace vobject
