// Access: the calendars and address books that one user has, and what the user may do with them.
// docs/design/calendars.md, "Rights"
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/fields.h"
#include "base/result.h"
#include "collections/collections.h"
#include "collections/view.h"
#include "mailboxes/services.h"

namespace collections {

// An account record of a user: what the user has set on another's collection. docs/format/account-values.md
struct ReaderSettings {
  static constexpr std::string_view kName = "collection-settings/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string display_name{};
  std::string color{};
  std::vector<Properties::Other> others{};
  bool is_hidden = false;

  friend bool operator==(const ReaderSettings&, const ReaderSettings&) = default;
  friend auto Fields(base::Of<ReaderSettings> auto& v) {
    return std::tie(v.display_name, v.color, v.others, v.is_hidden);
  }
};

// An account record of a team that had collections when it was a person's account. They do not open to its members.
struct WasPersonal {
  static constexpr std::string_view kName = "collections-were-personal";
  static constexpr std::uint8_t kRecordVersion = 1;

  friend bool operator==(const WasPersonal&, const WasPersonal&) = default;
  friend auto Fields(base::Of<WasPersonal> auto& /*v*/) { return std::tie(); }
};

// Every call reads the grants anew. With a View, objects are found through Collections::Open(view.collection), read
// only through Read() here, and written only after View::CheckWrite().
//
// Thread: any; one for each request. Borrows the collections. Errors of each call: those of Collections.
class Access {
 public:
  Access(Collections* collections, mailboxes::Actor user) : collections_(collections), user_(std::move(user)) {}

  Collections* collections() const { return collections_; }
  const mailboxes::Actor& user() const { return user_; }

  // Of both kinds: the user's own, then those that the user may read. A home leaves out those that are hidden.
  async::Task<base::Result<std::vector<View>>> List() const;
  // By View::name, also if it is hidden. Errors: kNotFound, also if the user may not read it.
  async::Task<base::Result<View>> Find(Key key) const;
  // Errors: also kInvalid for a name that looks like that of another's collection.
  async::Task<base::Result<View>> Create(Key key, Properties properties) const;
  // `edit` gets View::properties. Of another's collection it changes the name, the colour and Properties::others for
  // this user alone. Errors: its own, and kDenied if it changes anything else there.
  async::Task<base::Result<>> EditProperties(View view, std::function<base::Result<>(Properties&)> edit) const;
  // Deletes an own collection with its grants, and hides another's.
  async::Task<base::Result<>> Remove(View view) const;
  async::Task<base::Result<>> SetIsHidden(View view, bool is_hidden) const;

  // As Collections::Read(), through View::Show(). Filters, exports and feeds all work on this.
  async::Task<base::Result<std::vector<Content>>> Read(const View* view, IndexPtr index,
                                                       std::vector<ObjectPtr> objects) const;

  // The calendars that make `owner` busy, as far as the user may know. `sees_as_colleague`: the user needs no grant.
  // Errors: kDenied (the user may know nothing of the owner's times).
  async::Task<base::Result<std::vector<Collection>>> ListBusyCalendars(store::Account owner,
                                                                       bool sees_as_colleague) const;

  // Those on this collection itself, without a team's members. Errors of both: kDenied.
  async::Task<base::Result<std::vector<store::Grant>>> ListGrants(View view) const;
  // `grantee` is a canonical address or store::kAnyone. Level::kNone removes the grant. Errors: also kNotFound,
  // kInvalid and kLimit.
  async::Task<base::Result<>> Share(View view, std::string grantee, Level level) const;

 private:
  // All that give the user a level, without View::properties.
  async::Task<base::Result<std::vector<View>>> ListOf(store::Account owner) const;
  View ViewOfOwn(Collection collection) const;

  Collections* collections_;
  mailboxes::Actor user_;
};

}  // namespace collections
