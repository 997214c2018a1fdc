// Rows of one mailbox, as several queries read them.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "store/index/index.h"
#include "store/index/queries.h"

namespace store {

// kNotFound: there is no such mailbox.
base::Result<MailboxRow> ExistingMailbox(const ReadView& view, MailboxId mailbox);
base::Result<std::vector<std::string>> QueryKeywords(const ReadView& view, MailboxId mailbox);

// Visits the mailbox's message rows from `first` on until `visit` says false.
template <class F>
base::Result<> ForEachMessage(const ReadView& view, MailboxId mailbox, std::uint32_t first, F visit) {
  const RowKey prefix = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kMessage);
  const auto rows = view.Iterate();
  MessageRow row;
  for (rows->Seek(RowKey(prefix).U32(first).text()); rows->Valid() && rows->key().starts_with(prefix.text());
       rows->Next()) {
    if (!row.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    if (!visit(KeyU32(rows->key().ToStringView(), kMailboxFieldsOffset), row)) break;
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return {};
}

}  // namespace store
