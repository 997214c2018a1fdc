// UserView: the flags of a shared mailbox as one user sees them. docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "store/log/entries.h"
#include "store/sharing/rights.h"
#include "store/types.h"

namespace store {

// The user's \Seen is stored as a seen mark (types.h); all other flags are common to all users. A value.
class UserView {
 public:
  explicit UserView(std::string_view user);

  const std::string& seen_mark() const { return seen_mark_; }

  // From stored flags to those that the user sees.
  void Show(Flags* flags) const;
  template <class Messages>
  void ShowAll(Messages* messages) const {
    for (MessageState& message : *messages) Show(&message.flags);
  }
  // From flags that the user names to those that are stored. Those that the rights do not cover are left out.
  Flags Stored(Flags flags, Rights rights) const;
  // It points into this view.
  FlagScope ScopeOf(Rights rights) const;

 private:
  std::string seen_mark_;
};

}  // namespace store
