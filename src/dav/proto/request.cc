#include "dav/proto/request.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "dav/proto/limits.h"
#include "mail/ascii.h"
#include "mail/text/collation.h"
#include "vobject/time/zones.h"

namespace dav {
namespace {

using Details = decltype(Report::details);

Outcome<XmlElement> ParseBody(std::string_view body) {
  std::optional<XmlElement> root = ParseDocument(body);
  if (!root) return Failure{400, "The body must be well-formed XML in UTF-8, without a DOCTYPE, and not too complex."};
  return *std::move(root);
}

Outcome<XmlElement> ParseBody(std::string_view body, std::string_view name) {
  ASSIGN_OR_RETURN(XmlElement root, ParseBody(body));
  if (NameOf(root) != name) return Failure{400, "The root element must be " + FullNameOf(name) + "."};
  return root;
}

Failure TooManyProperties() {
  return {413, "The request names too many properties."};
}

Outcome<Selection> ParseSelection(const XmlElement& root) {
  Selection selection;
  if (FindChild(root, "D:propname") != nullptr) selection.mode = Selection::Mode::kAllNames;
  if (FindChild(root, "D:allprop") != nullptr) selection.mode = Selection::Mode::kAllValues;
  const XmlElement* const list = FindChild(root, selection.mode == Selection::Mode::kNamed ? "D:prop" : "D:include");
  if (list == nullptr) return selection;
  if (CountDescendants(*list) > kPropertiesMax) return TooManyProperties();
  for (const XmlElement& property : list->children) {
    std::string name = NameOf(property);
    if (name == "C:calendar-data" || name == "R:address-data") {
      ASSIGN_OR_RETURN(selection.content, ParseContentShape(property));
    }
    if (std::ranges::count(selection.names, name) == 0) selection.names.push_back(std::move(name));
  }
  return selection;
}

// WebDAV, CardDAV and Apple each have these two elements in their own namespace.
Outcome<std::size_t> ParseLimit(const XmlElement& root) {
  if (root["limit"].name.empty()) return SIZE_MAX;
  const auto limit = base::ParseNumber<std::size_t>(mail::Trim(root["limit"]["nresults"].text));
  if (!limit || *limit == 0) return Failure{400, "A limit needs a positive number of results."};
  return *limit;
}

Outcome<Details> ParseMultiget(const XmlElement& root) {
  MultigetReport report;
  for (const XmlElement* const href : FindChildren(root, "D:href")) report.hrefs.emplace_back(mail::Trim(href->text));
  return report;
}

Outcome<Details> ParseCalendarQuery(const XmlElement& root) {
  const XmlElement* const filter = FindChild(root, "C:filter");
  if (filter == nullptr) return Violates("C:valid-filter", "A query needs a filter.");
  QueryReport report;
  ASSIGN_OR_RETURN(report.filter, ParseFilter(*filter));
  if (const std::string_view zone = TextOfChild(root, "C:timezone"); !zone.empty()) {
    report.zone = vobject::ParseZone(zone);
    if (!report.zone) return Violates("C:valid-calendar-data", "The time zone is invalid.");
  }
  return report;
}

// RFC 6352 requires a filter, but clients that want all cards leave it out.
Outcome<Details> ParseAddressBookQuery(const XmlElement& root) {
  QueryReport report{.filter = {.name = "VCARD"}, .zone = {}};
  if (const XmlElement* const filter = FindChild(root, "R:filter")) {
    ASSIGN_OR_RETURN(report.filter, ParseFilter(*filter));
  }
  return report;
}

Outcome<Details> ParseFreeBusyQuery(const XmlElement& root) {
  const std::optional<vobject::Period> range = ParseClosedTimeRange(root["time-range"]);
  if (!range) return Failure{400, "The time range needs a start and a later end, in UTC."};
  return FreeBusyReport{*range};
}

// A collection contains no others, so both levels mean the same. Clients of the drafts send none (RFC 6578 appendix A).
Outcome<Details> ParseSyncCollection(const XmlElement& root) {
  const std::string_view level = TextOfChild(root, "D:sync-level");
  if (!level.empty() && level != "1" && level != "infinite") return Failure{400, "The sync level is 1 or infinite."};
  return SyncReport{std::string(TextOfChild(root, "D:sync-token"))};
}

// The name comes from attributes, and is written back as that of an element.
Outcome<ExpandReport> ParseExpandedProperty(const XmlElement& element, std::string name) {
  ExpandReport report{.name = std::move(name), .properties = {}};
  for (const XmlElement* const property : FindChildren(element, "D:property")) {
    const XmlElement named{.space = std::string(property->FindAttribute("namespace").value_or("DAV:")),
                           .name = std::string(property->FindAttribute("name").value_or(""))};
    const std::optional<XmlElement> written = ParseDocument(Serialize(named));
    if (!written || NameOf(*written) != NameOf(named)) return Failure{400, "A property has an invalid name."};
    ASSIGN_OR_RETURN(report.properties.emplace_back(), ParseExpandedProperty(*property, NameOf(named)));
  }
  return report;
}

Outcome<Details> ParseExpandProperty(const XmlElement& root) {
  if (CountDescendants(root) > kPropertiesMax) return TooManyProperties();
  ASSIGN_OR_RETURN(ExpandReport report, ParseExpandedProperty(root, ""));
  return report;
}

Outcome<Details> CheckSize(PrincipalSearchReport report) {
  if (report.tests.size() > kFilterElementsMax) return Failure{413, "The search has too many terms."};
  return report;
}

Outcome<Details> ParsePrincipalPropertySearch(const XmlElement& root) {
  PrincipalSearchReport report{.tests = {}, .is_any_of = root.FindAttribute("test") == "anyof"};
  for (const XmlElement* const search : FindChildren(root, "D:property-search")) {
    ASSIGN_OR_RETURN(const TextMatch text, ParseTextMatch((*search)["match"]));
    for (const XmlElement& property : (*search)["prop"].children) {
      if (report.tests.size() <= kFilterElementsMax) report.tests.push_back({{NameOf(property)}, text});
    }
  }
  return CheckSize(std::move(report));
}

Outcome<Details> ParseAppleSearch(const XmlElement& root) {
  PrincipalSearchReport report;
  for (const XmlElement* const token : FindChildren(root, "S:search-token")) {
    report.tests.push_back({{"D:displayname", "S:email-address-set"}, {mail::CollationKey(mail::Trim(token->text))}});
  }
  if (root.FindAttribute("context") == "location") report.tests.push_back({{"C:calendar-user-type"}, {"ROOM"}});
  return CheckSize(std::move(report));
}

Outcome<Details> ParsePrincipalMatch(const XmlElement& root) {
  if (FindChild(root, "D:self") == nullptr) return Violates("D:supported-report", "Only DAV:self can be matched.");
  return OwnPrincipalReport{};
}

Outcome<Details> ParseSearchPropertySet(const XmlElement& /*root*/) {
  return SearchablePropertiesReport{};
}

struct ReportSyntax {
  std::string_view name;
  Outcome<Details> (*parse)(const XmlElement& root);
};
constexpr ReportSyntax kReportSyntaxes[] = {{"C:calendar-multiget", ParseMultiget},
                                            {"R:addressbook-multiget", ParseMultiget},
                                            {"C:calendar-query", ParseCalendarQuery},
                                            {"R:addressbook-query", ParseAddressBookQuery},
                                            {"C:free-busy-query", ParseFreeBusyQuery},
                                            {"D:sync-collection", ParseSyncCollection},
                                            {"D:expand-property", ParseExpandProperty},
                                            {"D:principal-property-search", ParsePrincipalPropertySearch},
                                            {"S:calendarserver-principal-search", ParseAppleSearch},
                                            {"D:principal-match", ParsePrincipalMatch},
                                            {"D:principal-search-property-set", ParseSearchPropertySet}};

}  // namespace

Outcome<Selection> ParsePropfind(std::string_view body) {
  if (body.empty()) return Selection{.mode = Selection::Mode::kAllValues};
  ASSIGN_OR_RETURN(const XmlElement root, ParseBody(body, "D:propfind"));
  return ParseSelection(root);
}

Outcome<std::vector<PropertyChange>> ParseChanges(std::string_view body, std::string_view root) {
  ASSIGN_OR_RETURN(const XmlElement document, ParseBody(body, root));
  std::vector<PropertyChange> changes;
  for (const XmlElement& instruction : document.children) {
    const bool is_set = NameOf(instruction) == "D:set";
    if (!is_set && NameOf(instruction) != "D:remove") continue;
    for (const XmlElement& property : instruction["prop"].children) {
      if (changes.size() == kPropertiesMax) return TooManyProperties();
      changes.push_back({NameOf(property), is_set ? std::optional(property) : std::nullopt});
    }
  }
  return changes;
}

Outcome<Report> ParseReport(std::string_view body) {
  ASSIGN_OR_RETURN(const XmlElement root, ParseBody(body));
  Report report;
  report.name = NameOf(root);
  const auto* const syntax = std::ranges::find(kReportSyntaxes, report.name, &ReportSyntax::name);
  if (syntax == std::end(kReportSyntaxes)) return Violates("D:supported-report", "This report is not supported.");
  ASSIGN_OR_RETURN(report.selection, ParseSelection(root));
  ASSIGN_OR_RETURN(report.limit, ParseLimit(root));
  ASSIGN_OR_RETURN(report.details, syntax->parse(root));
  return report;
}

}  // namespace dav
