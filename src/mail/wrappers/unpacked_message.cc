#include "mail/wrappers/unpacked_message.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "mail/ascii.h"
#include "mail/text/text.h"
#include "mail/wrappers/tnef.h"

namespace mail {
namespace {

// The names of a mail's own parameters are in lower case, so no sender can set it.
constexpr std::string_view kUnpackedMark = "Unpacked";
constexpr std::size_t kUnpackStepBytes = 16u << 10;
constexpr std::uint64_t kTextBeforeBytesMax = 1u << 20;
constexpr std::uint64_t kEncodedWrapperBytesMax = kWrapperBytesMax * 3 / 2;

bool IsWorthReading(const MimePart& part) {
  return MayBeWrapper(part) && part.body.size > 0 && part.body.size <= kEncodedWrapperBytesMax;
}

std::uint64_t BytesOfWrappers(const MimePart& part) {
  std::uint64_t bytes = IsWorthReading(part) ? part.body.size : 0;
  for (const MimePart& child : part.children) bytes += BytesOfWrappers(child);
  return bytes;
}

bool IsPlainBody(const MimePart& part) {
  return part.type == "text" && part.subtype == "plain" && part.disposition != "attachment" &&
         part.body.size <= kTextBeforeBytesMax;
}

void MoveOffsets(MimePart* part, std::uint64_t by) {
  part->header.offset += by;
  part->body.offset += by;
  for (MimePart& child : part->children) MoveOffsets(&child, by);
}

MimePart MultipartOf(std::string subtype, std::vector<MimePart> children) {
  MimePart multipart;
  multipart.type = "multipart";
  multipart.subtype = std::move(subtype);
  multipart.children = std::move(children);
  return multipart;
}

// Outlook breaks the lines of the plain copy anew, and adds the names of files. It writes the targets of links behind
// their texts, whereas RTF has them in front.
bool RepeatsText(std::string_view copy, std::string_view original) {
  std::size_t at = 0;
  bool is_in_link = false;
  for (const char c : original) {
    is_in_link = c == '<' || (is_in_link && !IsSpace(c));
    if (is_in_link || IsSpace(c)) continue;
    at = copy.find(c, at);
    if (at++ == std::string_view::npos) return false;
  }
  return true;
}

}  // namespace

bool HasWrapper(const MimePart& root) {
  return BytesOfWrappers(root) > 0;
}

std::uint64_t MemoryOfUnpacking(const MimePart& root) {
  // RTF grows when it is decompressed, and its text again when it becomes UTF-8.
  const std::uint64_t bytes = BytesOfWrappers(root);
  return std::min<std::uint64_t>(3 * bytes + std::min<std::uint64_t>(32 * bytes, 4 * kTnefBodyBytesMax),
                                 2 * WrapperOpener::kBytesMax);
}

bool IsUnpackedWrapper(const MimePart& part) {
  return !part.parameters.empty() && part.parameters.back().first == kUnpackedMark;
}

// An empty stored part may lie at the very end, so the new ones begin one byte later.
UnpackedMessage::UnpackedMessage(MimePart root, std::uint64_t size_bytes)
    : root_(std::move(root)), first_offset_(size_bytes + 1) {
  FindWrappers(&root_, nullptr, 0);
  BeginWrapper();
}

void UnpackedMessage::Step(std::string_view bytes) {
  wanted_ = {.offset = wanted_.offset + bytes.size(), .size = wanted_.size - bytes.size()};
  switch (stage_) {
    case Stage::kTextBefore:
      text_before_ += bytes;
      if (wanted_.size > 0) return;
      stage_ = Stage::kBody;
      wanted_ = wrappers_.front().part->body;
      decoder_.emplace(wrappers_.front().part->transfer_encoding, TransferDecoder::AtPadding::kContinue);
      return;
    case Stage::kBody:
      return AddBody(bytes);
    case Stage::kScan:
      if (scan_->Step(kUnpackStepBytes)) return;
      PlaceContent(scan_->Take());
      return EndWrapper();
  }
}

void UnpackedMessage::Complete(std::string_view message) {
  while (!done()) Step(BytesOf(wanted_, message));
}

std::string_view UnpackedMessage::BytesOf(Range range, std::string_view message) const {
  if (!Holds(range)) return message.substr(range.offset, range.size);
  return std::string_view(unpacked_).substr(range.offset - first_offset_, range.size);
}

void UnpackedMessage::FindWrappers(MimePart* part, MimePart* before, std::size_t depth) {
  if (IsWorthReading(*part)) {
    wrappers_.push_back(
        {.part = part, .text_before = before && IsPlainBody(*before) ? before : nullptr, .depth = depth});
  }
  MimePart* previous = nullptr;
  for (MimePart& child : part->children) FindWrappers(&child, std::exchange(previous, &child), depth);
}

void UnpackedMessage::BeginWrapper() {
  while (!done() && !opener_.HasRoom(wrappers_.front().depth)) wrappers_.pop_front();
  stage_ = Stage::kTextBefore;
  wanted_ = done() || wrappers_.front().text_before == nullptr ? Range() : wrappers_.front().text_before->body;
}

void UnpackedMessage::EndWrapper() {
  scan_.reset();
  std::exchange(unwrapped_, {});
  std::exchange(text_before_, {});
  wrappers_.pop_front();
  BeginWrapper();
}

void UnpackedMessage::AddBody(std::string_view bytes) {
  body_.reserve(wrappers_.front().part->body.size);
  body_ += decoder_->Add(bytes);
  if (wanted_.size > 0) return;
  unwrapped_ = opener_.Open(*wrappers_.front().part, std::exchange(body_, {}));
  if (unwrapped_.entity.empty()) return EndWrapper();
  stage_ = Stage::kScan;
  scan_.emplace(unwrapped_.entity, kWrappedLimits);
}

void UnpackedMessage::PlaceContent(MimePart content) {
  const Wrapper wrapper = wrappers_.front();
  MoveOffsets(&content, first_offset_ + unpacked_.size());
  unpacked_ = unpacked_.empty() ? std::move(unwrapped_.entity) : std::move(unpacked_) + unwrapped_.entity;
  std::vector<MimePart> parts;
  if (unwrapped_.has_outlook_body) {
    parts = std::move(content.children);
    if (wrapper.text_before != nullptr && PlaceBesideText(&parts.front(), wrapper.text_before))
      parts.erase(parts.begin());
  } else {
    parts.push_back(std::move(content));
  }
  MimePart& stored = parts.emplace_back(std::move(*wrapper.part));
  if (unwrapped_.is_whole) stored.parameters.emplace_back(kUnpackedMark, "");
  // The header of the message stays at its root.
  const Range header = wrapper.part == &root_ ? std::exchange(stored.header, {}) : Range();
  *wrapper.part = MultipartOf("mixed", std::move(parts));
  wrapper.part->header = header;
  for (std::size_t i = 0; i + 1 < wrapper.part->children.size(); ++i)
    FindWrappers(&wrapper.part->children[i], nullptr, wrapper.depth + 1);
}

// Outlook sends its body twice: as plain text, and in the wrapper. False: the body is another text, and stays.
bool UnpackedMessage::PlaceBesideText(MimePart* body, MimePart* text) const {
  PartTextDecoder decoder(*text);
  std::string copy = decoder.Add(text_before_);
  copy += decoder.Finish();
  const bool is_blank = Trim(copy).empty();
  if (!is_blank && body->subtype == "plain") return RepeatsText(copy, BytesOf(body->body));
  // Previews take the first text.
  std::vector<MimePart> both;
  both.push_back(std::move(is_blank ? *body : *text));
  both.push_back(std::move(is_blank ? *text : *body));
  *text = MultipartOf(is_blank ? "mixed" : "alternative", std::move(both));
  return true;
}

}  // namespace mail
