#include "transfer/pst/pst_item.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/record.h"
#include "mail/text/charset.h"
#include "mail/wrappers/rtf.h"

namespace transfer {
namespace {

const PstProperty* FindProperty(const PstObject& object, Pid id) {
  const auto found = std::ranges::find(object.properties, id, &PstProperty::id);
  return found == object.properties.end() ? nullptr : &*found;
}

}  // namespace

std::string_view PstObject::Bytes(Pid id) const {
  const PstProperty* const property = FindProperty(*this, id);
  return property != nullptr ? std::string_view(property->bytes) : std::string_view();
}

std::optional<std::uint32_t> PstObject::Number(Pid id) const {
  base::Decoder in(Bytes(id));
  const std::uint32_t number = in.U32();
  return in.AtEnd() ? std::optional(number) : std::nullopt;
}

// A FILETIME counts steps of 100 ns since 1601. Outlook writes the first day of 4501 for "none".
std::optional<base::WallTime> PstObject::Time(Pid id) const {
  constexpr std::int64_t kUnixEpochUs = 11'644'473'600'000'000;
  const auto time_us = static_cast<std::int64_t>(base::Decoder(Bytes(id)).U64() / 10) - kUnixEpochUs;
  const base::WallTime time = base::WallTimeOf(time_us);
  if (time_us <= 0 || time >= std::chrono::sys_days(std::chrono::year(4500) / 1 / 1)) return std::nullopt;
  return time;
}

std::string PstObject::Text(Pid id, std::string_view charset) const {
  const PstProperty* const property = FindProperty(*this, id);
  return property != nullptr ? DecodePstText(property->bytes, property->type == PstProperty::kUnicode, charset) : "";
}

// [MS-PST] §2.3.3.4.2: the count, the offset of each text, and the texts.
std::vector<std::string> PstObject::Texts(Pid id, std::string_view charset) const {
  const PstProperty* const property = FindProperty(*this, id);
  if (property == nullptr || (property->type & PstProperty::kMultiple) == 0) return {};
  const std::string_view bytes = property->bytes;
  const bool is_unicode = property->type == (PstProperty::kMultiple | PstProperty::kUnicode);
  base::Decoder in(bytes);
  std::vector<std::string> texts;
  std::uint32_t left = in.U32();
  for (std::size_t begin = in.U32(); left > 0; --left) {
    const std::size_t end = left > 1 ? in.U32() : bytes.size();
    if (!in.ok() || end < begin || end > bytes.size()) break;
    texts.push_back(DecodePstText(bytes.substr(begin, end - begin), is_unicode, charset));
    begin = end;
  }
  return texts;
}

std::string PstObject::Charset() const {
  const std::uint32_t code_page = Number(Pid::kMessageCodePage).value_or(Number(Pid::kInternetCodePage).value_or(0));
  return code_page == 0 ? "" : mail::CharsetOfCodePage(code_page);
}

std::string SpoolPstItem(const PstItem& item) {
  const std::string record = base::EncodeRecord(item);
  std::string bytes;
  base::Encoder(bytes).U64(record.size());
  return bytes + record;
}

std::string DecodePstText(std::string_view bytes, bool is_unicode, std::string_view charset) {
  std::string text = mail::ToUtf8(bytes, is_unicode ? "utf-16le" : charset);
  std::erase(text, '\0');
  return text;
}

}  // namespace transfer
