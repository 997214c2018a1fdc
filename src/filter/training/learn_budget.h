// LearningBudget: samples a stream of mails, so that learning costs a large site no more than a small one.
#pragma once

#include <string_view>

#include "filter/known/age.h"
#include "filter/known/keyed_table.h"
#include "filter/known/name_hash.h"

namespace filter {

// Limits the mails a day for the site and for each account. Each limit is also the largest burst. The more of the
// site's budget is used, the less of it an account gets, so a busy site takes its sample from many accounts.
//
// Thread: the owner's. Memory: 128 KiB at most.
class LearningBudget {
 public:
  struct MailsPerDay {
    float site = 0;
    float account = 0;
  };
  explicit LearningBudget(MailsPerDay limits) : limits_(limits) {}

  // Whether one more mail of the account fits. If so, it is counted.
  bool Take(std::string_view account, known::Minute now);

 private:
  struct Used {
    float mails = 0;
    known::Minute at = 0;
    float Worth(known::Minute now) const;  // The mails that still count.
  };

  MailsPerDay limits_;
  known::HashKey key_ = known::HashKey::Random();
  Used site_;
  known::KeyedTable<Used> accounts_{8u << 10};
};

}  // namespace filter
