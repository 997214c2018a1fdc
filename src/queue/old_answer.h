// Before cluster version 7 an attempt was one sentence of at most 200 bytes. This is the only code that reads facts
// from such a sentence, or writes them into one. docs/format/queue.md, "Old answers"
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "queue/attempt.h"
#include "queue/recipient_state.h"

namespace queue {

// What is known beside the sentence.
struct OldRecipient {
  RecipientState state = RecipientState::kWaiting;
  bool was_released = false;
  bool was_tried = true;                // Since it was queued or released.
  bool is_outcome = false;              // The state is that of an outcome, which no operator has set.
  std::optional<Hold> hold_of_class{};  // See HoldOfClass().
};

// Translates the sentence. Text that was cut off stays as it is.
Attempt ReadOldAnswer(std::string_view answer, const OldRecipient& recipient);

// Translates a sentence in the answer of trace.find, whose recipient may have been released or removed since.
Attempt ReadOldTraceAnswer(std::string_view answer);

// Returns the sentence that a node of an older release understands.
std::string WriteOldAnswer(const Attempt& attempt, RecipientState state);

// Returns the bytes that stand for an attempt in entries, snapshots, events and calls. A typed attempt begins with a
// zero byte, which no sentence has.
std::string WriteAttempt(const Attempt& attempt, RecipientState state, Form form);
// Reads either form. Returns nothing if the bytes are damaged.
std::optional<Attempt> ReadAttempt(std::string_view bytes, const OldRecipient& recipient);
inline bool IsTypedAttempt(std::string_view bytes) {
  return bytes.starts_with('\0');
}

}  // namespace queue
