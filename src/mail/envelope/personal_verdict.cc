#include "mail/envelope/personal_verdict.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/base64.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/mime/composer.h"

namespace mail {
namespace {

// A personal field begins with one of these words, or with the tags of its readers.
constexpr std::string_view kEveryAccount = "all";
constexpr std::string_view kCommon = "common";
constexpr std::string_view kEvidence = "evidence";
constexpr std::string_view kApproved = "approved";

// With the verdict and the evidence, this is what a log entry has left beside the most recipients and aliases.
constexpr std::size_t kOwnVerdictsBytesMax = 6u << 10;

// Shorter than the address, so that the verdicts of many recipients fit into the envelope.
std::string TagOf(std::string_view mail_id, std::string_view name) {
  constexpr std::size_t kTagDigits = 12;
  return HexDigestOf(fmt::format("{} {}", mail_id, name)).substr(0, kTagDigits);
}

std::string PersonalField(std::string_view head, std::string_view rest) {
  return FormatField(kPersonalField, fmt::format("{}; {}", head, rest));
}

std::string VerdictField(std::string_view head, double spam_from, std::string_view fields) {
  return PersonalField(head, fmt::format("{}; {}", PointsText(spam_from), FindVerdict(fields)));
}

std::string_view HeadOf(std::string_view body) {
  return Trim(body.substr(0, body.find(';')));
}

std::string_view RestOf(std::string_view body) {
  return body.substr(std::min(body.find(';'), body.size() - 1) + 1);
}

std::optional<OwnVerdict> ReadOwnVerdict(std::string_view text) {
  const std::string line = Unfold(text);
  std::string_view rest = line;
  const auto spam_from = base::ParseNumber<double>(Trim(base::TakeUntil(&rest, ';')));
  std::optional<Verdict> verdict = ReadVerdict(Trim(rest));
  if (!spam_from || !verdict) return std::nullopt;
  return OwnVerdict{*std::move(verdict), *spam_from};
}

// Keeps the personal fields whose heads are in `kept`. Without `verdict_fields` the verdict stays.
std::string Rewrite(std::string_view fields, std::optional<std::string_view> verdict_fields,
                    std::initializer_list<std::string_view> kept) {
  std::string result;
  std::string_view unwritten = verdict_fields.value_or("");
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    if (field->name == kPersonalField) {
      if (std::ranges::count(kept, HeadOf(field->body)) > 0) result += field->raw;
    } else if (verdict_fields && IsVerdictField(field->name)) {
      result += std::exchange(unwritten, {});
    } else {
      result += field->raw;
    }
  }
  return result.append(unwritten);
}

// The readers of each group. The key is null for those that are no accounts, which so come first.
using ReadersByGroup = std::map<const CopyVerdicts::Group*, std::vector<std::string_view>>;

// Readers that are no accounts are always named, because only accounts can be judged later.
std::string OwnVerdictFields(std::string_view mail_id, const CopyVerdicts& verdicts, std::string_view common_fields,
                             const ReadersByGroup& readers) {
  constexpr std::size_t kTagBytes = 14;
  std::string fields;
  for (const auto& [group, names] : readers) {
    const std::string_view own = group == nullptr ? common_fields : group->fields;
    const bool fits = fields.size() + own.size() + names.size() * kTagBytes <= kOwnVerdictsBytesMax;
    if (group != nullptr && !fits) continue;
    std::string tags;
    for (const std::string_view name : names) tags.append(TagOf(mail_id, name)).append(" ");
    fields += VerdictField(Trim(tags), verdicts.spam_from, own);
  }
  return fields;
}

}  // namespace

std::string FieldsForQueue(std::string_view fields, std::string_view mail_id, const CopyVerdicts& verdicts,
                           std::span<const CopyReader> readers, Class cls) {
  if (verdicts.evidence.empty()) return std::string(fields);
  ReadersByGroup by_group;
  const Verdict* shared = nullptr;
  bool is_shared = true;
  for (const CopyReader& reader : readers) {
    const CopyVerdicts::Group* const group = reader.is_account ? verdicts.Find(reader.name) : nullptr;
    if (reader.is_account && group == nullptr) {
      is_shared = false;
      continue;
    }
    by_group[group].push_back(reader.name);
    const Verdict* const own = group == nullptr ? &verdicts.common : &group->verdict;
    if (shared == nullptr) shared = own;
    is_shared = is_shared && (shared == own || *shared == *own);
  }
  // The class may be that of a recipient who is in another part of the mail, or has been removed.
  is_shared = is_shared && shared != nullptr && shared->cls == cls;
  const std::string common = MakeVerdictFields(verdicts.common, verdicts.spam_from);
  std::string result;
  if (!is_shared) {
    result = Rewrite(fields, common, {}) + OwnVerdictFields(mail_id, verdicts, common, by_group);
  } else if (*shared == verdicts.common) {
    result = Rewrite(fields, common, {}) + PersonalField(kEveryAccount, "");
  } else {
    result = Rewrite(fields, by_group.begin()->first->fields, {}) + PersonalField(kEveryAccount, "") +
             VerdictField(kCommon, verdicts.spam_from, common);
  }
  return result + fmt::format("{}: {}; {}\r\n", kPersonalField, kEvidence, base::EncodeBase64(verdicts.evidence));
}

bool HasPersonalVerdicts(std::string_view fields) {
  return fields.contains(kPersonalField) && FindHeader(fields, kPersonalField);
}

std::string WithVerdictFields(std::string_view fields, std::string_view verdict_fields) {
  return Rewrite(fields, verdict_fields, {});
}

std::string ApprovalField() {
  return PersonalField(kApproved, "");
}

std::string FieldsForOthers(std::string_view fields, Approval approval) {
  std::optional<std::string> common;
  bool has_evidence = false;
  for (const std::string_view body : FindHeaders(fields, kPersonalField)) {
    const std::string_view head = HeadOf(body);
    has_evidence = has_evidence || head == kEvidence;
    if (head == kApproved) approval = Approval::kApproved;
    if (head != kCommon) continue;
    const std::optional<OwnVerdict> own = ReadOwnVerdict(RestOf(body));
    common = own ? MakeVerdictFields(own->verdict, own->spam_from) : std::string();
  }
  std::string result = Rewrite(fields, common, {kEvidence});
  if (has_evidence && approval == Approval::kApproved) result += ApprovalField();
  return result;
}

void DropPersonalVerdict(Envelope* envelope) {
  if (!HasPersonalVerdicts(envelope->fields)) return;
  envelope->fields = FieldsForOthers(envelope->fields);
  const std::optional<Verdict> common = ReadVerdict(FindVerdict(envelope->fields));
  if (!common || !IsSpamClass(common->cls)) envelope->cls = common ? common->cls : Class::kNormal;
}

StoredVerdicts::StoredVerdicts(std::string_view fields, std::string_view mail_id) : fields_(fields), mail_id_(mail_id) {
  for (const std::string_view body : FindHeaders(fields, kPersonalField)) {
    const std::string_view head = HeadOf(body);
    if (head == kEveryAccount) {
      is_for_all_ = true;
    } else if (head == kApproved) {
      approval_ = Approval::kApproved;
    } else if (head == kEvidence) {
      evidence_ = Trim(RestOf(body));
    } else if (head == kCommon) {
      common_ = RestOf(body);
    } else if (std::optional<OwnVerdict> own = ReadOwnVerdict(RestOf(body))) {
      const std::string line = Unfold(head);
      for (std::string_view tags = line; !tags.empty();)
        index_of_tag_.emplace(base::TakeUntil(&tags, ' '), verdicts_.size());
      verdicts_.push_back(*std::move(own));
    }
  }
}

std::string StoredVerdicts::Evidence() const {
  return base::DecodeBase64(evidence_).value_or("");
}

std::optional<Verdict> StoredVerdicts::Common() const {
  if (!common_) return ReadVerdict(FindVerdict(fields_));
  std::optional<OwnVerdict> own = ReadOwnVerdict(*common_);
  return own ? std::optional(std::move(own->verdict)) : std::nullopt;
}

const OwnVerdict* StoredVerdicts::Find(std::string_view name) const {
  if (index_of_tag_.empty()) return nullptr;
  const auto found = index_of_tag_.find(TagOf(mail_id_, name));
  return found == index_of_tag_.end() ? nullptr : &verdicts_[found->second];
}

std::optional<Verdict> StoredVerdicts::ShownTo(std::string_view name) const {
  const OwnVerdict* const own = Find(name);
  return own != nullptr ? own->verdict : ReadVerdict(FindVerdict(fields_));
}

std::string StoredVerdicts::FieldsWith(const OwnVerdict& own) const {
  std::string result = Rewrite(fields_, MakeVerdictFields(own.verdict, own.spam_from), {kCommon, kEvidence, kApproved});
  return common_ ? result : result + VerdictField(kCommon, own.spam_from, fields_);
}

std::string FieldsForAccount(std::string_view fields, std::string_view mail_id, std::string_view account) {
  const StoredVerdicts stored(fields, mail_id);
  const OwnVerdict* const own = stored.Find(account);
  return own == nullptr ? Rewrite(fields, std::nullopt, {})
                        : Rewrite(fields, MakeVerdictFields(own->verdict, own->spam_from), {});
}

}  // namespace mail
