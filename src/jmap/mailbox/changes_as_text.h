// The view's changes with their ids as text.
#pragma once

#include "jmap/api/standard_methods.h"
#include "mailboxes/emails/changes.h"

namespace jmap {

template <class Id>
Changes ChangesAsText(const mailboxes::ObjectChanges<Id>& changes) {
  Changes text{.new_state = changes.new_state, .has_more = changes.has_more};
  for (const Id& id : changes.created) text.created.push_back(store::FormatId(id));
  for (const Id& id : changes.updated) text.updated.push_back(store::FormatId(id));
  for (const Id& id : changes.destroyed) text.destroyed.push_back(store::FormatId(id));
  return text;
}

}  // namespace jmap
