#include "mail/wrappers/tnef.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "mail/text/charset.h"
#include "mail/text/part_charset.h"
#include "mail/wrappers/rtf.h"

namespace mail {
namespace {

constexpr std::string_view kTnefSignature = "\x78\x9f\x3e\x22";
constexpr std::size_t kGuidBytes = 16;
constexpr std::size_t kEmptyAttributeBytes = 11;
constexpr std::size_t kTnefNameBytesMax = 1024;

// MS-OXTNEF §2.1.3.3, without the type in their upper half.
enum TnefAttribute : std::uint16_t {
  kAttBody = 0x800c,
  kAttAttachData = 0x800f,
  kAttAttachTitle = 0x8010,
  kAttAttachRendData = 0x9002,
  kAttMsgProps = 0x9003,
  kAttAttachment = 0x9005,
  kAttOemCodepage = 0x9007,
};

// MS-OXPROPS.
enum MapiProperty : std::uint16_t {
  kPidBody = 0x1000,
  kPidRtfCompressed = 0x1009,
  kPidHtml = 0x1013,
  kPidDisplayName = 0x3001,
  kPidAttachData = 0x3701,
  kPidAttachFilename = 0x3704,
  kPidAttachLongFilename = 0x3707,
  kPidAttachMimeTag = 0x370e,
  kPidAttachContentId = 0x3712,
  kPidInternetCodepage = 0x3fde,
  kPidFirstNamed = 0x8000,
};

// MS-OXCDATA §2.11.1.
enum MapiType : std::uint16_t {
  kPtypObject = 0x0d,
  kPtypString8 = 0x1e,
  kPtypString = 0x1f,
  kPtypBinary = 0x102,
  kPtypMultiple = 0x1000,
};

struct MapiValue {
  std::uint16_t type = kPtypString8;
  std::string_view bytes{};
};
using MapiValues = std::map<std::uint16_t, MapiValue>;  // By MapiProperty.

bool IsUsedProperty(std::uint16_t id) {
  return id == kPidBody || id == kPidRtfCompressed || id == kPidHtml || id == kPidDisplayName ||
         id == kPidInternetCodepage || (id >= kPidAttachData && id <= kPidAttachContentId);
}

// With its padding. 0: the type has no fixed size.
std::size_t FixedSizeOfType(std::uint16_t type) {
  if (type == 0x48) return kGuidBytes;
  if ((type >= 0x05 && type <= 0x07) || type == 0x14 || type == 0x40) return 8;
  return (type >= 0x01 && type <= 0x04) || type == 0x0a || type == 0x0b ? 4 : 0;
}

std::string_view TakeCountedBytes(base::Decoder* in) {
  const std::string_view bytes = in->Raw(in->U32());
  in->Raw(std::min((4 - bytes.size() % 4) % 4, in->remaining()));
  return bytes;
}

// MS-OXTNEF §2.1.3.4. False: the list is damaged, and the values before that place were added.
bool ReadMapiValues(std::string_view list, MapiValues* values) {
  base::Decoder in(list);
  for (std::uint32_t left = in.U32(); left > 0 && in.ok(); --left) {
    const std::uint16_t type = in.U16();
    const std::uint16_t id = in.U16();
    if (id >= kPidFirstNamed) {
      in.Raw(kGuidBytes);
      in.U32() == 0 ? in.Raw(4) : TakeCountedBytes(&in);
    }
    const auto single_type = static_cast<std::uint16_t>(type & ~kPtypMultiple);
    const std::size_t size = FixedSizeOfType(single_type);
    const bool is_counted = single_type == kPtypObject || single_type == kPtypString8 || single_type == kPtypString ||
                            single_type == kPtypBinary;
    if (size == 0 && !is_counted) return false;
    std::string_view bytes;
    for (std::uint32_t count = is_counted || type != single_type ? in.U32() : 1; count > 0 && in.ok(); --count) {
      bytes = is_counted ? TakeCountedBytes(&in) : in.Raw(size);
    }
    if (!bytes.empty() && IsUsedProperty(id)) (*values)[id] = {.type = type, .bytes = bytes};
  }
  return in.ok();
}

MapiValue FindMapiValue(const MapiValues& values, std::uint16_t id) {
  const auto found = values.find(id);
  return found == values.end() ? MapiValue() : found->second;
}

class TnefReader {
 public:
  Tnef Read(std::string_view bytes) && {
    base::Decoder in(bytes);
    in.Raw(kTnefSignature.size() + 2);
    // A line end may follow the last attribute.
    while (in.remaining() >= kEmptyAttributeBytes && attachments_.size() <= kTnefFilesMax) {
      in.U8();
      const auto id = static_cast<std::uint16_t>(in.U32());
      const std::string_view data = in.Raw(in.U32());
      if (in.ok()) TakeAttribute(id, data);
      in.U16();
    }
    if (attachments_.size() > kTnefFilesMax) out_.is_whole = false;
    attachments_.resize(std::min(attachments_.size(), kTnefFilesMax));
    ChooseBody();
    for (const MapiValues& attachment : attachments_) AddFile(attachment);
    if (!in.ok()) out_.lacks_only_end = std::exchange(out_.is_whole, false);
    return std::move(out_);
  }

 private:
  // The properties say more than the older attributes, whichever comes first.
  void TakeAttribute(std::uint16_t id, std::string_view data) {
    if (id == kAttOemCodepage) charset_ = CharsetOfCodePage(base::Decoder(data).U32());
    if (id == kAttBody) message_.emplace(kPidBody, MapiValue{.bytes = data});
    if (id == kAttMsgProps && !ReadMapiValues(data, &message_)) out_.is_whole = false;
    const bool is_of_file = id == kAttAttachTitle || id == kAttAttachData || id == kAttAttachment;
    if (id == kAttAttachRendData || (is_of_file && attachments_.empty())) attachments_.emplace_back();
    if (id == kAttAttachTitle) attachments_.back().emplace(kPidAttachFilename, MapiValue{.bytes = data});
    if (id == kAttAttachData) attachments_.back().emplace(kPidAttachData, MapiValue{.bytes = data});
    if (id == kAttAttachment && !ReadMapiValues(data, &attachments_.back())) out_.is_whole = false;
  }

  void ChooseBody() {
    if (const MapiValue html = FindMapiValue(message_, kPidHtml); !html.bytes.empty()) {
      const std::uint32_t code_page = base::Decoder(FindMapiValue(message_, kPidInternetCodepage).bytes).U32();
      SetBody(html, html.type == kPtypBinary ? CharsetOfCodePage(code_page) : charset_, true);
      return;
    }
    if (const std::string_view compressed = FindMapiValue(message_, kPidRtfCompressed).bytes; !compressed.empty()) {
      const std::optional<std::string> rtf = DecompressRtf(compressed, kTnefBodyBytesMax);
      RtfText text = ReadRtf(rtf.value_or(""));
      out_.is_whole = out_.is_whole && rtf.has_value();
      out_.body = std::move(text.text);
      out_.is_html = text.is_html;
    }
    if (out_.body.empty()) SetBody(FindMapiValue(message_, kPidBody), charset_, false);
  }

  void SetBody(const MapiValue& value, std::string_view charset, bool is_html) {
    PartConverter converter(value.type == kPtypString ? "utf-16le" : charset, is_html);
    out_.body = converter.Add(value.bytes.substr(0, kTnefBodyBytesMax));
    out_.body += converter.Finish();
    std::erase(out_.body, '\0');
    out_.is_html = is_html;
    out_.is_whole = out_.is_whole && value.bytes.size() <= kTnefBodyBytesMax;
  }

  void AddFile(const MapiValues& values) {
    const auto data = values.find(kPidAttachData);
    if (data == values.end()) return;
    TnefFile file{.type = TextOf(values, kPidAttachMimeTag),
                  .content_id = TextOf(values, kPidAttachContentId),
                  .content = data->second.bytes};
    for (const std::uint16_t id : {kPidAttachLongFilename, kPidAttachFilename, kPidDisplayName}) {
      if (file.name.empty()) file.name = TextOf(values, id);
    }
    if (data->second.type == kPtypObject) {
      file.content.remove_prefix(std::min(kGuidBytes, file.content.size()));
      file.is_message = IsTnef(file.content);
    }
    out_.files.push_back(std::move(file));
  }

  std::string TextOf(const MapiValues& values, std::uint16_t id) {
    const MapiValue value = FindMapiValue(values, id);
    // The filter would not see how such a name ends.
    if (value.bytes.size() > kTnefNameBytesMax) out_.is_whole = false;
    const std::string text =
        ToUtf8(value.bytes.substr(0, kTnefNameBytesMax), value.type == kPtypString ? "utf-16le" : charset_.c_str());
    return text.substr(0, text.find('\0'));
  }

  Tnef out_;
  std::string charset_;
  MapiValues message_;
  std::vector<MapiValues> attachments_;
};

}  // namespace

bool IsTnef(std::string_view bytes) {
  return bytes.starts_with(kTnefSignature);
}

Tnef ReadTnef(std::string_view bytes) {
  return TnefReader().Read(bytes);
}

}  // namespace mail
