// Judge: says of a mail how soon it goes. It never decides whether a mail lives, unless the operator wrote a rule for
// it or lets another filter refuse mail.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "filter/arrival.h"
#include "filter/external/changed_mail.h"
#include "filter/external/mail_bytes.h"
#include "mail/envelope/class.h"
#include "mail/envelope/verdict.h"

namespace filter {

// Of a mail that is stored with another sender than the one that it was judged by: that one, in angle brackets. It
// stands behind the fields of the verdict.
inline constexpr std::string_view kJudgedSenderField = "X-Posthorn-Sender";

struct Judgement {
  mail::Verdict verdict;      // That of all recipients if they have the same, and otherwise that of a stranger.
  std::string fields{};       // Header fields that tell it, with their CRLFs: they are put before the mail.
  std::string refusal{};      // What its client is told, in place of taking the mail; empty: it is taken.
  guests::Changes changes{};  // Of the mail that is stored.
  // In place of `fields`, should the changes leave the mail to nobody. Empty unless they remove recipients.
  std::string fields_if_left{};
  bool is_deferred = false;  // The refusal is temporary: the client shall try again.
  mail::CopyVerdicts copies{};
  std::optional<mail::Class> best_class{};  // The best class of any recipient. Empty: all have `verdict`.

  // The class of the whole mail. No copy waits for admission or in the queue because of another recipient's verdict.
  mail::Class cls() const { return best_class.value_or(verdict.cls); }
};

// One mail that is looked at, from its envelope to its last byte.
//
// Thread: one shard. Dropping it at any moment is fine: the mail did not come to its end.
class Inspection {
 public:
  virtual ~Inspection() = default;
  // The mail's bytes in their order, however they are cut, without what we put before them.
  virtual void Add(std::string_view bytes) = 0;
  // Before End(): where all of the mail can be read until that ends, for those who must see it whole.
  virtual void ReadFrom(guests::MailBytes*) {}
  // Once, when all bytes are here and nothing is stored yet. Comes soon, whatever the DNS does; never fails.
  virtual async::Task<Judgement> End() = 0;
};

// Thread: one shard. Every answer is right: a mail of any class is kept. Outlives the inspections.
class Judge {
 public:
  virtual ~Judge() = default;
  // Once a mail, when its recipients are known and before its bytes come: the answer chooses where they are written.
  // Answers at once, without I/O.
  virtual mail::Class AtEnvelope(const Arrival& arrival) = 0;
  // The same moment. Null: nobody looks at this mail, and its class stays. Not asked of mail of our users.
  virtual std::unique_ptr<Inspection> Inspect(const Arrival&) { return nullptr; }
  // The client has named a recipient that does not exist, while it named those of the arrival.
  virtual void SeeUnknownRecipient(const Arrival&) {}
  // Whether the client is exempt from the rate limit for unknown clients: its reputation is good, or it is of a kind
  // that can earn none. Asked at each connection; answers at once.
  virtual bool KnowsClient(std::string_view /*client_ip*/) const { return true; }
  // Whether JudgeUnfiltered() can return anything. Answers at once.
  virtual bool MayBlockUnfiltered() const { return false; }
  // Returns the verdict for an account that has blocked one of the senders of a mail which the filter does not score,
  // such as a colleague's. The addresses are canonical. Answers at once.
  virtual std::optional<mail::OwnVerdict> JudgeUnfiltered(std::string_view /*account*/,
                                                          std::span<const std::string> /*senders*/) const {
    return std::nullopt;
  }
  // Ends what is under way. Nobody asks any more.
  virtual async::Task<void> Stop() { co_return; }
};

// Knows nothing for or against anybody.
class ImpartialJudge final : public Judge {
 public:
  mail::Class AtEnvelope(const Arrival&) override { return mail::Class::kNormal; }
};

}  // namespace filter
