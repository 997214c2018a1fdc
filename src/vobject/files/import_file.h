// ImportFile: an .ics file, a .vcf file or a CSV file of contacts, as objects that a collection can store.
// docs/reference/calendars.md, "Import, export and migration"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "vobject/component.h"
#include "vobject/object.h"

namespace vobject {

inline constexpr std::size_t kFileItemsMax = 200'000;

struct ValidObject {
  std::string bytes;
  Summary summary;
};

// Errors: kInvalid, with the message of the Refusal.
base::Result<ValidObject> Validate(std::string bytes, bool is_card);

// Reads one object that Validate() refuses as if it were a file, which mends line breaks, charsets, control characters,
// a METHOD and a missing UID. Errors: kInvalid, kLimit.
base::Result<ValidObject> Mend(std::string bytes, bool is_card);

// What the person who imports knows, and a calendar's file may not say.
struct CalendarHints {
  std::string zone{};  // Zone::Named() must know it.
  // readpst does not say which events are private, so without this all of them become private.
  bool has_no_private_events = false;
};

// What the reader of one format finds in a file. It borrows the file's text.
struct FileContents {
  struct Item {
    std::uint32_t line = 0;
    // Returns a VCALENDAR or a VCARD. Each object gets its own copy of its zones, so all of them together can be far
    // larger than the file, and are only made one at a time.
    std::function<base::Result<Component>()> make;
  };

  bool has_cards = false;
  std::string name{};  // Of the calendar, if the file says.
  std::string color{};
  std::vector<Item> items{};
  std::vector<std::string> warnings{};  // They concern the file as a whole.
};

// The same file always gives the same bytes, and so does a file that is made of those objects. An item without a UID
// gets one from its content. The time is linear in the file and the objects.
//
// Thread: one at a time.
class ImportFile {
 public:
  // `bytes` may be hostile. Errors: kInvalid (it is no such file), kLimit.
  static base::Result<ImportFile> Open(std::string bytes, const CalendarHints& hints = {});

  const FileContents& contents() const { return contents_; }
  std::size_t size() const { return contents_.items.size(); }
  // Errors: kInvalid, kLimit. They concern only this item, and begin with its line.
  base::Result<ValidObject> Read(std::size_t index) const;

 private:
  ImportFile() = default;

  std::unique_ptr<const std::string> text_;
  FileContents contents_;
};

}  // namespace vobject
