#include "sieve/header_editor.h"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/mime/composer.h"
#include "sieve/addresses.h"
#include "sieve/lexer.h"
#include "sieve/limits.h"
#include "sieve/reply_rules.h"

namespace sieve {
namespace {

constexpr std::size_t kFieldNameBytesMax = 90;  // With the longest word of a value, a line has less than 998.
// A withdrawal finds a copy by its size, and allows for this much in either direction (campaign/copy_search.cc).
constexpr std::size_t kDeletedFieldBytesMax = kAddedFieldBytesMax;

bool IsNameAmong(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [name](std::string_view one) { return mail::EqualsIgnoreCase(name, one); });
}

// The fields that tell where a message has been, what was found out about it, and whether it is in a loop.
bool IsProtectedField(std::string_view name) {
  return IsNameAmong(name, {"Received", "Return-Path", "Delivered-To", "X-Original-To", "Received-SPF",
                            "Authentication-Results", "DKIM-Signature", "Auto-Submitted", kRedirectedField,
                            "X-Sieve-Report"}) ||
         mail::IsVerdictField(name) || mail::StartsWithIgnoreCase(name, "ARC-") ||
         mail::StartsWithIgnoreCase(name, "X-Posthorn-");
}

std::string LinesOf(const HeaderEditor::Addition& addition) {
  const auto& [name, value, is_last, is_of_site] = addition;
  // Only the display name of an address may be encoded.
  if (!mail::IsAscii(value) && IsNameAmong(name, {"From", "Sender", "Reply-To", "To", "Cc"})) {
    if (const auto mailbox = ParseMailbox(value); mailbox && mail::IsAscii(mailbox->address.local)) {
      return mail::FormatField(name, mail::FormatAddress({mailbox->name, mailbox->address.ToString()}));
    }
  }
  return mail::FormatTextField(name, value);
}

}  // namespace

struct HeaderEditor::Added {
  explicit Added(const Addition& addition)
      : lines(LinesOf(addition)),
        field(mail::HeaderReader(lines).Next().value_or(mail::HeaderField())),
        is_last(addition.is_last),
        is_of_site(addition.is_of_site) {}

  std::string lines;
  Field field;  // Has views into `lines`.
  bool is_last;
  bool is_of_site;
};

base::Result<> CheckFieldName(std::string_view name) {
  if (mail::IsFieldName(name) && name.size() <= kFieldNameBytesMax) return {};
  return base::Error(base::Errc::kInvalid, Quoted(name) + " is not the name of a header field");
}

base::Result<> HeaderEditor::Add(const Addition& addition) {
  RETURN_IF_ERROR(CheckFieldName(addition.name));
  if (IsProtectedField(addition.name)) return {};
  added_bytes_ += added_.emplace_back(std::make_shared<Added>(addition))->lines.size();
  current_.reset();
  if (added_bytes_ <= kAddedFieldBytesMax) return {};
  return base::Error(base::Errc::kLimit, fmt::format("addheader may add at most {} bytes", kAddedFieldBytesMax));
}

base::Result<> HeaderEditor::Delete(const Field* field) {
  if (IsProtectedField(field->name()) || IsOfPrefix(*field) || !deleted_.insert(field).second) return {};
  deleted_bytes_ += field->raw().size();
  current_.reset();
  if (deleted_bytes_ <= kDeletedFieldBytesMax) return {};
  return base::Error(base::Errc::kLimit,
                     fmt::format("deleteheader may delete at most {} bytes", kDeletedFieldBytesMax));
}

std::vector<Field*> HeaderEditor::Find(std::string_view name) const {
  if (added_.empty() && deleted_.empty()) return message_->Find(name);
  std::vector<Field*> found = Fields();
  std::erase_if(found, [&](const Field* field) { return !field->HasName(name) || deleted_.contains(field); });
  return found;
}

std::shared_ptr<const EditedHeader> HeaderEditor::Current() {
  if (current_ != nullptr || (added_.empty() && deleted_.empty())) return current_;
  EditedHeader header;
  for (const Field& field : message_->fields()) header.replaced_bytes += field.raw().size();
  for (const Field* const field : Fields()) {
    if (deleted_.contains(field)) continue;
    // A message without a body may end within its last line.
    if (!header.fields.empty() && !header.fields.ends_with('\n')) header.fields += "\r\n";
    header.fields += field->raw();
  }
  header.fields.erase(0, prefix_bytes_);
  header.replaced_bytes -= prefix_bytes_;
  for (const std::shared_ptr<Added>& added : added_) {
    const bool is_author = IsNameAmong(added->field.name(), {"From", "Sender"}) && !deleted_.contains(&added->field);
    if (is_author && !added->is_of_site) header.authors.push_back(mail::Unfold(added->field.body()));
  }
  current_ = std::make_shared<const EditedHeader>(std::move(header));
  return current_;
}

bool HeaderEditor::IsOfPrefix(const Field& field) const {
  if (prefix_bytes_ == 0) return false;
  const char* const start = message_->fields().front().raw().data();
  return std::less_equal()(start, field.raw().data()) && std::less()(field.raw().data(), start + prefix_bytes_);
}

std::vector<Field*> HeaderEditor::Fields() const {
  std::vector<Field*> fields;
  std::span<Field> rest = message_->fields();
  for (; !rest.empty() && IsOfPrefix(rest.front()); rest = rest.subspan(1)) fields.push_back(&rest.front());
  for (std::size_t i = added_.size(); i-- > 0;) {
    if (!added_[i]->is_last) fields.push_back(&added_[i]->field);
  }
  for (Field& field : rest) fields.push_back(&field);
  for (const std::shared_ptr<Added>& added : added_) {
    if (added->is_last) fields.push_back(&added->field);
  }
  return fields;
}

}  // namespace sieve
