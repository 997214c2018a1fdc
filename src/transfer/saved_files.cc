#include "transfer/saved_files.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/charset.h"
#include "transfer/from_line.h"
#include "transfer/mbox.h"
#include "transfer/readpst_output.h"
#include "transfer/thunderbird_fields.h"

namespace transfer {
namespace {

constexpr std::string_view kIsArchive = "it is an archive; unpack it, and import the folder";
constexpr std::string_view kIsOutlookMessage =
    "it is an Outlook .msg file; save the mail as .eml, or export its folder to a PST file";
constexpr std::pair<std::string_view, std::string_view> kAdviceByEnding[] = {
    {".zip", kIsArchive},
    {".tar", kIsArchive},
    {".tgz", kIsArchive},
    {".7z", kIsArchive},
    {".rar", kIsArchive},
    {".msg", kIsOutlookMessage},
    {".emlx", "it is a file of Apple Mail's own store; use Mailbox, Export Mailbox there"},
    {".olm",
     "it is an archive of Outlook for Mac; drag its folders from Outlook to the Finder, which makes mbox files"},
    {".dbx", "it is a folder of Outlook Express; save its mail as .eml files"},
    {".pst", "it does not begin as a PST file does, so it is damaged or compressed"},
    {".eml", "it has no header such as From or Subject"}};

std::string_view WithoutEmptyLines(std::string_view text) {
  if (text.starts_with(mail::kByteOrderMark)) text.remove_prefix(mail::kByteOrderMark.size());
  return text.substr(std::min(text.find_first_not_of("\r\n"), text.size()));
}

// For a file whose name does not say so. Notes and saved web pages have some of these fields too.
bool HasHeaderOfMail(std::string_view text) {
  const auto has = [text](std::string_view name) { return mail::FindHeader(text, name).has_value(); };
  const auto first = mail::HeaderReader(text).Next();
  return first && !first->name.empty() && has("From") && (has("Date") || has("Received") || has("Message-ID"));
}

bool HasLaterFromLine(std::string_view text) {
  while (!text.empty()) {
    const bool is_empty_line = mail::Trim(base::TakeUntil(&text, '\n')).empty();
    const std::string_view next = text.substr(0, text.find_first_of("\r\n"));
    if (is_empty_line && ReadFromLine(next).kind == FromLine::Kind::kDated) return true;
  }
  return false;
}

}  // namespace

FileKind KindOfFile(std::string_view name, std::string_view beginning) {
  const std::string ending = EndingOfName(name);
  const std::string_view text = WithoutEmptyLines(beginning);
  if (ReadFromLine(text.substr(0, text.find_first_of("\r\n"))).kind != FromLine::Kind::kText) return {FileKind::kMbox};
  if (beginning.starts_with("!BDN")) return {FileKind::kPst, "it is a PST file; import it by itself, uncompressed"};
  const bool is_named_mail = ending == ".eml" || ending == ".mbox" || ending == ".mbx";
  if (is_named_mail && beginning.starts_with("\xd0\xcf\x11\xe0")) return {FileKind::kUnsupported, kIsOutlookMessage};
  if (is_named_mail && beginning.starts_with("PK\x03\x04")) return {FileKind::kUnsupported, kIsArchive};
  if (ending == ".eml" && HasHeaderField(text)) return {FileKind::kMessage};
  // Something stands before its first From line, which is told when it is read.
  if (is_named_mail && ending != ".eml") return {FileKind::kMbox};
  if (HasHeaderOfMail(text) && !IsFromReadpst(text) && HasLaterFromLine(text)) return {FileKind::kMbox};
  for (const auto& [known, advice] : kAdviceByEnding) {
    // Some programs give the ending of Outlook to plain messages.
    if (ending == known && !(ending == ".msg" && HasHeaderOfMail(text))) return {FileKind::kUnsupported, advice};
  }
  const bool is_page = ending == ".mht" || ending == ".mhtml";
  return {!is_page && (HasHeaderOfMail(text) || (!text.starts_with("From ") && IsFromReadpst(text)))
              ? FileKind::kMessage
              : FileKind::kOther};
}

std::string_view UncompressedName(std::string_view name) {
  for (const std::string_view ending : {".gz", ".bz2", ".xz", ".zst", ".lz4"}) {
    if (name.size() > ending.size() && name.ends_with(ending)) name.remove_suffix(ending.size());
  }
  return name;
}

std::string EndingOfName(std::string_view name) {
  name = UncompressedName(name);
  return mail::LowerAscii(name.substr(std::min(name.rfind('.'), name.size())));
}

bool HasHeaderField(std::string_view beginning) {
  constexpr std::array kFields = {"from:",        "to:",         "subject:",      "date:",        "received:",
                                  "return-path:", "message-id:", "mime-version:", "content-type:"};
  for (std::string_view text = beginning.substr(0, kFileBeginningBytes); !text.empty();) {
    if (std::ranges::any_of(kFields, [text](const char* name) { return mail::StartsWithIgnoreCase(text, name); })) {
      return true;
    }
    text.remove_prefix(std::min(text.find_first_of("\r\n"), text.size() - 1) + 1);
  }
  return false;
}

SavedMessage ParseSavedMessage(std::string file) {
  if (!file.contains('\n')) std::ranges::replace(file, '\r', '\n');
  std::string_view text = WithoutEmptyLines(file);
  if (IsFromReadpst(text)) {
    MboxMail mail = ParseMboxMail(text, MboxQuoting::kNone);
    // readpst writes no other flag, so that would be the sender's.
    std::erase_if(mail.flags, [](const std::string& flag) { return flag != "\\Seen"; });
    return {.bytes = std::move(mail.bytes), .flags = std::move(mail.flags)};
  }
  ThunderbirdFields fields = TakeThunderbirdFields(&text);
  file.erase(0, file.size() - text.size());
  return {.bytes = std::move(file), .flags = std::move(fields.flags)};
}

}  // namespace transfer
