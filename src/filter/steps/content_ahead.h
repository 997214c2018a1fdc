// ContentAhead: a mail that the spare thread parses once, for all its jobs and for the steps on the shard.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <utility>

#include "filter/learn/text/mail_text.h"
#include "filter/step.h"

namespace filter {

// Owned by the mail and by the jobs, either of which may end first; so it has its own copy of the bytes.
class ContentAhead {
 public:
  // The mail's, which is made at the first call. Thread: the mail's shard.
  static std::shared_ptr<ContentAhead> Of(Mail* mail);

  explicit ContentAhead(std::string bytes) : bytes_(std::move(bytes)) {}

  // Thread: the spare thread.
  const learn::MailText& Parse();
  // Thread: any. Null: it has not been parsed yet.
  const learn::MailText* Find() const { return is_parsed_.load(std::memory_order_acquire) ? &text_ : nullptr; }

 private:
  std::string bytes_;
  learn::MailText text_;
  std::atomic<bool> is_parsed_ = false;
};

}  // namespace filter
