// Puts objects back that an undelete or a backup has found. docs/design/calendars.md, "Account events"
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/fields.h"
#include "base/result.h"
#include "collections/admission.h"
#include "collections/collections.h"

namespace collections {

struct LostObject {
  std::string message;               // As the store had it.
  std::uint32_t deleted_number = 0;  // See NewObject.
  // The backup has its UID in another collection too, so finding it there does not show that it was moved.
  bool has_twin = false;

  friend auto Fields(base::Of<LostObject> auto& v) { return std::tie(v.message, v.deleted_number, v.has_twin); }
};

// Of one collection. It is a record, so that `posthorn restore` can send it to the node.
struct LostObjects {
  static constexpr std::uint8_t kRecordVersion = 1;
  // A batch ends with the object that reaches this size.
  static constexpr std::size_t kBytesMax = 4u << 20;

  std::string mailbox_name;
  Properties properties{};            // For a collection that must be created.
  std::vector<LostObject> objects{};  // The newest first. Messages that are no objects are passed over.

  bool IsFull() const;

  friend auto Fields(base::Of<LostObjects> auto& v) { return std::tie(v.mailbox_name, v.properties, v.objects); }
};

struct Recovered {
  std::uint64_t collections = 0;  // That were created.
  std::uint64_t objects = 0;
  std::uint64_t were_there = 0;  // Their name or their UID is in use, or they are not admitted.
  std::uint64_t damaged = 0;
  // ---- Of scheduling::RevertObject() ----
  std::uint64_t replaced = 0;
  std::uint64_t not_replaced = 0;
};

// Errors: kNotFound (the message is no object), and any other if it is damaged.
base::Result<NewObject> DecodeLostObject(Kind kind, const LostObject& lost);

// Creates the collection if it is missing, and stores each object whose name is free and whose UID the account does not
// have. So an old version never replaces a newer one, and an object that was moved does not come back a second time.
// Only a version whose stored bytes are damaged is replaced, by the same version. Clients see ordinary changes, and
// nobody gets an invitation. It can be repeated, adds to `*counts`, and returns the collection.
//
// Borrows the collections and the counts. Errors: those of Collections, and kInvalid.
async::Task<base::Result<Collection>> Recover(Collections* collections, store::AccountId account, LostObjects lost,
                                              Recovered* counts, Admission admission = nullptr);

}  // namespace collections
