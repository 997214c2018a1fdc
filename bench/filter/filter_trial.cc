// The filter as `posthorn filter check` runs it, at its default thresholds, but with any general model. spam.py
// gives it commands, one a line:
//
//   model BASE64           a filter that has learned nothing, with this general model
//   spam PATH, good PATH   an operator's label, as by `posthorn filter learn`
//   report PATH            a user moves the mail to Junk
//   kept PATH              a user reads and keeps it
//   prove now              the proof, after which the site's model may be in use; prints nothing
//   judge PATH             prints class, score and reasons of a mail for another user
//   judge-own PATH         the same for the user who has reported and kept mail
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/testing.h"
#include "base/base64.h"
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
using filter::learn::GeneralModel;

constexpr const char* kUser = "user@example.test";

class Trial {
 public:
  explicit Trial(const std::string& base64)
      : model_(GeneralModel::Read(base::DecodeBase64(base64).value()).value()),
        proof_(&model_),
        classifier_(std::make_shared<filter::SharedClassifier>(Classifier(1, &model_))),
        filter_({.executor = context_.get_executor(), .clock = &clock_}, MakeRules()) {}
  ~Trial() { async::RunTask(context_, filter_.Stop()); }

  void Teach(const std::string& label, const filter::SavedMail& mail) {
    const bool is_of_user = label == "report" || label == "kept";
    const filter::learn::MailText text = filter::learn::ReadMail(mail.text);
    const filter::learn::Sample sample{.message = mail.text,
                                       .user = is_of_user ? kUser : "",
                                       .text = &text,
                                       .signal_points = proof_.SignalPoints(text)};
    classifier_->With([&](Classifier& classifier) {
      if (label == "kept") {
        classifier.LearnKept(sample);
      } else {
        classifier.Teach(sample, label != "good");
      }
    });
  }

  void Prove() {
    classifier_->With([this](Classifier& classifier) {
      classifier.Use(proof_.Run(classifier, classifier.proven(), filter::Rules().suspect_from, clock_.WallNow()));
    });
  }

  void Judge(const filter::SavedMail& mail, const std::vector<std::string_view>& accounts) {
    const auto inspection = filter_.Inspect({.client_ip = mail.client_ip,
                                             .helo = mail.helo,
                                             .account = {},
                                             .sender = mail.sender,
                                             .recipients = accounts,
                                             .accounts = accounts});
    inspection->Add(mail.text);
    const mail::Verdict verdict = async::RunTask(context_, inspection->End()).verdict;
    std::cout << ToString(verdict.cls) << ' ' << verdict.score;
    for (const mail::Reason& reason : verdict.reasons) std::cout << ' ' << reason.name << '=' << reason.weight;
    std::cout << '\n';
  }

 private:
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
};

}  // namespace

int main() {
  std::optional<Trial> trial;
  for (std::string command, argument; std::cin >> command && std::getline(std::cin >> std::ws, argument);) {
    if (command == "model") {
      trial.emplace(argument);
      continue;
    }
    if (command == "prove") {
      trial.value().Prove();
      continue;
    }
    const std::string bytes = bench::ReadMailFile(argument);
    if (command == "judge") {
      trial.value().Judge(filter::ReadSavedMail(bytes), {});
    } else if (command == "judge-own") {
      trial.value().Judge(filter::ReadSavedMail(bytes), {kUser});
    } else {
      trial.value().Teach(command, filter::ReadSavedMail(bytes));
    }
  }
}
