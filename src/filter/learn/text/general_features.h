// The features by which the general model knows a mail: its words, which mean the same at every site.
//
// Names, addresses, hosts and numbers are left out, and so is all that tells how a mail is built or which script it is
// written in: in public collections those show where a mail was collected, and not whether it is spam.
#pragma once

#include <cstdint>
#include <vector>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {

// Hashes of the words of subject and text, and of pairs of them, each once. In scripts without spaces a pair of
// characters stands for a word.
struct GeneralFeatures {
  std::vector<std::uint32_t> hashes;
  bool has_layout = false;  // It is HTML in tables, as shops and newsletters send it. Not learned from.
};

// Reads the first few hundred words.
GeneralFeatures FindGeneralFeatures(const MailText& text);

}  // namespace filter::learn
