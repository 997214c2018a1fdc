// UserJudge: the judge at the door. It looks at mail of our own users, each by what he usually sends; mail of strangers
// it leaves to the filter.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "filter/judge.h"
#include "filter/reputation/known_senders.h"

namespace filter {

class RecipientJudge;

// Nothing that a user sends is changed, and one mail alone does nothing. When an account suddenly sends spam to people
// that it has never written to, its mail is held from then on until an operator releases some of it.
//
// Thread: one shard.
class UserJudge final : public Judge {
 public:
  // Borrowed.
  struct World {
    KnownSenders* senders = nullptr;
    Judge* strangers = nullptr;
    Judge* content = nullptr;                    // Judges the mails of users by what is in them.
    const RecipientJudge* recipients = nullptr;  // Learns the names that users write to. Null: nobody does.
    // How many points make a mail spam for certain here. Less than for strangers: it takes many such mails.
    double spam_at = 5;
    std::function<void(const std::string& account)> on_stopped;  // Once, until it is trusted again.
  };
  explicit UserJudge(World world) : world_(std::move(world)) {}

  // Off: mail of users goes, and nothing is learned from it.
  void SetOn(bool is_on) { is_on_ = is_on; }

  mail::Class AtEnvelope(const Arrival& arrival) override;
  std::unique_ptr<Inspection> Inspect(const Arrival& arrival) override;
  void SeeUnknownRecipient(const Arrival& arrival) override;
  bool KnowsClient(std::string_view client_ip) const override { return world_.strangers->KnowsClient(client_ip); }
  bool MayBlockUnfiltered() const override { return world_.strangers->MayBlockUnfiltered(); }
  std::optional<mail::OwnVerdict> JudgeUnfiltered(std::string_view account,
                                                  std::span<const std::string> senders) const override {
    return world_.strangers->JudgeUnfiltered(account, senders);
  }
  // Another server says so of a recipient of the account's mail.
  void SeeUnknownRecipientElsewhere(const std::string& account);
  async::Task<void> Stop() override;

 private:
  World world_;
  bool is_on_ = true;
};

}  // namespace filter
