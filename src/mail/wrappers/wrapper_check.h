// What must hold when any message is unpacked, for tests and the fuzz target.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/check.h"
#include "mail/mime/file_name.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"
#include "mail/wrappers/unpacked_message.h"

namespace mail {

// "mixed(plain=Hello, a.txt=text, ms-tnef!)": a part's name or subtype, with its content, or "!" if it is unpacked.
inline std::string DescribeUnpacked(const UnpackedMessage& unpacked, const MimePart& part, std::string_view message) {
  const std::string name = DecodeFileName(part);
  std::string text = name.empty() ? part.subtype : name;
  const std::string_view body = unpacked.BytesOf(part.body, message);
  CHECK(body.size() == part.body.size && unpacked.BytesOf(part.header, message).size() == part.header.size);
  if (MayBeWrapper(part)) return text + (IsUnpackedWrapper(part) ? "!" : "");
  if (part.children.empty()) {
    PartTextDecoder decoder(part);
    text += "=" + decoder.Add(body);
    return text + decoder.Finish();
  }
  for (const MimePart& child : part.children)
    text += (&child == &part.children.front() ? "(" : ", ") + DescribeUnpacked(unpacked, child, message);
  return text + ")";
}

// All ranges exist, the texts are UTF-8, and the cuts change nothing.
inline std::string CheckUnpacking(std::string_view message, std::size_t piece_bytes = 7) {
  UnpackedMessage whole(ScanMime(message), message.size());
  whole.Complete(message);
  UnpackedMessage cut(ScanMime(message), message.size());
  while (!cut.done()) cut.Step(cut.BytesOf(cut.wanted(), message).substr(0, piece_bytes));
  std::string description = DescribeUnpacked(whole, whole.root(), message);
  CHECK(IsValidUtf8(description) && description == DescribeUnpacked(cut, cut.root(), message));
  CHECK(whole.size_bytes() <= WrapperOpener::kBytesMax);
  return description;
}

}  // namespace mail
