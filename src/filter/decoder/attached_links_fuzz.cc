// Any bytes as an attachment, and as the output of a decoder: what the node itself parses gives valid links.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "filter/decoder/archive_listing.h"
#include "filter/decoder/calendar_links.h"
#include "filter/decoder/found_links.h"
#include "filter/decoder/page_links.h"
#include "filter/learn/text/attached_format.h"
#include "mail/text/charset.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::decoder;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string text = mail::ToUtf8(bytes, {});
  filter::learn::FormatOf(bytes, bytes, {});
  CHECK(FindDataImages(bytes, 2).size() <= 2);
  const std::string lines = LinesOfAnnotations(bytes) + LinesOfText(bytes) + LinesOfQrCodes({&text, 1});
  CHECK(lines.size() <= kLinkLinesBytesMax);
  for (const auto& links :
       {ReadAttachedPage(text).links, FindCalendarLinks(text), ParseLinkLines(bytes), ParseLinkLines(lines)}) {
    for (const filter::learn::Url& link : links) CHECK(!link.host.empty());
  }
  const Archive listing = ParseListing(bytes);
  for (const ArchivedFile& file : listing.files) CHECK(!file.name.empty());
  return 0;
}
