// What a user says of his mail by a command, told to who learns from it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "async/hop.h"
#include "filter/training/learn_labels.h"
#include "imap/server/conversation.h"

namespace imap {

// Nothing without a label. `uids()` gives the messages; of most commands nobody asks for them. Only what
// users do with their own mail trains the filter.
template <class Uids>
void TellLabel(const Conversation* c, const gateway::MailboxAccess& mailbox, std::optional<filter::Label> label,
               Uids uids) {
  if (!label.has_value() || !mailbox.is_owner() || c->services->labels == nullptr) return;
  async::PostTo(c->services->mail->home(),
                [labels = c->services->labels,
                 mails = filter::LabelledMails{
                     .account = c->address, .mailbox = mailbox.id(), .uids = uids(), .label = *label}]() mutable {
                  labels->Add(std::move(mails));
                });
}

// Of messages in the selected mailbox on which a command has just set \Seen.
inline void TellRead(const Conversation* c, std::span<const store::Message> stored) {
  if (c->selected->role != filter::FolderRole::kOrdinary) return;
  std::vector<std::uint32_t> uids;
  for (const store::MessageState& message : stored) {
    if (message.modseq != message.modseq_before && filter::IsRead(message.flags)) uids.push_back(message.uid);
  }
  if (!uids.empty()) TellLabel(c, c->selected->mail, filter::Label::kRead, [&uids] { return std::move(uids); });
}

}  // namespace imap
