#include "imap/proto/response.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "base/format.h"
#include "imap/proto/date_time.h"
#include "imap/proto/lexer.h"
#include "imap/proto/mailbox_name.h"
#include "imap/proto/status_item.h"
#include "mail/header/quoted_string.h"

namespace imap {
namespace {

constexpr std::size_t kQuotedBytesMax = 1024;  // Longer ones go as literals: some clients read quoted strings by line.

bool FitsQuoted(std::string_view text) {
  return text.size() <= kQuotedBytesMax && std::ranges::all_of(text, [](char c) {
           const auto byte = static_cast<unsigned char>(c);
           return byte < 0x80 && byte != '\r' && byte != '\n' && byte != '\0';
         });
}

std::string_view ToString(Condition condition) {
  switch (condition) {
    case Condition::kOk:
      return "OK";
    case Condition::kNo:
      return "NO";
    case Condition::kBad:
      return "BAD";
    case Condition::kBye:
      return "BYE";
  }
  return "BAD";
}

}  // namespace

void AppendString(std::string& out, std::string_view text) {
  if (FitsQuoted(text)) return mail::AppendQuotedString(out, text);
  const auto nuls = static_cast<std::size_t>(std::ranges::count(text, '\0'));
  AppendLiteralMark(out, text.size() - nuls);
  std::ranges::copy_if(text, std::back_inserter(out), [](char c) { return c != '\0'; });
}

void AppendNString(std::string& out, std::string_view text) {
  if (text.empty()) {
    out.append("NIL");
  } else {
    AppendString(out, text);
  }
}

void AppendAString(std::string& out, std::string_view text) {
  const bool atom = !text.empty() && std::ranges::all_of(text, IsAtomChar);
  // An atom NIL would be read as no string at all.
  if (atom && !EqualsIgnoreCase(text, "NIL")) {
    out.append(text);
  } else {
    AppendString(out, text);
  }
}

void AppendMailbox(std::string& out, std::string_view name, NameEncoding names) {
  if (names == NameEncoding::kUtf7) return AppendAString(out, EncodeMailboxName(name));
  const auto is_past_ascii = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
  if (std::ranges::any_of(name, is_past_ascii) && std::ranges::none_of(name, is_control))
    return mail::AppendQuotedString(out, name);
  AppendAString(out, name);
}

void AppendLiteralMark(std::string& out, std::uint64_t size_bytes) {
  base::AppendFormat(&out, "{{{}}}\r\n", size_bytes);
}

std::string CodeUidValidity(std::uint32_t uid_validity) {
  return fmt::format("UIDVALIDITY {}", uid_validity);
}

std::string CodeUidNext(std::uint32_t uid_next) {
  return fmt::format("UIDNEXT {}", uid_next);
}

std::string CodeMailboxId(std::string_view id) {
  return fmt::format("MAILBOXID ({})", id);
}

std::string CodeHighestModseq(std::uint64_t modseq) {
  return fmt::format("HIGHESTMODSEQ {}", modseq);
}

std::string CodeModified(std::span<const std::uint32_t> numbers) {
  return "MODIFIED " + FormatNumbers(numbers);
}

std::string CodeUnseen(std::uint32_t sequence) {
  return fmt::format("UNSEEN {}", sequence);
}

std::string CodePermanentFlags(const FlagSet& flags, bool new_keywords) {
  std::string out = "PERMANENTFLAGS ";
  AppendFlags(out, flags, false);
  if (!new_keywords) return out;
  out.pop_back();
  out.append(out.ends_with('(') ? "\\*)" : " \\*)");
  return out;
}

std::string CodeAppendUid(std::uint32_t uid_validity, std::span<const std::uint32_t> uids) {
  return fmt::format("APPENDUID {} {}", uid_validity, FormatNumbers(uids));
}

std::string CodeCopyUid(std::uint32_t uid_validity, std::span<const std::uint32_t> from,
                        std::span<const std::uint32_t> to) {
  return fmt::format("COPYUID {} {} {}", uid_validity, FormatNumbers(from), FormatNumbers(to));
}

std::string StatusLine(std::string_view tag, Condition condition, std::string_view code, std::string_view text) {
  std::string out = fmt::format("{} {} ", tag, ToString(condition));
  if (!code.empty()) base::AppendFormat(&out, "[{}] ", code);
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out.push_back(byte < 0x20 || byte == 0x7f ? ' ' : byte >= 0x80 ? '?' : c);
  }
  out.append("\r\n");
  return out;
}

std::string ContinuationLine(std::string_view text) {
  return fmt::format("+ {}\r\n", text);
}

std::string CapabilityLine(std::string_view capabilities) {
  return fmt::format("* CAPABILITY {}\r\n", capabilities);
}

std::string CountLine(std::uint32_t number, std::string_view what) {
  return fmt::format("* {} {}\r\n", number, what);
}

std::string FlagsLine(const FlagSet& flags) {
  std::string out = "* FLAGS ";
  AppendFlags(out, flags, false);
  out.append("\r\n");
  return out;
}

std::string ListLine(std::string_view command, std::string_view attributes, std::string_view mailbox,
                     std::string_view extended, NameEncoding names) {
  std::string out = fmt::format(R"(* {} ({}) "{}" )", command, attributes, kHierarchyDelimiter);
  if (mailbox.empty()) {
    out.append("\"\"");
  } else {
    AppendMailbox(out, mailbox, names);
  }
  if (!extended.empty()) base::AppendFormat(&out, " {}", extended);
  out.append("\r\n");
  return out;
}

std::string MailboxStatusLine(std::string_view mailbox, std::span<const StatusItem> items, const MailboxCounts& counts,
                              NameEncoding names) {
  std::string out = "* STATUS ";
  AppendMailbox(out, mailbox, names);
  out.append(" (");
  for (const StatusItem item : items) {
    const StatusItemRow& row = kStatusItems[static_cast<std::size_t>(item)];
    if (!out.ends_with('(')) out.push_back(' ');
    if (item == StatusItem::kMailboxId) {
      out.append(CodeMailboxId(counts.mailbox_id));
    } else {
      base::AppendFormat(&out, "{} {}", row.name, counts.*row.count);
    }
  }
  out.append(")\r\n");
  return out;
}

std::string QuotaLine(std::string_view root, std::span<const QuotaResource> resources) {
  std::string out = "* QUOTA ";
  AppendString(out, root);
  out.append(" (");
  for (const QuotaResource& resource : resources) {
    base::AppendFormat(&out, "{}{} {} {}", out.ends_with('(') ? "" : " ", resource.name, resource.used, resource.limit);
  }
  out.append(")\r\n");
  return out;
}

std::string AclLine(std::string_view name, std::string_view mailbox, std::span<const std::string> words,
                    NameEncoding names) {
  std::string out = fmt::format("* {} ", name);
  AppendMailbox(out, mailbox, names);
  for (const std::string& word : words) {
    out.push_back(' ');
    AppendAString(out, word);
  }
  out.append("\r\n");
  return out;
}

std::string QuotaRootLine(std::string_view mailbox, std::span<const std::string_view> roots, NameEncoding names) {
  std::string out = "* QUOTAROOT ";
  AppendMailbox(out, mailbox, names);
  for (const std::string_view root : roots) {
    out.push_back(' ');
    AppendString(out, root);
  }
  out.append("\r\n");
  return out;
}

FetchLine::FetchLine(std::string& out, std::uint32_t sequence) : out_(out) {
  base::AppendFormat(&out_, "* {} FETCH (", sequence);
}

void FetchLine::Name(std::string_view name) {
  if (!first_) out_.push_back(' ');
  first_ = false;
  out_.append(name);
  out_.push_back(' ');
}

void FetchLine::Uid(std::uint32_t uid) {
  Name("UID");
  base::AppendFormat(&out_, "{}", uid);
}

void FetchLine::Flags(const FlagSet& flags, bool recent) {
  Name("FLAGS");
  AppendFlags(out_, flags, recent);
}

void FetchLine::Modseq(std::uint64_t modseq) {
  Name("MODSEQ");
  base::AppendFormat(&out_, "({})", modseq);
}

void FetchLine::ObjectId(std::string_view name, std::string_view id) {
  Name(name);
  out_.append(id.empty() ? "NIL" : fmt::format("({})", id));
}

void FetchLine::InternalDate(std::chrono::sys_seconds date) {
  Name("INTERNALDATE");
  out_.append(FormatDateTime(date));
}

void FetchLine::Size(std::uint64_t size_bytes) {
  Name("RFC822.SIZE");
  base::AppendFormat(&out_, "{}", size_bytes);
}

void FetchLine::End() {
  out_.append(")\r\n");
}

}  // namespace imap
