// The filter as `posthorn filter check` runs it, at its default thresholds, but with any general model. spam.py
// gives it commands, one a line:
//
//   model BASE64           a filter that has learned nothing, with this general model
//   spam PATH, good PATH   an operator's label, as by `posthorn filter learn`
//   user NAME              the user of the commands that follow
//   report PATH            the user moves the mail to Junk
//   rescue PATH            the user moves it out of Junk
//   kept PATH              the user reads and keeps it
//   prove now              the proof, after which the site's model may be in use; prints nothing
//   judge PATH             prints class, score and reasons of a mail for another user
//   judge-own PATH         the same for the user who has reported and kept mail
//   deliver PATH           the same, and the user's label of the mail will count for the earned threshold
//   threshold now          prints the threshold for strangers
//   record flawless        fills its record with labels that support the lowest one; `record empty` ends it
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/testing.h"
#include "base/base64.h"
#include "filter/copy_verdict.h"
#include "filter/filter.h"
#include "filter/learn/general_model.h"
#include "filter/saved_mail.h"
#include "filter/steps/attachment_step.h"
#include "filter/steps/header_step.h"
#include "filter/steps/learn_step.h"
#include "filter/steps/signals_step.h"
#include "filter/training/model_proof.h"
#include "mail_file.h"

namespace {

using filter::learn::Classifier;
using filter::learn::EarnedThreshold;
using filter::learn::GeneralModel;
using filter::learn::StrangerVerdict;

class Trial {
 public:
  explicit Trial(const std::string& base64)
      : model_(GeneralModel::Read(base::DecodeBase64(base64).value()).value()),
        proof_(&model_),
        classifier_(std::make_shared<filter::SharedClassifier>(Classifier(1, &model_))),
        filter_({.executor = context_.get_executor(), .clock = &clock_}, MakeRules()) {}
  ~Trial() { async::RunTask(context_, filter_.Stop()); }

  void Run(const std::string& command, const std::string& argument) {
    if (command == "user") {
      user_ = argument;
    } else if (command == "prove") {
      Prove();
    } else if (command == "threshold") {
      std::cout << classifier_->ForTeacher().proven().earned.points().value_or(EarnedThreshold::kUsual) << '\n';
    } else if (command == "record" && argument == "empty") {
      Count({.is_by_earned_threshold = true}, false);
    } else if (command == "record") {
      for (std::uint32_t i = 0; i < EarnedThreshold::kGoodMin; ++i) {
        Count({.score = 0}, false);
        Count({.score = EarnedThreshold::kLowest + i % 2 * EarnedThreshold::kStep}, true);
      }
    } else {
      const std::string bytes = bench::ReadMailFile(argument);
      RunOnMail(command, argument, filter::ReadSavedMail(bytes));
    }
  }

 private:
  void RunOnMail(const std::string& command, const std::string& path, const filter::SavedMail& mail) {
    const bool is_spam = command == "spam" || command == "report";
    if (command == "judge") {
      Judge(mail, {});
    } else if (command == "judge-own") {
      Judge(mail, {user_});
    } else if (command == "deliver") {
      delivered_[path] = filter::AsStrangerVerdict(Judge(mail, {user_})).value();
    } else if (Teach(command, is_spam, mail) && delivered_.contains(path)) {
      Count(delivered_[path], is_spam);
    }
  }

  // Returns whether the mail was learned.
  bool Teach(const std::string& label, bool is_spam, const filter::SavedMail& mail) {
    const bool is_of_user = label != "spam" && label != "good";
    const filter::learn::MailText text = filter::learn::ReadMail(mail.text);
    const filter::learn::Sample sample{.message = mail.text,
                                       .user = is_of_user ? std::string_view(user_) : std::string_view(),
                                       .text = &text,
                                       .signal_points = proof_.SignalPoints(text)};
    return classifier_->With([&](Classifier& classifier) {
      return label == "kept" ? classifier.LearnKept(sample) : classifier.Teach(sample, is_spam).is_new;
    });
  }

  void Count(StrangerVerdict verdict, bool is_spam) {
    classifier_->With([&](Classifier& classifier) {
      filter::learn::ProvenModels proven = classifier.proven();
      proven.earned.Count(verdict, is_spam);
      classifier.Use(std::move(proven));
    });
  }

  void Prove() {
    classifier_->With([this](Classifier& classifier) {
      classifier.Use(proof_.Run(classifier, classifier.proven(), filter::Rules().suspect_from, clock_.WallNow()));
    });
  }

  mail::Verdict Judge(const filter::SavedMail& mail, const std::vector<std::string_view>& accounts) {
    const auto inspection = filter_.Inspect({.client_ip = mail.client_ip,
                                             .helo = mail.helo,
                                             .account = {},
                                             .sender = mail.sender,
                                             .recipients = accounts,
                                             .accounts = accounts});
    inspection->Add(mail.text);
    mail::Verdict verdict = async::RunTask(context_, inspection->End()).verdict;
    std::cout << ToString(verdict.cls) << ' ' << verdict.score;
    for (const mail::Reason& reason : verdict.reasons) std::cout << ' ' << reason.name << '=' << reason.weight;
    std::cout << '\n';
    return verdict;
  }

  filter::Rules MakeRules() const {
    using filter::signals::DomainLists;
    return {.steps = {std::make_shared<filter::HeaderStep>(filter::HeaderStep::Options{.hostname = "localhost"}),
                      std::make_shared<filter::AttachmentStep>(),
                      std::make_shared<filter::SignalsStep>(std::make_shared<DomainLists>(DomainLists::Make().value()),
                                                            &model_),
                      std::make_shared<filter::LearnStep>(classifier_)}};
  }

  asio::io_context context_{1};
  base::SystemClock clock_;
  GeneralModel model_;
  filter::ModelProof proof_;
  std::shared_ptr<filter::SharedClassifier> classifier_;
  filter::Filter filter_;
  std::string user_ = "user@example.test";
  std::map<std::string, StrangerVerdict> delivered_;  // By path.
};

}  // namespace

int main() {
  std::optional<Trial> trial;
  for (std::string command, argument; std::cin >> command && std::getline(std::cin >> std::ws, argument);) {
    if (command == "model") {
      trial.emplace(argument);
    } else {
      trial.value().Run(command, argument);
    }
  }
}
