#include "filter/learn/proven_models.h"

#include <optional>
#include <utility>

#include "base/bytes.h"
#include "filter/learn/packed_model.h"
#include "filter/learn/site_model.h"

namespace filter::learn {
namespace {

// For an Encoder and a Decoder alike.
template <class Latest, class Visit>
void ForEachCount(Latest* latest, Visit visit) {
  for (auto* const count : {&latest->good, &latest->spam, &latest->reference, &latest->doubtful}) visit(count);
  for (auto* const errors : {&latest->built_in, &latest->in_use, &latest->candidate}) {
    for (auto* const count : {&errors->good_in_junk, &errors->spam_missed, &errors->reference_in_junk}) visit(count);
  }
}

// `appendix` is null if an older program wrote the models.
bool ReadOptionalModel(base::Decoder* in, base::Decoder* appendix, std::shared_ptr<const SiteModel>* model) {
  if (in->U8() == 0) return in->ok();
  std::optional<SiteModel> read = SiteModel::Read(in);
  if (!read || (appendix != nullptr && !read->ReadAppendix(appendix))) return false;
  *model = std::make_shared<const SiteModel>(*std::move(read));
  return true;
}

bool ReadEarned(base::Decoder* appendix, EarnedThreshold* earned) {
  if (appendix == nullptr) return true;
  std::optional<EarnedThreshold> read = EarnedThreshold::Read(appendix);
  if (!read) return false;
  *earned = *std::move(read);
  return true;
}

}  // namespace

bool ProvenModels::NeedsNewProof() const {
  return (in_use != nullptr && !in_use->has_vocabulary()) || (previous != nullptr && !previous->has_vocabulary());
}

std::string ProvenModels::Write(std::uint64_t seed) const {
  std::string content;
  std::string appendix;
  base::Encoder out(content);
  base::Encoder appendix_out(appendix);
  out.U64(seed);
  out.U32(takeovers);
  out.U8(is_paused ? 1 : 0);
  out.U8(static_cast<std::uint8_t>(latest.outcome));
  out.I64(base::MicrosOf(latest.time));
  ForEachCount(&latest, [&out](const std::uint32_t* count) { out.U32(*count); });
  for (const SiteModel* const model : {in_use.get(), previous.get()}) {
    out.U8(model == nullptr ? 0 : 1);
    if (model == nullptr) continue;
    model->Write(&out);
    model->WriteAppendix(&appendix_out);
  }
  earned.Write(&appendix_out);
  return Pack({.kind = PackedModel::Kind::kProven, .content = std::move(content), .appendix = std::move(appendix)});
}

base::Result<ProvenModels> ProvenModels::Read(std::string_view bytes, std::uint64_t seed) {
  ASSIGN_OR_RETURN(const PackedModel packed, Unpack(bytes));
  base::Decoder in(packed.content);
  if (in.U64() != seed) return base::Error(base::Errc::kCorrupt, "the site's model belongs to other training data");
  ProvenModels read{.takeovers = in.U32(), .is_paused = in.U8() != 0};
  read.latest.outcome = static_cast<Outcome>(in.U8());
  read.latest.time = base::WallTimeOf(in.I64());
  ForEachCount(&read.latest, [&in](std::uint32_t* count) { *count = in.U32(); });
  base::Decoder appendix_in(packed.appendix);
  base::Decoder* const appendix = packed.appendix.empty() ? nullptr : &appendix_in;
  const bool is_valid = packed.kind == PackedModel::Kind::kProven && read.latest.outcome <= Outcome::kTookOver &&
                        ReadOptionalModel(&in, appendix, &read.in_use) &&
                        ReadOptionalModel(&in, appendix, &read.previous) && in.AtEnd() &&
                        ReadEarned(appendix, &read.earned);
  if (!is_valid) return base::Error(base::Errc::kCorrupt, "the site's model is invalid");
  return read;
}

}  // namespace filter::learn
