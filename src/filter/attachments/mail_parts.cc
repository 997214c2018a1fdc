#include "filter/attachments/mail_parts.h"

#include <algorithm>
#include <cstdint>

#include "mail/ascii.h"
#include "mail/header.h"
#include "mail/text.h"

namespace filter {
namespace {

constexpr mail::MimeLimits kPartLimits{.depth_max = 50, .parts_max = 1000};
constexpr std::size_t kBeginBytesMax = 48u << 10;  // In base64 they fill Mail::text.

// Returns the depth of the deepest part below this one.
std::uint32_t Flatten(const mail::MimePart& part, std::vector<const mail::MimePart*>* all) {
  all->push_back(&part);
  std::uint32_t depth = 0;
  for (const mail::MimePart& child : part.children) depth = std::max(depth, Flatten(child, all) + 1);
  return depth;
}

bool HasGapInHeader(const mail::MimePart& part, const Mail& mail) {
  const auto in_parts = [&mail](std::size_t gap) { return mail.text.size() + gap; };
  const auto next = std::ranges::lower_bound(mail.later_parts.gaps(), part.header.offset, {}, in_parts);
  return next != mail.later_parts.gaps().end() && in_parts(*next) <= part.header.offset + part.header.size;
}

bool SaysThatItHasParts(const Mail& mail) {
  return mail::LowerAscii(mail::FindHeader(mail.header(), "Content-Type").value_or("")).contains("multipart");
}

std::string_view ParameterOf(const mail::Parameters& parameters, std::string_view name) {
  const auto found = std::ranges::find(parameters, name, &mail::Parameters::value_type::first);
  return found == parameters.end() ? std::string_view() : std::string_view(found->second);
}

}  // namespace

MailParts::MailParts(const Mail& mail)
    : joined_(mail.later_parts.text().empty() ? std::string() : mail.text + mail.later_parts.text()),
      text_(joined_.empty() ? mail.text : joined_),
      root_(mail::ScanMime(text_, kPartLimits)) {
  const std::uint32_t depth = Flatten(root_, &all_);
  const bool is_within_limits = all_.size() < kPartLimits.parts_max && depth < kPartLimits.depth_max;
  const bool has_lost_parts = mail.later_parts.is_cut() && (!root_.children.empty() || SaysThatItHasParts(mail));
  const auto has_gap = [&mail](const mail::MimePart* part) { return HasGapInHeader(*part, mail); };
  is_whole_ = !has_lost_parts && is_within_limits && std::ranges::none_of(all_, has_gap);
}

std::string MailParts::BeginOf(const mail::MimePart& part) const {
  std::string bytes = mail::DecodePartBytes(text_, part);
  bytes.resize(std::min(bytes.size(), kBeginBytesMax));
  return bytes;
}

std::string FileNameOf(const mail::MimePart& part) {
  const std::string_view name = ParameterOf(part.disposition_parameters, "filename");
  return mail::DecodeHeaderText(name.empty() ? ParameterOf(part.parameters, "name") : name);
}

}  // namespace filter
