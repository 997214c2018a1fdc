#include "filter/sender/dmarc/dmarc_record.h"

#include <algorithm>
#include <string>

#include "base/text.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

struct Tag {
  std::string_view name;
  std::string_view value;
};

// The tags of a record, one after the other.
class Tags {
 public:
  explicit Tags(std::string_view text) : text_(text) {}
  std::optional<Tag> Next();

 private:
  std::string_view text_;
};

// What the record says of a policy: it may be wrong too.
struct AskedPolicy {
  bool is_wrong = false;
  std::optional<Dmarc::Policy> policy{};
};

AskedPolicy ParsePolicy(std::string_view value);
// Whether a list of URIs has one that is whole.
bool HasUri(std::string_view list);
bool IsUri(std::string_view text);

// The values as they stand; nothing: no such tag.
struct Values {
  std::optional<std::string_view> p, sp, np, psd, t, pct, aspf, adkim, rua;

  std::optional<std::string_view>* Find(std::string_view name);
};

Values ReadValues(Tags tags) {
  Values values;
  while (const auto tag = tags.Next()) {
    auto* const value = values.Find(tag->name);
    if (value != nullptr && !value->has_value()) *value = tag->value;  // Of two, the first counts.
  }
  return values;
}

bool Is(std::optional<std::string_view> value, std::string_view word) {
  return value.has_value() && mail::EqualsIgnoreCase(*value, word);
}

}  // namespace

std::optional<DmarcRecord> ParseDmarcRecord(std::string_view text) {
  if (text.size() > kDmarcRecordBytesMax) return std::nullopt;
  Tags tags(text);
  const auto version = tags.Next();
  if (!version.has_value() || !mail::EqualsIgnoreCase(version->name, "v") || version->value != "DMARC1") {
    return std::nullopt;
  }
  const Values values = ReadValues(tags);
  DmarcRecord record{
      // RFC 7489 §6.3 had "pct=0" where RFC 9989 has "t=y"; what stands between was never kept to (RFC 9989 §A.6).
      .is_test = values.t.has_value() ? Is(values.t, "y") : Is(values.pct, "0"),
      .is_spf_strict = Is(values.aspf, "s"),
      .is_dkim_strict = Is(values.adkim, "s"),
      .reports_to = std::string(HasUri(values.rua.value_or("")) ? *values.rua : ""),
  };
  if (Is(values.psd, "y")) record.public_suffix = DmarcRecord::PublicSuffix::kYes;
  if (Is(values.psd, "n")) record.public_suffix = DmarcRecord::PublicSuffix::kNo;
  const AskedPolicy p = ParsePolicy(values.p.value_or("none"));
  const AskedPolicy sp = values.sp.has_value() ? ParsePolicy(*values.sp) : AskedPolicy{};
  const AskedPolicy np = values.np.has_value() ? ParsePolicy(*values.np) : AskedPolicy{};
  if (p.is_wrong || sp.is_wrong || np.is_wrong) {
    record.is_void = record.reports_to.empty();
    return record;
  }
  record.policy = *p.policy;
  record.below = sp.policy;
  record.below_missing = np.policy;
  return record;
}

bool HasValidPolicies(std::string_view text) {
  const Values values = ReadValues(Tags(text));
  return !ParsePolicy(values.p.value_or("")).is_wrong && !ParsePolicy(values.sp.value_or("none")).is_wrong &&
         !ParsePolicy(values.np.value_or("none")).is_wrong;
}

Dmarc::Policy PolicyFor(const DmarcRecord& record, Place place) {
  Dmarc::Policy policy = record.policy;
  if (place != Place::kSame) policy = record.below.value_or(policy);
  if (place == Place::kBelowMissing) policy = record.below_missing.value_or(policy);
  if (!record.is_test) return policy;
  return policy == Dmarc::Policy::kReject ? Dmarc::Policy::kQuarantine : Dmarc::Policy::kNone;
}

namespace {

std::optional<Tag> Tags::Next() {
  while (!text_.empty()) {
    const std::string_view whole = base::TakeUntil(&text_, ';');
    const std::size_t equals = whole.find('=');
    if (equals == std::string_view::npos) {
      if (mail::Trim(whole).empty()) continue;
      return Tag{.name = mail::Trim(whole), .value = {}};
    }
    return Tag{.name = mail::Trim(whole.substr(0, equals)), .value = mail::Trim(whole.substr(equals + 1))};
  }
  return std::nullopt;
}

std::optional<std::string_view>* Values::Find(std::string_view name) {
  struct Row {
    std::string_view name;
    std::optional<std::string_view> Values::* value;
  };
  constexpr Row kRows[] = {{"p", &Values::p},       {"sp", &Values::sp},       {"np", &Values::np},
                           {"psd", &Values::psd},   {"t", &Values::t},         {"pct", &Values::pct},
                           {"aspf", &Values::aspf}, {"adkim", &Values::adkim}, {"rua", &Values::rua}};
  for (const Row& row : kRows) {
    if (mail::EqualsIgnoreCase(row.name, name)) return &(this->*row.value);
  }
  return nullptr;
}

AskedPolicy ParsePolicy(std::string_view value) {
  for (const auto policy : {Dmarc::Policy::kNone, Dmarc::Policy::kQuarantine, Dmarc::Policy::kReject}) {
    if (mail::EqualsIgnoreCase(value, ToString(policy))) return {.policy = policy};
  }
  return {.is_wrong = true};
}

bool HasUri(std::string_view list) {
  while (!list.empty()) {
    const std::string_view uri = base::TakeUntil(&list, ',');
    if (IsUri(mail::Trim(uri))) return true;
  }
  return false;
}

// RFC 3986 §3, as far as it matters here: a scheme, a colon, and something behind it without blanks.
bool IsUri(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos || colon == 0 || colon + 1 == text.size()) return false;
  return mail::IsAsciiAlpha(text.front()) && std::ranges::all_of(text, [](char c) { return c > ' ' && c < '\x7f'; }) &&
         std::ranges::all_of(text.substr(0, colon),
                             [](char c) { return mail::IsAsciiAlnum(c) || std::string_view("+-.").contains(c); });
}

}  // namespace
}  // namespace filter::sender
