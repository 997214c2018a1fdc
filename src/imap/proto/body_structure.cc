#include "imap/proto/body_structure.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "base/format.h"
#include "imap/proto/response.h"
#include "mail/header/parameters.h"

namespace imap {
namespace {

// NIL for what is absent; what is there but empty is an empty string.
void AppendOptional(std::string& out, const std::optional<std::string>& text) {
  if (text.has_value()) {
    AppendString(out, *text);
  } else {
    out.append("NIL");
  }
}

void AppendAddresses(std::string& out, const std::vector<mail::ListedAddress>& addresses) {
  if (addresses.empty()) {
    out.append("NIL");
    return;
  }
  out.push_back('(');
  for (const mail::ListedAddress& address : addresses) {
    out.push_back('(');
    AppendOptional(out, address.name);
    out.push_back(' ');
    AppendOptional(out, address.adl);
    out.push_back(' ');
    AppendOptional(out, address.mailbox);
    out.push_back(' ');
    AppendOptional(out, address.host);
    out.push_back(')');
  }
  out.push_back(')');
}

// RFC 2231 §4.
std::string EncodeExtended(std::string_view value) {
  std::string out = "utf-8''";
  for (const char c : value) {
    if (mail::IsMimeToken({&c, 1}) && !std::string_view("*'%").contains(c)) {
      out.push_back(c);
    } else {
      base::AppendFormat(&out, "%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return out;
}

// A string of IMAP has no charset, and clients take names of attachments from here: a value that is not ASCII goes out
// in the form that names its charset, as it does in mail.
void AppendParameter(std::string& out, const std::string& name, const std::string& value) {
  const bool is_ascii = std::ranges::all_of(value, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  AppendString(out, is_ascii ? name : name + '*');
  out.push_back(' ');
  AppendString(out, is_ascii ? value : EncodeExtended(value));
}

void AppendParameters(std::string& out, const mail::Parameters& parameters) {
  if (parameters.empty()) {
    out.append("NIL");
    return;
  }
  out.push_back('(');
  for (const auto& [name, value] : parameters) {
    if (out.back() != '(') out.push_back(' ');
    AppendParameter(out, name, value);
  }
  out.push_back(')');
}

// body-fld-dsp, body-fld-lang and body-fld-loc: the common end of the extension data.
void AppendExtensions(std::string& out, const mail::MimePart& part) {
  if (part.disposition.empty()) {
    out.append(" NIL ");
  } else {
    out.append(" (");
    AppendString(out, part.disposition);
    out.push_back(' ');
    AppendParameters(out, part.disposition_parameters);
    out.append(") ");
  }
  if (part.languages.empty()) {
    out.append("NIL");
  } else {
    out.push_back('(');
    for (const std::string& language : part.languages) {
      if (out.back() != '(') out.push_back(' ');
      AppendString(out, language);
    }
    out.push_back(')');
  }
  out.push_back(' ');
  AppendNString(out, part.location);
}

// In IMAP4rev1, body-type-msg is for message/rfc822 alone; a message/rfc822 that was not taken apart (the depth is
// limited) has no envelope to show and is called what it then is: bytes.
bool IsCalledMessage(const mail::MimePart& part, bool rev2) {
  return part.type == "message" && (part.subtype == "rfc822" || (rev2 && part.subtype == "global"));
}
bool IsTakenApart(const mail::MimePart& part, bool rev2) {
  return IsCalledMessage(part, rev2) && !part.children.empty();
}

// The part up to where its children stand.
void BeginPart(std::string& out, const mail::MimePart& part, const EnvelopeSource& envelope_of, bool rev2) {
  out.push_back('(');
  if (part.IsMultipart()) return;
  const bool is_bytes = IsCalledMessage(part, rev2) && !IsTakenApart(part, rev2);
  AppendString(out, is_bytes ? "application" : part.type);
  out.push_back(' ');
  AppendString(out, is_bytes ? "octet-stream" : part.subtype);
  out.push_back(' ');
  AppendParameters(out, part.parameters);
  out.push_back(' ');
  AppendNString(out, part.content_id);
  out.push_back(' ');
  AppendNString(out, part.description);
  out.push_back(' ');
  AppendString(out, part.transfer_encoding);
  base::AppendFormat(&out, " {}", part.body.size);
  if (!IsTakenApart(part, rev2)) return;
  out.push_back(' ');
  out.append(envelope_of(part.children.front()));
  out.push_back(' ');
}

void EndPart(std::string& out, const mail::MimePart& part, bool extended, bool rev2) {
  if (part.IsMultipart()) {
    out.push_back(' ');
    AppendString(out, part.subtype);
  } else if (IsTakenApart(part, rev2) || part.type == "text") {
    base::AppendFormat(&out, " {}", part.body_lines);
  }
  if (extended) {
    out.push_back(' ');
    if (part.IsMultipart()) {
      AppendParameters(out, part.parameters);
    } else {
      AppendNString(out, part.md5);
    }
    AppendExtensions(out, part);
  }
  out.push_back(')');
}

// Those that are shown between a part's beginning and its end.
std::size_t ShownChildren(const mail::MimePart& part, bool rev2) {
  return part.IsMultipart() || IsTakenApart(part, rev2) ? part.children.size() : 0;
}

}  // namespace

bool EnvelopeWriter::Step(std::string& out) {
  using Fields = mail::EnvelopeFields;
  static constexpr std::variant<std::optional<std::string> Fields::*, std::vector<mail::ListedAddress> Fields::*>
      kElements[] = {&Fields::date, &Fields::subject, &Fields::from, &Fields::sender,      &Fields::reply_to,
                     &Fields::to,   &Fields::cc,      &Fields::bcc,  &Fields::in_reply_to, &Fields::message_id};
  out.push_back(steps_ == 0 ? '(' : ' ');
  const auto& element = kElements[steps_++];
  if (const auto* text = std::get_if<0>(&element)) {
    AppendOptional(out, envelope_->**text);
  } else {
    AppendAddresses(out, envelope_->*std::get<1>(element));
  }
  if (steps_ < std::size(kElements)) return true;
  out.push_back(')');
  return false;
}

void AppendBodyStructure(std::string& out, const mail::MimePart& part, bool extended,
                         const EnvelopeSource& envelope_of) {
  BodyStructureWriter writer(&part, extended, envelope_of);
  while (writer.Step(out)) {
  }
}

BodyStructureWriter::BodyStructureWriter(const mail::MimePart* root, bool extended, EnvelopeSource envelope_of,
                                         bool rev2)
    : extended_(extended), rev2_(rev2), envelope_of_(std::move(envelope_of)) {
  open_.push_back({.part = root});
}

bool BodyStructureWriter::Step(std::string& out) {
  Open& open = open_.back();
  const mail::MimePart& part = *open.part;
  if (open.children_shown == 0) {
    BeginPart(out, part, envelope_of_, rev2_);
    // The grammar wants at least one part.
    if (part.IsMultipart() && part.children.empty())
      AppendBodyStructure(out, mail::MimePart(), extended_, envelope_of_);
  }
  if (open.children_shown < ShownChildren(part, rev2_)) {
    open_.push_back({.part = &part.children[open.children_shown++]});
    return true;
  }
  EndPart(out, part, extended_, rev2_);
  open_.pop_back();
  return !open_.empty();
}

const mail::MimePart* BodyStructureWriter::NextEnclosed() const {
  const Open& open = open_.back();
  return open.children_shown == 0 && IsTakenApart(*open.part, rev2_) ? &open.part->children.front() : nullptr;
}

}  // namespace imap
