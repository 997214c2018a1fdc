// A file that somebody has saved, as bytes from anywhere: nothing is added to a message, and each has a folder.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "transfer/gmail_labels.h"
#include "transfer/readpst_output.h"
#include "transfer/saved_files.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view file(reinterpret_cast<const char*>(data), size);
  transfer::KindOfFile(file.substr(0, file.find('\n')), file);
  CHECK(transfer::ParseSavedMessage(std::string(file)).bytes.size() <= size);
  CHECK(transfer::WithoutReadpstNumbers(file).size() <= size);
  transfer::SkippedByReadpst(file);
  const std::string labels = transfer::TakeGmailFields(&file).value_or("");
  if (const auto places = transfer::PlaceByGmailLabels({{labels, 1}})) CHECK(!places->at(labels).folders.empty());
  return 0;
}
