// PstItem: a folder or a message of an Outlook PST file as its properties ([MS-OXPROPS]), and the form in which the
// confined reader hands them over. Pure functions of hostile bytes. docs/decisions/0160-pst-files.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"

namespace transfer {

enum class Pid : std::uint16_t {
  kImportance = 0x0017,
  kMessageClass = 0x001a,
  kSensitivity = 0x0036,
  kSubject = 0x0037,
  kSubmitTime = 0x0039,
  kAuthorName = 0x0042,  // "Sent representing".
  kReplyEntries = 0x004f,
  kAuthorAddress = 0x0065,
  kConversationIndex = 0x0071,
  kReceivedByAddress = 0x0076,
  kReceivedForAddress = 0x0078,
  kTransportHeader = 0x007d,
  kRecipientType = 0x0c15,
  kSenderName = 0x0c1a,
  kSupplementaryInfo = 0x0c1b,
  kSenderAddress = 0x0c1f,
  kDisplayBcc = 0x0e02,
  kDisplayCc = 0x0e03,
  kDisplayTo = 0x0e04,
  kDeliveryTime = 0x0e06,
  kMessageFlags = 0x0e07,
  kAttachSize = 0x0e20,
  kBody = 0x1000,
  kReportText = 0x1001,
  kRtfCompressed = 0x1009,
  kHtml = 0x1013,
  kMessageId = 0x1035,
  kReferences = 0x1039,
  kInReplyTo = 0x1042,
  kLastVerb = 0x1081,
  kFlagStatus = 0x1090,
  kDisplayName = 0x3001,
  kAddress = 0x3003,
  kCreationTime = 0x3007,
  kTopFolderEntry = 0x35e0,
  kContentCount = 0x3602,
  kAttachData = 0x3701,
  kAttachShortName = 0x3704,
  kAttachMethod = 0x3705,
  kAttachName = 0x3707,
  kAttachPath = 0x370d,
  kAttachType = 0x370e,
  kAttachContentId = 0x3712,
  kSmtpAddress = 0x39fe,
  kInternetCodePage = 0x3fde,
  kMessageCodePage = 0x3ffd,
  kCreatorAddress = 0x4023,
  kModifierAddress = 0x4025,
  kSenderSmtpAddress = 0x5d01,
  kAuthorSmtpAddress = 0x5d02,
  kReceivedBySmtpAddress = 0x5d07,
  kReceivedForSmtpAddress = 0x5d08,
  kCreatorSmtpAddress = 0x5d0a,
  kModifierSmtpAddress = 0x5d0b,
  // Each file numbers its named properties in its own way, from here on. The reader gives them these numbers.
  kFirstNamed = 0x8000,
  kCategories,
  kLocation,
  kStartTime,
  kEndTime,
};
constexpr Pid LastOf(Pid /*any*/) {
  return Pid::kEndTime;
}

// The values of Pid::kAttachMethod that have content in the file ([MS-OXCMSG] §2.2.2.9).
inline constexpr std::uint32_t kAttachedFile = 1;
inline constexpr std::uint32_t kAttachedMessage = 5;
inline constexpr std::uint32_t kAttachedOleObject = 6;

struct PstProperty {
  // [MS-OXCDATA] §2.11.1.
  static constexpr std::uint16_t kUnicode = 0x1f;
  static constexpr std::uint16_t kBinary = 0x102;
  static constexpr std::uint16_t kMultiple = 0x1000;

  Pid id{};
  std::uint16_t type = kBinary;
  std::string bytes{};

  friend auto Fields(base::Of<PstProperty> auto& v) { return std::tie(v.id, v.type, v.bytes); }
};

struct PstObject {
  // Outlook shows only the folders below kTopFolder.
  enum class Kind : std::uint8_t { kFolder, kTopFolder, kMessage, kRecipient, kAttachment };
  friend constexpr Kind LastOf(Kind /*any*/) { return Kind::kAttachment; }

  Kind kind = Kind::kMessage;
  std::uint32_t depth = 0;  // How many folders lie above a folder, or how many messages enclose the object's message.
  bool is_damaged = false;  // Some of it, or of its children, could not be read.
  std::vector<PstProperty> properties{};

  // A property that is missing or has another size is empty.
  std::string_view Bytes(Pid id) const;
  std::optional<std::uint32_t> Number(Pid id) const;
  std::optional<base::WallTime> Time(Pid id) const;
  // UTF-8. `charset` is that of a text which is not in Unicode.
  std::string Text(Pid id, std::string_view charset) const;
  std::vector<std::string> Texts(Pid id, std::string_view charset) const;
  // Returns the charset of a message's texts, and of those of its recipients and attachments. Empty: unknown.
  std::string Charset() const;

  friend auto Fields(base::Of<PstObject> auto& v) { return std::tie(v.kind, v.depth, v.is_damaged, v.properties); }
};

// One folder, or one message followed by its recipients and attachments. An attached message follows its attachment in
// the same way. The list is flat, so that decoding it needs no recursion.
struct PstItem {
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::uint32_t kMessageDepthMax = 16;
  static constexpr std::uint32_t kFolderDepthMax = 100;

  std::vector<PstObject> objects{};

  friend auto Fields(base::Of<PstItem> auto& v) { return std::tie(v.objects); }
};

// Returns the item as a spool has it: the size of its record in eight bytes, and the record. In a spool, a folder is
// followed by its messages, and then by its subfolders.
std::string SpoolPstItem(const PstItem& item);

// Returns UTF-8, without the NUL that may end the text.
std::string DecodePstText(std::string_view bytes, bool is_unicode, std::string_view charset);

}  // namespace transfer
