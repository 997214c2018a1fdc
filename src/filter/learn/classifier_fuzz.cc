// What a classifier had learned, whole by its checksum and holding anything: refused, or read and written again.
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/result.h"
#include "filter/learn/classifier.h"
#include "filter/learn/packed_model.h"
#include "filter/learn/proven_models.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using filter::learn::Classifier;
  using filter::learn::Pack;
  using filter::learn::PackedModel;
  const std::string content(reinterpret_cast<const char*>(data), size);
  // As they come: for the frame of the compression.
  base::Ignore(Classifier::Read(content, Classifier::Start::kEmpty));
  Classifier other(0, Classifier::Start::kEmpty);
  if (const auto done = other.ReadChanges(Pack({.kind = PackedModel::Kind::kChanges, .content = content})); !done) {
    CHECK(!done.error().message().empty());
  }
  base::Ignore(Classifier::Read(Pack({.content = content, .version = 2}), Classifier::Start::kEmpty));
  PackedModel models = filter::learn::Unpack(filter::learn::ProvenModels().Write(0)).value();
  models.appendix = content;
  base::Ignore(filter::learn::ProvenModels::Read(Pack(models), 0));
  auto proven = filter::learn::ProvenModels::Read(Pack({.kind = PackedModel::Kind::kProven, .content = content}), 0);
  if (proven.has_value()) {
    Classifier judge(0, Classifier::Start::kEmpty);
    judge.Use(*std::move(proven));
    CHECK(std::isfinite(judge.Judge({.message = "Subject: x\n\nsome words", .user = {}}).points));
  }
  const auto read =
      Classifier::Read(Pack({.kind = PackedModel::Kind::kWhole, .content = content}), Classifier::Start::kEmpty);
  if (!read.has_value()) {
    CHECK(!read.error().message().empty());
    return 0;
  }
  const auto again = Classifier::Read(read->Write(), Classifier::Start::kEmpty);
  CHECK(again.has_value() && again->Write() == read->Write());
  read->Judge({.message = "Subject: x\n\nsome words", .user = "alice"});
  return 0;
}
