// The header of a mail from a PST file. Pure functions of hostile bytes. docs/decisions/0160-pst-files.md
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "transfer/pst/pst_item.h"

namespace transfer {

// What Outlook shows of a mail, and the composed one lacks.
enum class PstLoss : std::uint8_t {
  kSenderAddress,
  kRecipientAddress,
  kFormatting,
  kLinkedFile,
  kOleObject,
  kAttachedItem,
  kMeeting,
  kDamagedPart,
};
using PstLosses = std::set<PstLoss>;

// What the items of a file tell about each other. Memory: about 200 bytes a mail.
class PstDirectory {
 public:
  void Learn(const PstItem& item);

  // Returns the Internet address that is given with one of Exchange's own ("/O=..."), or an empty text.
  std::string_view InternetAddressOf(std::string_view exchange_address) const;
  // Returns the Message-ID of the mail that the one with this conversation index replies to, or an empty text.
  std::string_view ParentOf(std::string_view conversation_index) const;

 private:
  void AddAddress(std::string_view exchange_address, std::string internet_address);

  std::map<std::string, std::string, std::less<>> addresses_;  // By Exchange's, in lower case.
  std::map<std::string, std::string, std::less<>> message_ids_;
};

// Returns the fields without those of MIME: the header with which the mail arrived, if Outlook has kept one, completed
// from the properties. Somebody whose Internet address the file does not have is written as "Name <>".
std::string ComposePstHeader(const PstObject& message, std::span<const PstObject> recipients,
                             const PstDirectory& directory, PstLosses* losses);

// In UTF-8.
std::string SubjectOfPstMessage(const PstObject& message);

}  // namespace transfer
