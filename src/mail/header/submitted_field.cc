#include "mail/header/submitted_field.h"

#include <algorithm>

#include "mail/address/address.h"
#include "mail/address/address_list.h"
#include "mail/address/display_name.h"
#include "mail/ascii.h"
#include "mail/long_line_watch.h"

namespace mail {
namespace {

bool IsAny(std::string_view name, std::initializer_list<std::string_view> wanted) {
  return std::ranges::any_of(wanted, [name](std::string_view one) { return EqualsIgnoreCase(name, one); });
}

// "My Shop", "=?utf-8?q?J=C3=B6rg?=": nobody's login.
bool IsDisplayName(std::string_view local) {
  return local.contains(' ') || local.starts_with("=?");
}

// "\"Bob <bob@x.test>": a quote that does not end hides an address that lenient readers find.
bool IsBroken(std::string_view name) {
  if (name.ends_with('@')) name.remove_suffix(1);
  return name.starts_with('"') && (name.size() == 1 || !name.ends_with('"'));
}

// "=?utf-8?q?a?=@\"b\"@": what touches it would run into the address that it becomes.
bool StandsAlone(const BareName& name, std::string_view body) {
  constexpr std::string_view kBetween = " \t\r\n,:;<>()";
  return (name.begin == 0 || kBetween.contains(body[name.begin - 1])) &&
         (name.end == body.size() || kBetween.contains(body[name.end]));
}

// Appends lines, breaking those that are too long before a blank (RFC 5322 §2.2.3).
void AppendFolded(std::string_view lines, std::string& out);
// Where in a line that is too long the next one begins; npos: nowhere.
std::size_t FindFold(std::string_view line);

}  // namespace

std::string CompleteAddresses(std::string_view body, const Completion& completion) {
  std::string completed;
  std::size_t copied = 0;
  if (!completion.domain.empty() && !IsOneFullAddress(body)) {
    for (const auto& [name, comma] : FindNamesBeforeCommas(body)) {
      if (comma || IsBroken(body.substr(name.begin, name.end - name.begin)) || !StandsAlone(name, body)) continue;
      completed += body.substr(copied, name.begin - copied);
      copied = name.end;
      if (IsDisplayName(name.local) && !completion.author.empty()) {
        completed += body.substr(name.begin, name.end - name.begin);
        completed.append(" <").append(completion.author).append(">");
      } else {
        completed += Address{.local = name.local, .domain = std::string(completion.domain)}.ToString();
      }
    }
  }
  completed += body.substr(copied);
  return completed;
}

void AppendSubmitted(const HeaderField& field, const Completion& completion, std::string& out) {
  const bool names_author = IsAny(field.name, {"From", "Sender", "Resent-From", "Resent-Sender"});
  if (!names_author && !IsAny(field.name, {"Reply-To", "To", "Cc", "Resent-Reply-To", "Resent-To", "Resent-Cc"})) {
    return AppendFolded(field.raw, out);
  }
  const auto before = static_cast<std::size_t>(field.body.data() - field.raw.data());
  std::string raw(field.raw.substr(0, before));
  raw +=
      CompleteAddresses(QuoteDisplayNames(field.body, names_author ? AddressRole::kAuthor : AddressRole::kRecipient),
                        {.domain = completion.domain, .author = names_author ? completion.author : std::string_view()});
  raw += field.raw.substr(before + field.body.size());
  AppendFolded(raw, out);
}

bool NamesNobody(std::string_view from) {
  return std::ranges::all_of(ParseAddressList(from, 100), [](const ListedAddress& address) {
    return !address.IsGroupStart() && !address.IsGroupEnd() && address.mailbox == kMissingMailbox;
  });
}

std::size_t SizeOfMboxLine(std::string_view text) {
  if (!text.starts_with("From ") && !text.starts_with(">From ")) return 0;
  HeaderReader reader(text);
  const HeaderField line = *reader.Next();
  const std::optional<HeaderField> next = reader.Next();
  return line.name.empty() && next && !next->name.empty() ? line.raw.size() : 0;
}

bool IsSigned(std::string_view header) {
  return FindHeader(header, "DKIM-Signature").has_value();
}

bool BeginsHere(std::string_view header) {
  const auto is_server = [](std::string_view received) { return !received.contains(kSendmailMark); };
  return std::ranges::count_if(FindHeaders(header, "Received"), is_server) <= 1 && !IsSigned(header);
}

namespace {

void AppendFolded(std::string_view lines, std::string& out) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));  // With its CR.
    const std::size_t fold = line.size() > kLineBytesMax + 1 ? FindFold(line) : std::string_view::npos;
    if (fold != std::string_view::npos) {
      out.append(line.substr(0, fold)).append("\r\n");
      lines.remove_prefix(fold);
      continue;
    }
    const std::size_t size = std::min(line.size() + 1, lines.size());
    out += lines.substr(0, size);
    lines.remove_prefix(size);
  }
}

std::size_t FindFold(std::string_view line) {
  // No line may have blanks only: text must stand before the fold, and after it.
  const std::size_t text = line.find_first_not_of(" \t\r");
  const std::size_t text_end = line.find_last_not_of(" \t\r");
  if (text == std::string_view::npos) return text;
  const std::size_t fold = line.find_last_of(" \t", std::min(kLineBytesMax, text_end));
  if (fold != std::string_view::npos && fold > text) return fold;
  const std::size_t later = line.find_first_of(" \t", std::max(kLineBytesMax, text));
  return later < text_end ? later : std::string_view::npos;
}

}  // namespace
}  // namespace mail
