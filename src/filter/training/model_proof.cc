#include "filter/training/model_proof.h"

#include <string>
#include <utility>

#include "filter/learn/general_model.h"
#include "filter/learn/proof.h"
#include "filter/learn/reference_mail.h"
#include "filter/signals/signals.h"

namespace filter {

ModelProof::ModelProof(const learn::GeneralModel* general_model)
    : general_model_(general_model == nullptr ? &learn::GeneralModel::BuiltIn() : general_model),
      lists_(std::make_unique<signals::DomainLists>(signals::DomainLists::Make().value())) {}

ModelProof::~ModelProof() = default;

double ModelProof::SignalPoints(const learn::MailText& text) const {
  return signals::PointsOfSignals(signals::FindSignals(text, *lists_, *general_model_));
}

learn::ProvenModels ModelProof::Run(const learn::Classifier& classifier, learn::ProvenModels proven, double junk_from,
                                    base::WallTime now) {
  if (!classifier.HasEnoughLabels()) {
    proven.latest = {.outcome = learn::Outcome::kTooFewLabels, .time = now};
    return proven;
  }
  if (reference_ == nullptr || reference_->seed != classifier.seed()) {
    reference_ = std::make_unique<learn::Reference>();
    reference_->seed = classifier.seed();
    for (const std::string& message : learn::ReferenceMail()) {
      const learn::MailText text = learn::ReadMail(message);
      reference_->Add(
          {.features = learn::FindFeatures(text, classifier.seed()).all,
           .built_in_points = SignalPoints(text) + general_model_->Points(learn::FindGeneralFeatures(text))});
    }
  }
  return learn::Prove(classifier.training(), {.reference = reference_.get(), .junk_from = junk_from, .now = now},
                      std::move(proven));
}

}  // namespace filter
