#include "dav/proto/filter.h"

#include <algorithm>
#include <cstring>
#include <map>
#include <utility>

#include "dav/proto/limits.h"
#include "mail/ascii.h"
#include "mail/text/collation.h"
#include "vobject/expand.h"
#include "vobject/time/zones.h"

namespace dav {
namespace {

using vobject::Component;
using Collation = TextMatch::Collation;

std::string KeyOf(Collation collation, std::string_view text) {
  if (collation == Collation::kUnicodeCasemap) return mail::CollationKey(text);
  return collation == Collation::kAsciiCasemap ? mail::UpperAscii(text) : std::string(text);
}

bool IsOfCalDav(const XmlElement& element) {
  return NameOf(element).starts_with("C:");
}

Failure InvalidFilter(const XmlElement& element, std::string message) {
  return IsOfCalDav(element) ? Violates("C:valid-filter", std::move(message)) : Failure{400, std::move(message)};
}

Outcome<Filter> ParseNamedFilter(const XmlElement& element);

// Elements that it does not know are ignored (RFC 4918 §17).
Outcome<> AddTest(const XmlElement& parent, const XmlElement& test, Filter* filter) {
  const bool is_in_component = parent.name == "comp-filter" || parent.name == "filter";
  if (test.name == "is-not-defined") {
    filter->is_not_defined = true;
  } else if (test.name == "time-range" && parent.name != "param-filter") {
    filter->range = ParseTimeRange(test);
    if (!filter->range) return InvalidFilter(test, "A time range needs a start or a later end, in UTC.");
  } else if (test.name == "text-match" && !is_in_component) {
    ASSIGN_OR_RETURN(filter->texts.emplace_back(), ParseTextMatch(test));
  } else if (test.name == "param-filter" && parent.name == "prop-filter") {
    ASSIGN_OR_RETURN(filter->parameters.emplace_back(), ParseNamedFilter(test));
  } else if (test.name == "prop-filter" && is_in_component) {
    ASSIGN_OR_RETURN(filter->properties.emplace_back(), ParseNamedFilter(test));
  } else if (test.name == "comp-filter" && is_in_component) {
    ASSIGN_OR_RETURN(filter->components.emplace_back(), ParseNamedFilter(test));
  } else if (test.name.ends_with("-filter") || test.name == "text-match" || test.name == "time-range") {
    return InvalidFilter(test, "A " + parent.name + " cannot have a " + test.name + ".");
  }
  return {};
}

Outcome<Filter> ParseTests(const XmlElement& element, std::string_view name) {
  const std::string_view test = element.FindAttribute("test").value_or(IsOfCalDav(element) ? "allof" : "anyof");
  if (name.empty()) return InvalidFilter(element, "A filter needs a name.");
  if (test != "allof" && test != "anyof") return InvalidFilter(element, "A test is allof or anyof.");
  Filter filter{.name = mail::UpperAscii(name), .is_any_of = test == "anyof"};
  for (const XmlElement& child : element.children) RETURN_IF_ERROR(AddTest(element, child, &filter));
  return filter;
}

Outcome<Filter> ParseNamedFilter(const XmlElement& element) {
  return ParseTests(element, element.FindAttribute("name").value_or(""));
}

// Combines the results of a filter's tests, of which some may be unknown. A filter without tests matches.
class Tally {
 public:
  explicit Tally(const Filter& filter) : is_any_of_(filter.is_any_of) {}

  void Add(std::optional<bool> result) {
    is_empty_ = false;
    has_unknown_ = has_unknown_ || !result.has_value();
    is_decided_ = is_decided_ || result == is_any_of_;
  }
  // Runs no test whose result cannot matter any more.
  template <class Item, class Test>
  void AddEach(const std::vector<Item>& items, Test test) {
    for (const Item& item : items) {
      if (!is_decided_) Add(test(item));
    }
  }
  std::optional<bool> result() const {
    if (is_decided_) return is_any_of_;
    return has_unknown_ ? std::nullopt : std::optional(is_empty_ || !is_any_of_);
  }

 private:
  const bool is_any_of_;
  bool is_empty_ = true;
  bool has_unknown_ = false;
  bool is_decided_ = false;
};

// A name with a group matches only in that group (RFC 6352 §10.5.1).
bool HasName(const vobject::Property& property, std::string_view name) {
  const std::size_t dot = name.find('.');
  if (dot == std::string_view::npos) return property.name == name;
  return property.name == name.substr(dot + 1) && mail::EqualsIgnoreCase(property.group, name.substr(0, dot));
}

bool MatchesParameter(const Filter& filter, const vobject::Property& property) {
  bool is_defined = false;
  std::vector<std::string_view> values;
  for (const vobject::Parameter& parameter : property.parameters) {
    if (parameter.name != filter.name) continue;
    is_defined = true;
    values.insert(values.end(), parameter.values.begin(), parameter.values.end());
  }
  if (!is_defined || filter.is_not_defined) return is_defined != filter.is_not_defined;
  return std::ranges::all_of(filter.texts, [&values](const TextMatch& text) {
    const auto matches = [&text](std::string_view value) { return text.Matches(value); };
    return text.is_negated ? std::ranges::all_of(values, matches) : std::ranges::any_of(values, matches);
  });
}

// Tests the content of one object.
class Matcher {
 public:
  Matcher(const Component* root, vobject::Query* query) : root_(root), query_(query) {}

  // `index` is that of the root's child that is or contains `component`.
  bool MatchesComponent(const Filter& filter, const Component& component, std::size_t index) {
    Tally tally(filter);
    if (filter.range) tally.Add(Overlaps(*filter.range, component, index));
    tally.AddEach(filter.properties, [&](const Filter& inner) { return HasProperty(inner, component); });
    tally.AddEach(filter.components, [&](const Filter& inner) { return HasComponent(inner, component, index); });
    return tally.result() == true;
  }

 private:
  bool HasComponent(const Filter& filter, const Component& parent, std::size_t parent_index) {
    for (std::size_t index = 0; index < parent.components.size(); ++index) {
      const Component& child = parent.components[index];
      if (child.name != filter.name) continue;
      if (filter.is_not_defined) return false;
      if (MatchesComponent(filter, child, &parent == root_ ? index : parent_index)) return true;
    }
    return filter.is_not_defined;
  }

  bool HasProperty(const Filter& filter, const Component& component) {
    for (const vobject::Property& property : component.properties) {
      if (!HasName(property, filter.name)) continue;
      if (filter.is_not_defined) return false;
      if (MatchesProperty(filter, property)) return true;
    }
    return filter.is_not_defined;
  }

  bool MatchesProperty(const Filter& filter, const vobject::Property& property) {
    Tally tally(filter);
    if (filter.range) {
      if (!zones_) zones_.emplace(*root_);
      const std::optional<vobject::DateTime> value = zones_->Read(&property);
      const vobject::Time time = value ? value->ToUtc(query_->floating) : vobject::kDistantFuture;
      tally.Add(filter.range->start <= time && time < filter.range->end);
    }
    tally.AddEach(filter.texts,
                  [&](const TextMatch& text) { return text.MatchesKey(MapValue(property, text.collation)); });
    tally.AddEach(filter.parameters, [&property](const Filter& inner) { return MatchesParameter(inner, property); });
    return tally.result() == true;
  }

  // A long value is slow to map, and each test of a filter may be about the same one.
  const std::string& MapValue(const vobject::Property& property, Collation collation) {
    const auto [entry, is_new] = keys_.try_emplace({&property, collation});
    if (is_new) entry->second = KeyOf(collation, vobject::UnescapeText(property.value));
    return entry->second;
  }

  bool Overlaps(const vobject::Period& range, const Component& component, std::size_t index) {
    if (!schedule_) schedule_ = vobject::Schedule::Of(*root_).value_or(vobject::Schedule());
    query_->range = range;
    if (&component == root_) return schedule_->Overlaps(query_);
    if (component.name == "VALARM") return vobject::AlarmOverlaps(*schedule_, index, component, query_);
    return vobject::IsEventOrTask(component) && schedule_->Overlaps(query_, index);
  }

  const Component* root_;
  vobject::Query* query_;
  std::optional<vobject::Schedule> schedule_;
  std::optional<vobject::Zones> zones_;
  std::map<std::pair<const vobject::Property*, Collation>, std::string> keys_;
};

// All components of an object have the same UID.
std::optional<bool> MatchesUid(const Filter& filter, const vobject::Summary& summary) {
  if (filter.name != "UID" || filter.is_not_defined || filter.range || !filter.parameters.empty()) return std::nullopt;
  Tally tally(filter);
  tally.AddEach(filter.texts, [&](const TextMatch& text) { return text.Matches(vobject::UnescapeText(summary.uid)); });
  return tally.result();
}

// `filter` is for the component that the summary describes, or for the VCALENDAR around it.
std::optional<bool> TestSummary(const Filter& filter, const vobject::Summary& summary, vobject::Query* query) {
  const bool is_outer = filter.name == "VCALENDAR";
  Tally tally(filter);
  if (filter.range) {
    query->range = *filter.range;
    tally.Add(summary.schedule.Overlaps(query));
  }
  tally.AddEach(filter.properties,
                [&](const Filter& inner) { return is_outer ? std::nullopt : MatchesUid(inner, summary); });
  tally.AddEach(filter.components, [&](const Filter& inner) -> std::optional<bool> {
    if (!is_outer || (inner.name != "VEVENT" && inner.name != "VTODO")) return std::nullopt;
    const bool is_defined = (inner.name == "VEVENT") == (summary.kind == vobject::Kind::kEvent);
    if (!is_defined || inner.is_not_defined) return is_defined != inner.is_not_defined;
    return TestSummary(inner, summary, query);
  });
  return tally.result();
}

}  // namespace

bool TextMatch::Matches(std::string_view text) const {
  return MatchesKey(KeyOf(collation, text));
}

bool TextMatch::MatchesKey(std::string_view mapped) const {
  switch (type) {
    case Type::kEquals:
      return (mapped == key) != is_negated;
    case Type::kStartsWith:
      return mapped.starts_with(key) != is_negated;
    case Type::kEndsWith:
      return mapped.ends_with(key) != is_negated;
    case Type::kContains:
      break;
  }
  // Unlike std::string::find(), this takes linear time whatever the two texts are.
  return (memmem(mapped.data(), mapped.size(), key.data(), key.size()) != nullptr) != is_negated;
}

Outcome<Filter> ParseFilter(const XmlElement& filter) {
  if (CountDescendants(filter) > kFilterElementsMax) {
    return Violates(IsOfCalDav(filter) ? "C:supported-filter" : "R:supported-filter", "The filter is too large.");
  }
  if (!IsOfCalDav(filter)) return ParseTests(filter, "VCARD");
  ASSIGN_OR_RETURN(Filter outer, ParseTests(filter, "FILTER"));
  if (outer.components.size() != 1 || outer.components[0].name != "VCALENDAR") {
    return InvalidFilter(filter, "A filter needs one comp-filter for VCALENDAR.");
  }
  return std::move(outer.components[0]);
}

Outcome<TextMatch> ParseTextMatch(const XmlElement& element) {
  // Both are in the order of their enumerations.
  static constexpr std::string_view kCollations[] = {"i;octet", "i;ascii-casemap", "i;unicode-casemap"};
  static constexpr std::string_view kTypes[] = {"contains", "equals", "starts-with", "ends-with"};
  std::string_view collation_name = element.FindAttribute("collation").value_or("default");
  if (collation_name == "default") collation_name = IsOfCalDav(element) ? "i;ascii-casemap" : "i;unicode-casemap";
  const auto* const collation = std::ranges::find(kCollations, collation_name);
  if (collation == std::end(kCollations)) {
    return Violates(IsOfCalDav(element) ? "C:supported-collation" : "R:supported-collation", "Unknown collation.");
  }
  const auto* const type = std::ranges::find(kTypes, element.FindAttribute("match-type").value_or("contains"));
  if (type == std::end(kTypes)) return InvalidFilter(element, "Unknown match type.");
  if (element.text.size() > kSearchTextBytesMax) return Failure{413, "The text to search for is too long."};
  TextMatch match{.key = {},
                  .collation = static_cast<Collation>(collation - std::begin(kCollations)),
                  .type = static_cast<TextMatch::Type>(type - std::begin(kTypes)),
                  .is_negated = element.FindAttribute("negate-condition") == "yes"};
  match.key = KeyOf(match.collation, element.text);
  return match;
}

std::optional<vobject::Period> ParseTimeRange(const XmlElement& element) {
  const auto read = [&element](std::string_view attribute, vobject::Time open_end) {
    const std::optional<std::string_view> value = element.FindAttribute(attribute);
    return value ? vobject::ParseUtc(*value) : std::optional(open_end);
  };
  const std::optional<vobject::Time> start = read("start", vobject::kDistantPast);
  const std::optional<vobject::Time> end = read("end", vobject::kDistantFuture);
  if (!start || !end || *start >= *end || vobject::Period{*start, *end} == vobject::Period{}) return std::nullopt;
  return vobject::Period{*start, *end};
}

std::optional<vobject::Period> ParseClosedTimeRange(const XmlElement& element) {
  return element.FindAttribute("start") && element.FindAttribute("end") ? ParseTimeRange(element) : std::nullopt;
}

std::optional<vobject::Period> RequiredRangeOf(const Filter& filter) {
  if (filter.is_any_of) return std::nullopt;
  for (const Filter& inner : filter.components) {
    if (inner.name != "VALARM" && inner.range && !inner.is_any_of && !inner.is_not_defined) return inner.range;
  }
  return std::nullopt;
}

std::optional<bool> MatchesSummary(const Filter& filter, const vobject::Summary& summary, vobject::Query* query) {
  return filter.is_not_defined ? false : TestSummary(filter, summary, query);
}

bool Matches(const Filter& filter, const Component& root, vobject::Query* query) {
  return !filter.is_not_defined && Matcher(&root, query).MatchesComponent(filter, root, 0);
}

}  // namespace dav
