// RecentMails: the small mails that clients read or appended last, whole.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/guarded.h"
#include "store/types.h"

namespace store {

// Who opens a mail asks for its structure, then for its parts, with a command each; and several programs of one user
// fetch a new mail at the same time.
//
// A message never changes, and its UID never means another one. Whoever asks has seen to it that the message is still
// there. Thread: any.
class RecentMails {
 public:
  explicit RecentMails(std::uint64_t bytes_max) : bytes_max_(bytes_max) {}
  RecentMails(const RecentMails&) = delete;
  RecentMails& operator=(const RecentMails&) = delete;

  // Null: it is not here.
  std::shared_ptr<const std::string> Find(MailboxId mailbox, std::uint32_t uid) const {
    return kept_.With([&](Kept& kept) -> std::shared_ptr<const std::string> {
      const auto known = kept.places.find({mailbox, uid});
      if (known == kept.places.end()) return nullptr;
      kept.mails.splice(kept.mails.end(), kept.mails, known->second);
      return known->second->text;
    });
  }

  // Large ones are not kept: of these a part is read at a time.
  static constexpr std::size_t kMailBytesMax = 64u << 10;
  void Keep(MailboxId mailbox, std::uint32_t uid, std::string text) {
    if (text.size() > kMailBytesMax || text.size() > bytes_max_) return;
    const auto mail = std::make_shared<const std::string>(std::move(text));
    kept_.With([&](Kept& kept) {
      const auto [place, is_new] = kept.places.try_emplace({mailbox, uid});
      if (!is_new) return;
      place->second = kept.mails.insert(kept.mails.end(), {.place = {mailbox, uid}, .text = mail});
      kept.bytes += mail->size() + kEntryBytes;
      while (kept.bytes > bytes_max_ && !kept.mails.empty()) {
        kept.bytes -= kept.mails.front().text->size() + kEntryBytes;
        kept.places.erase(kept.mails.front().place);
        kept.mails.pop_front();
      }
    });
  }

  std::uint64_t bytes() const {
    return kept_.With([](const Kept& kept) { return kept.bytes; });
  }

 private:
  static constexpr std::uint64_t kEntryBytes = 208;  // What a mail takes besides its text.

  using Place = std::pair<MailboxId, std::uint32_t>;
  struct Mail {
    Place place;
    std::shared_ptr<const std::string> text;
  };
  struct Kept {
    std::uint64_t bytes = 0;
    std::list<Mail> mails;  // The one that was not read for longest first.
    std::map<Place, std::list<Mail>::iterator> places;
  };

  std::uint64_t bytes_max_;
  mutable base::Guarded<Kept> kept_;
};

}  // namespace store
