#include "transfer/mbox.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "imap/proto/mailbox_name.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/charset.h"
#include "transfer/maildir_names.h"
#include "transfer/text_pieces.h"
#include "transfer/thunderbird_fields.h"
#include "transfer/uid_list.h"

namespace transfer {

namespace {

constexpr std::string_view kMarkName = "X-Posthorn-Export";
constexpr std::pair<char, std::string_view> kStatusLetters[] = {{'R', "\\Seen"}};
constexpr std::pair<char, std::string_view> kXStatusLetters[] = {
    {'A', "\\Answered"}, {'F', "\\Flagged"}, {'T', "\\Draft"}, {'D', "\\Deleted"}};

bool ContinuesField(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t');
}

// Takes a line with the lines that continue it off the front.
std::string_view TakeWholeField(std::string_view& rest) {
  std::string_view after = rest;
  TakeLine(after);
  while (ContinuesField(after)) TakeLine(after);
  const std::string_view field = rest.substr(0, rest.size() - after.size());
  rest = after;
  return field;
}

bool IsBlank(std::string_view line) {
  return line == "\n" || line == "\r\n";
}

bool NameIs(std::string_view line, std::string_view name) {
  if (line.size() <= name.size() || line[name.size()] != ':') return false;
  return mail::StartsWithIgnoreCase(line, name);
}

template <std::size_t N>
void AddFlags(const std::pair<char, std::string_view> (&letters)[N], std::string_view value, MboxMail* mail) {
  for (const auto& [letter, flag] : letters) {
    if (value.contains(letter)) mail->flags.emplace_back(flag);
  }
}

std::string JoinFlags(const MboxFields& fields) {
  std::string out;
  const auto has = [&](std::string_view flag) { return std::ranges::find(fields.flags, flag) != fields.flags.end(); };
  out += has("\\Seen") ? "Status: RO\n" : "Status: O\n";
  std::string letters;
  for (const auto& [letter, flag] : kXStatusLetters) {
    if (has(flag)) letters.push_back(letter);
  }
  if (!letters.empty()) out += fmt::format("X-Status: {}\n", letters);
  std::string keywords;
  for (const std::string& flag : fields.flags) {
    if (!flag.starts_with('\\')) keywords += " " + flag;
  }
  if (!keywords.empty()) out += fmt::format("X-Keywords:{}\n", keywords);
  return out;
}

// <id> <state> "<mailbox>": the name in modified UTF-7; it may have spaces.
MboxMark ParseMark(std::string_view value) {
  const std::string text = mail::Unfold(value);
  const std::size_t quote = text.find('"');
  const std::vector<std::string_view> words = WordsOf(std::string_view(text).substr(0, quote));
  if (words.size() != 2 || text.size() < quote + 2 || !text.ends_with('"')) return {};
  return {.id = std::string(words[0]),
          .state = std::string(words[1]),
          .mailbox = DecodeLevel(std::string_view(text).substr(quote + 1, text.size() - quote - 2))};
}

std::string FormatOwnFields(const MboxFields& fields) {
  std::string out;
  if (!fields.mark.id.empty()) {
    out += fmt::format("{}: {} {} \"{}\"\n", kMarkName, fields.mark.id, fields.mark.state,
                       imap::EncodeMailboxName(fields.mark.mailbox));
  }
  if (!fields.base.empty()) out += fmt::format("X-IMAPbase: {}\n", fields.base);
  if (fields.uid != 0) out += fmt::format("X-UID: {}\n", fields.uid);
  out += JoinFlags(fields);
  if (!fields.uidl.empty()) out += fmt::format("X-UIDL: {}\n", fields.uidl);
  return out;
}

// True: the field belongs to the mbox and not to the mail.
bool ReadOwnField(std::string_view field, MboxMail* mail) {
  const std::string_view value = field.substr(std::min(field.size(), field.find(':') + 1));
  const std::vector<std::string_view> words = WordsOf(value);
  if (NameIs(field, "Status")) {
    AddFlags(kStatusLetters, value, mail);
  } else if (NameIs(field, "X-Status")) {
    AddFlags(kXStatusLetters, value, mail);
  } else if (NameIs(field, "X-Keywords")) {
    for (const std::string_view word : words) mail->flags.emplace_back(word);
  } else if (NameIs(field, "X-UID")) {
    mail->uid = words.empty() ? 0 : base::ParseNumber<std::uint32_t>(words[0]).value_or(0);
  } else if (NameIs(field, "X-UIDL")) {
    if (words.size() == 1 && IsUidl(words[0])) mail->uidl = words[0];
  } else if (NameIs(field, "X-IMAPbase") || NameIs(field, "X-IMAP")) {
    mail->is_pseudo = mail->is_pseudo || NameIs(field, "X-IMAP");
    mail->uid_validity = words.empty() ? 0 : base::ParseNumber<std::uint32_t>(words[0]).value_or(0);
    mail->uid_last = words.size() < 2 ? 0 : base::ParseNumber<std::uint32_t>(words[1]).value_or(0);
  } else if (NameIs(field, kMarkName)) {
    mail->mark = ParseMark(value);
  } else {
    return false;
  }
  return true;
}

bool IsQuotedFrom(std::string_view line) {
  const std::size_t quotes = std::min(line.find_first_not_of('>'), line.size());
  return line.substr(quotes).starts_with("From ");
}

}  // namespace

// ---- MboxScanner ----

std::vector<MboxPlace> MboxScanner::Scan(std::string_view piece) {
  Add(piece);
  if (piece.empty()) Finish();
  return Take();
}

void MboxScanner::Add(std::string_view piece) {
  while (!piece.empty()) {
    const std::string_view part = TakeLine(piece);
    // A crash leaves blocks of NULs, behind which the next mail begins.
    const std::size_t nuls = line_.empty() ? std::min(part.find_first_not_of('\0'), part.size()) : 0;
    if (line_.size() < kLineKept) line_.append(part.substr(nuls, kLineKept - line_.size()));
    line_bytes_ += part.size();
    if (part.ends_with('\n')) EndLine();
  }
}

void MboxScanner::EndLine() {
  // Further on it is a mail's: nobody quotes a From line behind it.
  if (is_first_ && line_.starts_with(mail::kByteOrderMark)) line_.erase(0, mail::kByteOrderMark.size());
  if (candidate_.has_value()) Decide(line_);
  const FromLine from = ReadFromLine(line_);
  if (from.kind != FromLine::Kind::kText) {
    candidate_ = Candidate{
        .from = from,
        .place = {.offset = offset_ + line_bytes_, .size_bytes = 0, .line = line_count_, .date_us = from.date_us},
        .mail_end = offset_ - blank_bytes_,
        .is_behind_empty_line = is_first_ || blank_bytes_ > 0};
  } else if (!open_.has_value() && !IsBlank(line_)) {
    has_rubbish_ = true;
  }
  blank_bytes_ = IsBlank(line_) && line_bytes_ <= 2 ? line_bytes_ : 0;
  // Only an empty line inside the mail can belong to the next From line.
  is_first_ = is_first_ && IsBlank(line_);
  offset_ += line_bytes_;
  line_bytes_ = 0;
  line_count_ += 1;
  line_.clear();
}

void MboxScanner::Decide(std::string_view next) {
  const Candidate candidate = *std::exchange(candidate_, std::nullopt);
  if (BeginsMail(candidate.from, candidate.is_behind_empty_line, next)) {
    EndMail(candidate.mail_end);
    open_ = candidate.place;
  } else {
    has_rubbish_ = has_rubbish_ || !open_.has_value();
  }
}

void MboxScanner::EndMail(std::uint64_t at) {
  if (!open_.has_value()) return;
  open_->size_bytes = at - std::min(at, open_->offset);
  found_.push_back(*open_);
  open_.reset();
}

void MboxScanner::Finish() {
  if (line_bytes_ > 0) EndLine();
  if (candidate_.has_value()) Decide("");
  EndMail(offset_ - blank_bytes_);
}

std::vector<MboxPlace> MboxScanner::Take() {
  return std::exchange(found_, {});
}

// ---- Mails ----

MboxMail ParseMboxMail(std::string_view text, MboxQuoting quoting) {
  MboxMail mail;
  mail.bytes.reserve(text.size());
  ThunderbirdFields thunderbird;
  bool is_mails = false;  // A field of the mail itself was there.
  while (!text.empty() && !IsBlank(text.substr(0, std::min(text.size(), text.find('\n') + 1)))) {
    const std::string_view field = TakeWholeField(text);
    if (ReadOwnField(field, &mail)) {
      // Thunderbird's stand before all others; an X-UIDL may be among them.
      is_mails = is_mails || !NameIs(field, "X-UIDL");
    } else if (!is_mails && TakeThunderbirdField(field, &thunderbird)) {
      mail.thunderbird += field;
    } else {
      is_mails = true;
      mail.bytes += field;
    }
  }
  mail.is_deleted = thunderbird.is_deleted;
  for (std::string& flag : thunderbird.flags) {
    if (std::ranges::find(mail.flags, flag) == mail.flags.end()) mail.flags.push_back(std::move(flag));
  }
  // A mail with a UID is one, whatever its sender wrote into its header.
  mail.is_pseudo = mail.is_pseudo && mail.uid == 0;
  bool is_body = false;
  while (!text.empty()) {
    std::string_view line = TakeLine(text);
    const bool is_quoted = !is_body                          ? false
                           : quoting == MboxQuoting::kMboxrd ? line.starts_with('>') && IsQuotedFrom(line)
                           : quoting == MboxQuoting::kMboxo  ? line.starts_with(">From ")
                                                             : false;
    is_body = true;
    if (is_quoted) line.remove_prefix(1);
    mail.bytes += line;
  }
  return mail;
}

std::string FormatMboxMail(std::string_view bytes, std::int64_t date_us, const MboxFields& fields) {
  std::string out = FormatFromLine(date_us);
  out.reserve(out.size() + bytes.size() + 256);
  bool in_header = true;
  bool drops = false;
  MboxMail senders;
  std::string own = FormatOwnFields(fields);
  while (!bytes.empty()) {
    const std::string_view line = TakeLine(bytes);
    // In front: what the sender has from a Thunderbird of his is then nothing that Thunderbird wrote here.
    if (!ContinuesField(line)) out += std::exchange(own, {});
    in_header = in_header && !IsBlank(line);
    // What the sender wrote into fields of these names would count as the mailbox's: "X-Status: D" as deleted here.
    if (!ContinuesField(line)) drops = in_header && ReadOwnField(line, &senders);
    if (in_header && drops) continue;
    if (IsQuotedFrom(line)) out.push_back('>');
    out += line;
  }
  if (!out.ends_with('\n')) out.push_back('\n');
  out += own;
  out.push_back('\n');
  return out;
}

}  // namespace transfer
