// GeneralModel: what spam looks like anywhere, learned from public mail; part of the program.
//
// It looks only at what mail everywhere has: words in lower case, and what the mail is built of. Names, addresses,
// hosts and numbers say nothing about the mail of others.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "filter/learn/mail_text.h"

namespace filter::learn {

// The features that the model knows a mail by: hashes, each once. Those of the subject, of the text, of the structure.
struct GeneralFeatures {
  std::vector<std::uint32_t> hashes;
};
GeneralFeatures FindGeneralFeatures(const MailText& text);

class GeneralModel {
 public:
  static constexpr int kBits = 18;

  // The one of the program; general_model_data.cc, which `make model` writes.
  static const GeneralModel& BuiltIn();

  // `weights`: 2^kBits, in steps of `step` log-odds.
  GeneralModel(std::vector<std::int8_t> weights, double step, double offset);

  // Log-odds; `offset` is what is to be added to them.
  double Score(const GeneralFeatures& features) const;
  double offset() const { return offset_; }

  // docs/format/model.md, "The general model". Errors: kCorrupt.
  std::string Write() const;
  static base::Result<GeneralModel> Read(std::string_view bytes);

 private:
  std::vector<std::int8_t> weights_;
  double step_;
  double offset_;
};

}  // namespace filter::learn
