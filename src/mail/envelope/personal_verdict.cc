#include "mail/envelope/personal_verdict.h"

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/mime/composer.h"

namespace mail {
namespace {

// Shorter than the address, so that the verdicts of a large list fit into the envelope.
std::string TagOfAccount(std::string_view mail_id, std::string_view account) {
  constexpr std::size_t kTagDigits = 12;
  return HexDigestOf(fmt::format("{} {}", mail_id, account)).substr(0, kTagDigits);
}

struct OwnVerdict {
  Verdict verdict;
  double spam_from = 0;
};

std::optional<OwnVerdict> FindOwnVerdict(std::string_view fields, const std::string& tag) {
  for (const std::string_view body : FindHeaders(fields, kPersonalField)) {
    if (!body.substr(0, body.find(';')).contains(tag)) continue;
    const std::string line = Unfold(body.substr(body.find(';') + 1));
    std::string_view rest = line;
    const auto spam_from = base::ParseNumber<double>(Trim(base::TakeUntil(&rest, ';')));
    std::optional<Verdict> verdict = ReadVerdict(Trim(rest));
    if (spam_from && verdict) return OwnVerdict{*std::move(verdict), *spam_from};
  }
  return std::nullopt;
}

}  // namespace

std::string MakePersonalField(std::string_view mail_id, std::span<const std::string> accounts, const Verdict& verdict,
                              double spam_from) {
  std::string tags;
  for (const std::string& account : accounts) tags += (tags.empty() ? "" : " ") + TagOfAccount(mail_id, account);
  const std::string line = FindVerdict(MakeVerdictFields(verdict, spam_from));
  return FormatField(kPersonalField, fmt::format("{}; {}; {}", tags, PointsText(spam_from), line));
}

bool HasPersonalVerdicts(std::string_view fields) {
  return fields.contains(kPersonalField) && FindHeader(fields, kPersonalField);
}

std::string KeepPersonalVerdictsOf(std::string_view fields, std::string_view mail_id,
                                   std::span<const std::string> accounts) {
  std::set<std::string, std::less<>> wanted;
  for (const std::string& account : accounts) wanted.insert(TagOfAccount(mail_id, account));
  std::string result;
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    if (field->name != kPersonalField) {
      result += field->raw;
      continue;
    }
    const std::string line = Unfold(field->body);
    std::string_view verdict = line;
    std::string kept;
    for (std::string_view tags = base::TakeUntil(&verdict, ';'); !tags.empty();) {
      const std::string_view tag = base::TakeUntil(&tags, ' ');
      if (wanted.contains(tag)) kept.append(kept.empty() ? "" : " ").append(tag);
    }
    if (!kept.empty()) result += FormatField(kPersonalField, fmt::format("{};{}", kept, verdict));
  }
  return result;
}

PersonalFields FieldsForAccount(std::string_view fields, std::string_view mail_id, std::string_view account) {
  const std::optional<OwnVerdict> own = FindOwnVerdict(fields, TagOfAccount(mail_id, account));
  PersonalFields result;
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    if (own && field->name == kVerdictField) {
      const std::optional<Verdict> common = ReadVerdict(Unfold(field->body));
      result.is_junk = own->verdict.cls == Class::kSuspect && common && common->cls != Class::kSuspect;
      result.fields += MakeVerdictFields(own->verdict, own->spam_from);
    } else if (own ? !IsVerdictField(field->name) : field->name != kPersonalField) {
      result.fields += field->raw;
    }
  }
  return result;
}

}  // namespace mail
