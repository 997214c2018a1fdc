// The open answers of the mailbox partitions (replog::OpenAnswer): rows of the index, from the entry that accepts a
// mail to the one that closes its answer. docs/format/store.md "Rows"
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "replog/open_answer.h"
#include "store/index/queries.h"
#include "store/log/changeset.h"
#include "store/log/entries.h"

namespace store {

// The entry accepted a mail. Thread: the apply worker, as all applies.
void LeaveAnswerOpen(Changeset& changes, const replog::EntryView& view, const DeliverDirectEntry& entry);
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const CloseAnswersEntry& entry);

// Those of these partitions; a row that cannot be read is left out: at worst a mail that comes again is there twice.
base::Result<std::vector<replog::OpenAnswer>> QueryOpenAnswers(const ReadView& view,
                                                               const std::vector<replog::PartitionId>& partitions);
// Whether it is a row of an open answer. The key has no partition in front.
bool IsOpenAnswerRow(std::string_view key, std::string_view value);

}  // namespace store
