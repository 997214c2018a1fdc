#include "filter/step.h"

namespace filter {

const learn::MailText& Mail::content() const {
  return parsed ? *parsed : parsed.emplace(learn::ReadMail(text));
}

}  // namespace filter
