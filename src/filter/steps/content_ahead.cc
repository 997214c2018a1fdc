#include "filter/steps/content_ahead.h"

#include "filter/learn/text/reading.h"

namespace filter {

std::shared_ptr<ContentAhead> ContentAhead::Of(Mail* mail) {
  if (mail->content_ahead == nullptr) mail->content_ahead = std::make_shared<ContentAhead>(mail->text);
  return mail->content_ahead;
}

const learn::MailText& ContentAhead::Parse() {
  if (Find() == nullptr) {
    text_ = learn::ReadMail(bytes_);
    is_parsed_.store(true, std::memory_order_release);
  }
  return text_;
}

const learn::MailText& Mail::content() const {
  if (parsed) return *parsed;
  if (const learn::MailText* const ahead = content_ahead == nullptr ? nullptr : content_ahead->Find()) return *ahead;
  // The shard never waits for the spare thread. Jobs that have not begun are left out, so that they do not parse it
  // too.
  reading.Find();
  found_by_rules.Find();
  return parsed.emplace(learn::ReadMail(text));
}

}  // namespace filter
