#include "jmap/webmail/explanation.h"

#include <algorithm>

#include "filter/reputation/known_identity.h"
#include "filter/saved_mail.h"
#include "filter/sender/authentication_results.h"
#include "filter/sender/dkim/signature_tags.h"
#include "jmap/mime/header_forms.h"
#include "jmap/webmail/remote_content.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"

namespace jmap {
namespace {

using filter::sender::AuthenticationResults;

constexpr std::string_view kUnsubscribeField = "List-Unsubscribe";
constexpr std::string_view kUnsubscribePostField = "List-Unsubscribe-Post";

std::string_view PropertyOfResult(const AuthenticationResults::Entry& entry, std::string_view name) {
  const auto found = std::ranges::find(entry.properties, name, &AuthenticationResults::Property::name);
  return found == entry.properties.end() ? std::string_view() : found->value;
}

bool SignsField(const filter::sender::TagList& signature, std::string_view field) {
  return std::ranges::any_of(filter::sender::SplitTagValue(signature.Find("h").value_or(""), ':'),
                             [field](std::string_view name) { return mail::EqualsIgnoreCase(name, field); });
}

// A result names only the key, and anybody can add a broken signature that names it too. So all signatures with that
// key must cover both fields.
bool SignsUnsubscribeFields(const AuthenticationResults::Entry& result, std::string_view header) {
  if (result.method != "dkim" || result.result != "pass") return false;
  bool is_found = false;
  for (const std::string_view body : mail::FindHeaders(header, "DKIM-Signature")) {
    const auto tags = filter::sender::TagList::Parse(body);
    const auto is_as_in_result = [&](std::string_view name) {
      return tags && mail::EqualsIgnoreCase(tags->Find(name).value_or(""), PropertyOfResult(result, name));
    };
    if (!is_as_in_result("d") || !is_as_in_result("s")) continue;
    if (!SignsField(*tags, kUnsubscribeField) || !SignsField(*tags, kUnsubscribePostField)) return false;
    is_found = true;
  }
  return is_found;
}

// RFC 8058 §3.1 and §4. A second field of either name may be one that no signature covers.
std::optional<net::Url> FindOneClickUrl(std::string_view ours, std::string_view header) {
  const std::vector<std::string_view> posts = mail::FindHeaders(header, kUnsubscribePostField);
  if (posts.size() != 1 || mail::FindHeaders(header, kUnsubscribeField).size() != 1) return std::nullopt;
  if (!mail::EqualsIgnoreCase(mail::Trim(mail::Unfold(posts.front())), "List-Unsubscribe=One-Click"))
    return std::nullopt;
  const auto results = filter::sender::ParseResults(mail::FindHeader(ours, "Authentication-Results").value_or(""));
  const auto signs = [header](const auto& result) { return SignsUnsubscribeFields(result, header); };
  if (!results || std::ranges::none_of(results->entries, signs)) return std::nullopt;
  const json::value urls = HeaderValue(header, {.field = std::string(kUnsubscribeField), .form = HeaderForm::kUrls});
  if (!urls.is_array()) return std::nullopt;
  for (const json::value& text : urls.get_array()) {
    if (std::optional<net::Url> url = ParseRemoteUrl(text.get_string()); url && url->scheme == "https") return url;
  }
  return std::nullopt;
}

}  // namespace

Explanation ExplainHeader(std::string_view header) {
  const std::string_view theirs = filter::ReadSavedMail(header).text;
  const std::string_view ours = header.substr(0, header.size() - theirs.size());
  return {.verdict = mail::ReadVerdict(mail::FindVerdict(ours)),
          .warnings = mail::FindWarnings(ours),
          .verified_domain = filter::ProvenDomainOfKept(header),
          .one_click_url = FindOneClickUrl(ours, theirs)};
}

}  // namespace jmap
