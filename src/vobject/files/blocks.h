// Finds the events, tasks, zones and cards in a saved file, and reads each by itself, so that a damaged one spoils no
// other. These are pure functions of hostile text whose lines end with LF, and linear in their input.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "vobject/component.h"

namespace vobject {

// A VCARD, or a child of a VCALENDAR.
struct Block {
  std::uint32_t line = 0;    // Of its BEGIN, from 1.
  std::string_view text;     // From its BEGIN to its END, or to where the END is missing.
  Component head;            // Its name, and only the properties that identify it, such as UID and TZID.
  std::size_t calendar = 0;  // Its index in Blocks::calendars.
};

struct Blocks {
  std::vector<Block> blocks;
  // Of each VCALENDAR, the properties that an import reads. The first stands for what is outside any.
  std::vector<Component> calendars{1};
};

// Errors: kLimit (kFileItemsMax).
base::Result<Blocks> FindBlocks(std::string_view text);

// As Parse(), but it also reads the quoted-printable and the charsets of vCard 2.1, and returns UTF-8.
// Errors: kInvalid, kLimit.
base::Result<Component> ReadBlock(const Block& block);

// Returns the text as UTF-8. Without a charset, what is not UTF-8 is read as Windows-1252, as Outlook saves it.
std::string DecodeText(std::string_view bytes, std::string_view charset = {});

// Returns a UID that depends only on the content, and not on when or by what it was exported.
std::string DeriveUid(Component component);

// The error of an item that differs from the one with the same UID in `first_line`.
base::Error RepeatsUid(std::uint32_t first_line);

}  // namespace vobject
