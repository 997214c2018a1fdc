#include "filter/sender/authentication_results.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <utility>

#include "base/utf8.h"
#include "filter/sender/dns_name.h"
#include "mail/ascii.h"
#include "mail/header/lexer.h"
#include "mail/text/charset.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kField = "Authentication-Results";
constexpr std::size_t kLineBytes = 78;       // RFC 5322 §2.1.1.
constexpr std::size_t kValueBytesMax = 320;  // Longer than any address; with quotes a line stays below 998 bytes.
constexpr std::size_t kUsualFieldBytes = 256;
constexpr std::size_t kSignaturesMax = 10;
constexpr std::size_t kEntriesMax = 100;  // Of a field that is read, and of the properties of one entry.

// RFC 2045 §5.1 token, and what RFC 8601 §2.2 takes besides: an address or a name with an '@' before it.
bool IsPlain(std::string_view value);
std::string Quote(std::string_view value);
// Behind a semicolon: "spf=pass smtp.mailfrom=ann@example.org". Nothing: "none", or no word at all.
Result<std::optional<AuthenticationResults::Entry>> TakeEntry(mail::Lexer* in);
Result<> TakeProperty(mail::Lexer* in, AuthenticationResults::Entry* entry);
std::string TakeKeyword(mail::Lexer* in);
std::string TakeValue(mail::Lexer* in);
// Whether the name of the server `own` stands where a field names its server.
bool ClaimsToBe(std::string_view body, std::string_view own);

// Puts words into a field and breaks its lines.
class FieldText {
 public:
  // The pieces of one word.
  using Word = std::initializer_list<std::string_view>;

  explicit FieldText(Word begin) {
    text_.reserve(kUsualFieldBytes);
    Append(begin);
  }
  void Add(Word word) {
    std::size_t bytes = 0;
    for (const std::string_view piece : word) bytes += piece.size();
    if (line_bytes_ + 1 + bytes > kLineBytes) return AddLine(word);
    Append({" "});
    Append(word);
  }
  void AddLine(Word word) {
    text_.append("\r\n\t");
    line_bytes_ = 1;
    Append(word);
  }
  void Append(Word word) {
    for (const std::string_view piece : word) {
      text_.append(piece);
      line_bytes_ += piece.size();
    }
  }
  std::string Take() { return std::move(text_); }

 private:
  std::string text_;
  std::size_t line_bytes_ = 0;
};

}  // namespace

void Add(const Spf& spf, std::string_view sender, AuthenticationResults* results) {
  AuthenticationResults::Entry entry{.method = "spf", .result = std::string(ToString(spf.state)), .reason = {}};
  if (spf.is_of_helo) {
    entry.properties.push_back({.type = "smtp", .name = "helo", .value = spf.domain});
  } else {
    entry.properties.push_back({.type = "smtp", .name = "mailfrom", .value = std::string(sender)});
  }
  results->entries.push_back(std::move(entry));
}

void Add(std::span<const DkimResult> signatures, AuthenticationResults* results) {
  if (signatures.empty()) results->entries.push_back({.method = "dkim", .result = "none"});
  for (const DkimResult& signature : signatures.first(std::min(signatures.size(), kSignaturesMax))) {
    AuthenticationResults::Entry entry{.method = "dkim", .result = std::string(ToString(signature.state))};
    if (signature.state != DkimResult::State::kPass) entry.reason = signature.detail;
    entry.properties.reserve(3);
    const std::pair<std::string_view, const std::string*> properties[] = {
        {"d", &signature.domain}, {"i", &signature.identity}, {"s", &signature.selector}};
    for (const auto& [name, value] : properties) {
      if (!value->empty()) entry.properties.push_back({.type = "header", .name = std::string(name), .value = *value});
    }
    results->entries.push_back(std::move(entry));
  }
}

void Add(const Dmarc& dmarc, AuthenticationResults* results) {
  AuthenticationResults::Entry entry{.method = "dmarc", .result = std::string(ToString(dmarc.state))};
  entry.properties.reserve(2);
  if (!dmarc.domain.empty()) {
    entry.properties.push_back({.type = "header", .name = "from", .value = dmarc.domain});
  }
  if (!dmarc.policy_domain.empty()) {
    entry.properties.push_back({.type = "policy", .name = "dmarc", .value = std::string(ToString(dmarc.policy))});
  }
  results->entries.push_back(std::move(entry));
}

void Add(const ArcResult& chain, AuthenticationResults* results) {
  const bool passes = chain.state == ArcResult::State::kPass;
  if (!passes && chain.state != ArcResult::State::kFail) return;
  results->entries.push_back(
      {.method = std::string(kArcMethod), .result = passes ? "pass" : "fail", .reason = chain.detail});
}

std::string WriteResults(const AuthenticationResults& results) {
  const auto written = [](const std::string& value) { return IsPlain(value) ? value : Quote(value); };
  FieldText text({kField, ": ", written(results.server), ";"});
  if (results.entries.empty()) text.Add({"none"});
  for (std::size_t i = 0; i < results.entries.size(); ++i) {
    const AuthenticationResults::Entry& entry = results.entries[i];
    text.AddLine({entry.method, "=", entry.result});
    if (!entry.reason.empty()) text.Add({"reason=", Quote(entry.reason)});
    for (const auto& [type, name, value] : entry.properties) text.Add({type, ".", name, "=", written(value)});
    if (i + 1 < results.entries.size()) text.Append({";"});
  }
  text.Append({"\r\n"});
  return text.Take();
}

Result<AuthenticationResults> ParseResults(std::string_view body) {
  mail::Lexer in(body);
  in.SkipSpace();
  AuthenticationResults results{.server = TakeValue(&in)};
  in.SkipSpace();
  const std::string_view version = in.TakeWhile(mail::IsAsciiDigit);
  if (results.server.empty() || results.server.contains('=')) return Error(Errc::kInvalid, "the field names no server");
  if (!version.empty() && version != "1") return Error(Errc::kInvalid, "the field has a version that nobody knows");
  for (in.SkipSpace(); in.Accept(';'); in.SkipSpace()) {
    ASSIGN_OR_RETURN(auto entry, TakeEntry(&in));
    if (!entry.has_value()) continue;
    if (results.entries.size() == kEntriesMax) return Error(Errc::kInvalid, "the field has too many results");
    results.entries.push_back(*std::move(entry));
  }
  if (!in.AtEnd()) return Error(Errc::kInvalid, "behind the server's name stands no semicolon");
  return results;
}

std::vector<mail::HeaderField> FindForgedResults(std::string_view header, std::string_view server) {
  const std::string own = CanonicalName(server);
  std::vector<mail::HeaderField> forged;
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (mail::EqualsIgnoreCase(field->name, kField) && ClaimsToBe(field->body, own)) forged.push_back(*field);
  }
  return forged;
}

namespace {

bool IsPlain(std::string_view value) {
  const std::size_t at = value.find('@');
  const std::string_view local = at == std::string_view::npos ? std::string_view() : value.substr(0, at);
  const std::string_view rest = at == std::string_view::npos ? value : value.substr(at + 1);
  const auto is_local = [](char c) { return mail::IsAtext(c) || c == '.'; };
  const auto is_token = [&](char c) { return is_local(c) && c != '/' && c != '=' && c != '?'; };
  return value.size() <= kValueBytesMax && !rest.empty() && std::ranges::all_of(rest, is_token) &&
         std::ranges::all_of(local, is_local);
}

std::string Quote(std::string_view value) {
  const bool is_utf8 = mail::IsValidUtf8(value);
  value = is_utf8 ? base::CutText(value, kValueBytesMax) : value.substr(0, kValueBytesMax);
  std::string quoted = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') quoted.push_back('\\');
    const bool is_control = (c >= '\0' && c < ' ') || c == '\x7f';
    quoted.push_back(is_control ? ' ' : mail::IsHighByte(c) && !is_utf8 ? '?' : c);
  }
  return quoted + "\"";
}

Result<std::optional<AuthenticationResults::Entry>> TakeEntry(mail::Lexer* in) {
  in->SkipSpace();
  AuthenticationResults::Entry entry{.method = TakeKeyword(in)};
  in->SkipSpace();
  if (in->Accept('/')) {  // The method's version: only 1 is known, and it is the same without.
    in->SkipSpace();
    in->TakeWhile(mail::IsAsciiDigit);
    in->SkipSpace();
  }
  if (!in->Accept('=')) {
    if (entry.method.empty() || entry.method == "none") return std::nullopt;
    return Error(Errc::kInvalid, "a method has no result");
  }
  in->SkipSpace();
  entry.result = TakeKeyword(in);
  if (entry.method.empty() || entry.result.empty()) return Error(Errc::kInvalid, "a result has no name");
  for (in->SkipSpace(); !in->AtEnd() && in->Peek() != ';'; in->SkipSpace()) RETURN_IF_ERROR(TakeProperty(in, &entry));
  return entry;
}

Result<> TakeProperty(mail::Lexer* in, AuthenticationResults::Entry* entry) {
  AuthenticationResults::Property property{.name = TakeKeyword(in)};
  in->SkipSpace();
  if (in->Accept('.')) {
    in->SkipSpace();
    property.type = std::exchange(property.name, TakeKeyword(in));
    in->SkipSpace();
  }
  if (property.name.empty() || !in->Accept('=')) return Error(Errc::kInvalid, "behind a result stands no property");
  in->SkipSpace();
  property.value = TakeValue(in);
  if (property.type.empty() && property.name == "reason") {
    entry->reason = std::move(property.value);
    return {};
  }
  if (entry->properties.size() == kEntriesMax) return Error(Errc::kInvalid, "a result has too many properties");
  entry->properties.push_back(std::move(property));
  return {};
}

std::string TakeKeyword(mail::Lexer* in) {
  return mail::LowerAscii(in->TakeWhile([](char c) { return mail::IsAsciiAlnum(c) || c == '-' || c == '_'; }));
}

std::string TakeValue(mail::Lexer* in) {
  std::string value;
  while (!in->AtEnd() && !mail::IsSpace(in->Peek()) && in->Peek() != ';' && in->Peek() != '(') {
    if (in->Peek() == '"') {  // May be a local part with an '@' behind it.
      value += in->TakeQuoted();
    } else {
      value.push_back(in->Peek());
      in->Skip();
    }
  }
  return value;
}

bool ClaimsToBe(std::string_view body, std::string_view own) {
  mail::Lexer in(body);
  for (in.SkipSpace(); !in.AtEnd() && in.Peek() != ';'; in.SkipSpace()) {
    const std::string word = TakeValue(&in);
    // Some servers put the number of the mail behind their name: "mx.example.org/4Xy1Zk".
    const std::string_view name = mail::Trim(std::string_view(word).substr(0, word.find('/')));
    if (CanonicalName(name) == own) return true;
  }
  return false;
}

}  // namespace
}  // namespace filter::sender
