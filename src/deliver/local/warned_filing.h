// WarnedFiling: what the filter's warnings and the mark of mail from outside do to one account's copies of a mail.
// docs/reference/filter.md
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "mail/header/warnings.h"
#include "queue/mail_queue.h"
#include "store/mail_store.h"

namespace deliver {

// Thread: the caller's.
class WarnedFiling {
 public:
  // Of the envelope, with this account's verdict.
  explicit WarnedFiling(std::string_view fields, bool is_marked_as_outside = false);

  bool empty() const { return warnings_.empty() && !is_of_flood_ && !is_marked_as_outside_; }

  // Gives the copies the keywords, and sets aside those of a flood for which no rule has chosen a folder. Both pointers
  // outlive the task. Errors: those of the store.
  async::Task<base::Result<>> Apply(gateway::Client* client, store::AccountId account,
                                    std::vector<store::Filing::Copy>* copies);
  void AddKeywords(std::vector<store::Filing::Copy>* copies) const;
  // Adds to the recipient's outcome what has been done.
  void Explain(queue::RecipientOutcome* outcome) const;

 private:
  std::vector<mail::Warning> warnings_;  // Without that of a flood.
  bool is_marked_as_outside_;
  bool is_of_flood_ = false;
  bool is_set_aside_ = false;
};

}  // namespace deliver
