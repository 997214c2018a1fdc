// Fuzz target: any message gives valid UTF-8, however it is cut into pieces, and any Email object that is accepted
// gives a well-formed message.
#include <cstddef>
#include <cstdint>

#include "jmap/mime/email_check.h"

namespace {

void CheckReading(std::string_view message) {
  jmap::json::array properties{"headers",  "from",     "subject",     "sentAt",        "references", "preview",
                               "textBody", "htmlBody", "attachments", "bodyStructure", "bodyValues"};
  for (const char* form : {"Raw", "Text", "Addresses", "GroupedAddresses", "MessageIds", "Date", "URLs"}) {
    properties.emplace_back(std::string("header:X:as") + form + ":all");
  }
  const jmap::json::object arguments{
      {"properties", properties}, {"fetchAllBodyValues", true}, {"maxBodyValueBytes", message.size() % 2 * 40}};
  jmap::ParseWholeMessage(message, arguments);
  jmap::ParseWholeMessage(message, arguments, 3);
  if (const auto summary = jmap::SummaryOfStart(message.substr(0, message.size() / 2))) {
    const mail::MimePart root = mail::ScanMime(message);
    const mail::Range range = jmap::PreviewRangeOf(root);
    CHECK(*summary == jmap::SummaryOf(root, message.substr(range.offset, range.size)));
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  CheckReading(text);
  const auto email = jmap::ParseJson(text);
  if (!email.has_value() || !email->is_object()) return 0;
  const auto message = jmap::WriteWholeMessage(email->get_object(), {{"B", std::string(text)}}, 7);
  if (message.has_value()) CheckReading(*message);
  return 0;
}
