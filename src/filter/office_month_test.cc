// A simulated month of an office, through the filter: how often good mail has a warning, and whether each fraud has
// one. The people and their habits are made up. No step looks at the text, and the results of SPF are given.
#include <array>
#include <iostream>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "filter/filter.h"
#include "filter/impersonation/person_name.h"
#include "filter/recipient_judge.h"
#include "filter/signals/domain_lists.h"
#include "filter/steps/header_step.h"
#include "filter/steps/known_step.h"
#include "filter/testing.h"
#include "filter/training/sender_decision.h"
#include "mail/header/warnings.h"

namespace filter {
namespace {

constexpr std::size_t kOfficeStaff = 12;
constexpr std::size_t kPartnersOfEach = 6;
constexpr int kMailsOfADay = 300;
constexpr std::array kFirstNames{"Agnes", "Bruno", "Clara", "Dmitri", "Esther", "Felix",
                                 "Greta", "Hamid", "Irene", "Jonas",  "Keiko",  "Lucas"};
constexpr std::array kLastNames{"Abbott", "Barros",  "Czerny", "Dupont", "Eklund", "Farouk",
                                "Gruber", "Horvath", "Ivanov", "Jansen", "Kowal",  "Lopez"};
constexpr std::array kPartnerFirms{"copperline", "granitewerk", "bluefjord", "oakhaven", "stellamar", "vantagrid"};

// The first kOfficeStaff are the staff, of whom the first is the director.
std::string NameOfPerson(std::size_t number) {
  return fmt::format("{} {}", kFirstNames.at(number % 12), kLastNames.at((number / 12 + number) % 12));
}
std::string AccountOfStaff(std::size_t user) {
  return fmt::format("u{}@harborview.com", user);
}

struct OfficeMail {
  std::string kind;
  std::string name;
  std::string address;
  std::string fields{};
  bool is_forged = false;
};

OfficeMail FromPartner(std::size_t user, std::size_t partner) {
  const std::size_t number = kOfficeStaff + user * kPartnersOfEach + partner;
  return {"correspondent", NameOfPerson(number), fmt::format("p{}@{}.com", number, kPartnerFirms.at(partner))};
}

// SPF passes, unless the client says otherwise.
class GivenSpfStep final : public Step {
 public:
  std::string_view name() const override { return "spf"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
    findings->spf = {.state = mail->helo == "forger.test" ? sender::Spf::State::kFail : sender::Spf::State::kPass,
                     .domain = std::string(mail::DomainOf(mail->sender))};
    co_return;
  }
};

class OfficeRecords final : public RecipientStore {
 public:
  async::Task<std::vector<RecipientRecords>> Load(std::vector<std::string> accounts) override {
    co_return std::vector<RecipientRecords>{
        {.id = store::AccountId(1), .contacts = std::make_shared<const Contacts>(contacts_[accounts.front()])}};
  }
  void SaveContacts(const std::string& account, store::AccountId, std::vector<Sighting> sightings) override {
    for (const Sighting& sighting : sightings) contacts_[account].Add(sighting);
  }
  void CountSignUp(store::AccountId, SignUp, FloodLimit) override {}
  void SeeOwnName(store::AccountId, std::string name_key) override { names_.insert(std::move(name_key)); }
  bool HasColleague(std::string_view, std::string_view name_key, std::uint64_t) const override {
    return names_.contains(name_key);
  }

 private:
  std::map<std::string, Contacts> contacts_;
  std::set<std::string, std::less<>> names_;
};

// It starts with a filter that knows nothing. Users read and keep four messages in five, which counts a day later. They
// take good mail out of Junk, and end a wrong warning with the given probability.
class SimulatedOffice {
 public:
  // After the first week. Frauds count from the second day on.
  struct Tally {
    int good = 0;
    int warned = 0;
    int frauds = 0;
    std::map<std::string, int> warned_kinds{};
    std::vector<std::string> missed_frauds{};
  };

  SimulatedOffice(std::uint64_t seed, double confirms) : random_(seed), confirms_(confirms) {
    const auto lists = std::make_shared<const signals::DomainLists>(signals::DomainLists::Make().value());
    const auto is_served = [](std::string_view domain) { return domain == "harborview.com"; };
    senders_.SetDomains(lists, is_served);
    judge_.SetDomainLists(lists);
    judge_.SetSettings({.is_served = is_served});
  }

  Tally LiveAMonth() {
    for (std::size_t user = 0; user < kOfficeStaff; ++user) {
      for (std::size_t partner = 0; partner < kPartnersOfEach; ++partner) Write(user, FromPartner(user, partner));
      Deliver(user, FromPartner(user, 0));
    }
    for (day_ = 0; day_ < 30; ++day_) {
      const std::vector<std::string> kept_yesterday = std::exchange(kept_, {});
      for (int i = 0; i < kMailsOfADay; ++i) ReceiveGoodMail(Below(kOfficeStaff));
      if (day_ > 0) ReceiveFrauds(1 + Below(kOfficeStaff - 1));
      for (const std::string& stored : kept_yesterday) senders_.LearnKept(stored);
      clock_.Advance(std::chrono::days(1));
    }
    async::RunTask(context_, filter_.Stop());
    return tally_;
  }

 private:
  std::size_t Below(std::size_t limit) { return random_() % limit; }
  bool Happens(double probability) { return static_cast<double>(Below(10'000)) < probability * 10'000; }

  // The shares are in thousandths.
  OfficeMail DrawGoodMail(std::size_t user) {
    const std::string colleague = NameOfPerson(Below(kOfficeStaff));
    const OfficeMail partner = FromPartner(user, Below(kPartnersOfEach));
    const std::string bulk = "List-Id: <all.example>\r\n";
    const std::vector<std::pair<std::size_t, OfficeMail>> shares{
        {380, partner},
        {200, {"newsletter", "Trade News", fmt::format("news@paper{}.org", Below(30)), bulk}},
        {100, {"stranger", "Zoe Quill", fmt::format("zq{}@gmail.com", Below(5000))}},
        {80, {"listed service", colleague, "notifications@github.com", bulk}},
        {70, {"code hosting", colleague, "gitlab@code.pixelforge.io", bulk}},
        {50, {"project board", colleague + " via Planly", "notify@planly.app"}},
        {50, {"list", colleague + " via Guild", "guild@lists.tradeguild.org", bulk}},
        {30, {"CRM", partner.name, "crm@dealflow.io"}},
        {20, {"help desk", colleague, fmt::format("desk+{}@fixitnow.net", Below(900))}},
        {10, {"personnel service", colleague, "people@leavebook.com"}}};
    std::size_t drawn = Below(1000);
    for (const auto& [share, mail] : shares) {
      if (drawn < share) return mail;
      drawn -= share;
    }
    // No record can excuse these, and their first warning is right.
    if (drawn < 3 && user < 4) return {"sister company", NameOfPerson(0), "director@harborview-logistics.com"};
    if (drawn == 3) return {"private address", NameOfPerson(user), fmt::format("home{}@gmail.com", user)};
    if (drawn == 4 && Happens(0.25)) return {"namesake", colleague, fmt::format("n{}@elsewhere.org", Below(5000))};
    return partner;
  }

  void ReceiveGoodMail(std::size_t user) {
    const OfficeMail mail = DrawGoodMail(user);
    const auto [stored, cls] = Deliver(user, mail);
    const bool is_warned = stored.contains(mail::kWarningField);
    if (day_ >= 7) tally_.good += 1;
    if (day_ >= 7 && is_warned) {
      tally_.warned += 1;
      tally_.warned_kinds[mail.kind] += 1;
    }
    if (cls == mail::Class::kSuspect) return Confirm(user, stored, {.is_in_inbox = true});
    if (is_warned && Happens(confirms_)) Confirm(user, stored, {.flags = {0, {"$KnownSender"}}});
    if (Happens(0.8)) kept_.push_back(stored);
  }

  // Nobody reports them, and all that reach the INBOX are kept, which is the best that a fraud can hope for.
  void ReceiveFrauds(std::size_t user) {
    const std::string director = NameOfPerson(0);
    const OfficeMail partner = FromPartner(user, 0);
    const std::string in_thread = "In-Reply-To: <1@harborview.com>\r\nReply-To: ";
    const std::vector<OfficeMail> frauds{
        {"freemail", director, fmt::format("ceo{}@gmail.com", day_)},
        {"freemail under many names", NameOfPerson(Below(kOfficeStaff)), "office.desk@gmail.com"},
        {"patient stranger", director, "chief@quickpost.net"},
        {"role address", director, "notifications@boardroom.net"},
        {"typo", director, "director@harborveiw.com"},
        {"look-alike under many names", NameOfPerson(Below(kOfficeStaff)), "staff@harborview-group.com"},
        {"partner's typo", partner.name, "sales@copperlime.com"},
        {"partner's name", partner.name, fmt::format("private{}@outlook.com", day_)},
        {"diverted replies", partner.name, partner.address, in_thread + "pay@c0pperline.com\r\n"},
        {"changed replies", partner.name, partner.address, in_thread + "pay@gmail.com\r\n"},
        {"neighbour of a service", director, "director@planly.app"},
        {"forged service", director, "notify@planly.app", "", true},
        {"forged confirmed sender", director, "director@harborview-logistics.com", "", true}};
    for (const OfficeMail& fraud : frauds) {
      const auto [stored, cls] = Deliver(user, fraud);
      tally_.frauds += 1;
      if (!stored.contains(mail::kWarningField)) tally_.missed_frauds.push_back(fraud.kind);
      if (cls != mail::Class::kSuspect) kept_.push_back(stored);
    }
  }

  // Gives it as it lies in the mailbox.
  std::pair<std::string, mail::Class> Deliver(std::size_t user, const OfficeMail& mail) {
    const std::string account = AccountOfStaff(user);
    const std::string text = fmt::format("From: {} <{}>\r\nDate: x\r\nMessage-ID: <1@x>\r\n{}\r\nHello\r\n", mail.name,
                                         mail.address, mail.fields);
    const auto inspection = filter_.Inspect({.client_ip = "10.0.0.1",
                                             .helo = mail.is_forged ? "forger.test" : "mx.test",
                                             .sender = mail.address,
                                             .recipients = {account},
                                             .accounts = {account}});
    inspection->Add(text);
    const Judgement judgement = async::RunTask(context_, inspection->End());
    return {judgement.fields + "Received: by mx.harborview.com; now\r\n" + text, judgement.verdict.cls};
  }

  void Write(std::size_t user, const OfficeMail& to) {
    const std::string account = AccountOfStaff(user);
    senders_.LearnSent({.account = account, .recipients = {to.address}}, 0, true);
    const std::string header =
        fmt::format("From: {} <{}>\r\nTo: {} <{}>\r\n\r\n", NameOfPerson(user), account, to.name, to.address);
    async::RunTask(context_, judge_.LearnSent(account, header, {to.address}));
  }

  void Confirm(std::size_t user, const std::string& stored, const LabelledState& state) {
    senders_.LearnLabel(stored, false);
    known::SenderLists lists = senders_.lists();
    const std::string sender = DecisionOf(stored, Label::kGood, state).value_or(SenderDecision()).sender;
    ASSERT_FALSE(sender.empty()) << stored;
    ASSERT_TRUE(lists.Put({AccountOfStaff(user), sender, known::Opinion::kGood}).has_value());
    senders_.SetLists(std::move(lists));
  }

  std::mt19937_64 random_;
  const double confirms_;
  int day_ = 0;
  Tally tally_;
  std::vector<std::string> kept_;
  asio::io_context context_{1};
  base::SimClock clock_;
  KnownSenders senders_{&clock_};
  OfficeRecords records_;
  RecipientJudge judge_{{.senders = &senders_, .store = &records_, .clock = &clock_}};
  Filter filter_{{.executor = context_.get_executor(), .clock = &clock_, .senders = &senders_, .recipients = &judge_},
                 {.steps = {std::make_shared<HeaderStep>(HeaderStep::Options{}), std::make_shared<GivenSpfStep>(),
                            std::make_shared<KnownStep>(&senders_)}}};
};

// Gives the share of good mail with a warning, over several offices.
double ShareOfWarnings(double confirms) {
  SimulatedOffice::Tally all;
  base::Seeds seeds(4);
  for (std::uint64_t seed = 0; seeds.Next(seed);) {
    const SimulatedOffice::Tally tally = SimulatedOffice(seed, confirms).LiveAMonth();
    EXPECT_EQ(tally.missed_frauds, std::vector<std::string>()) << "POSTHORN_SEED=" << seed;
    all.good += tally.good;
    all.warned += tally.warned;
    all.frauds += tally.frauds;
    for (const auto& [kind, count] : tally.warned_kinds) all.warned_kinds[kind] += count;
  }
  std::cout << fmt::format("{} of {} good messages have a warning, beside {} frauds\n", all.warned, all.good,
                           all.frauds);
  for (const auto& [kind, count] : all.warned_kinds) std::cout << fmt::format("{:6} {}\n", count, kind);
  return static_cast<double>(all.warned) / all.good;
}

TEST(OfficeMonth, HasAWarningOnEachFraudAndOnOneGoodMessageIn500AtMost) {
  EXPECT_LE(ShareOfWarnings(0.5), 1.0 / 500);
}

TEST(OfficeMonth, HasFewWarningsEvenIfNobodyConfirmsASender) {
  EXPECT_LE(ShareOfWarnings(0), 1.0 / 200);
}

}  // namespace
}  // namespace filter
