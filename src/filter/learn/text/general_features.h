// The features by which the general model knows a mail: its words and its HTML markup, which mean the same at every
// site.
//
// Addresses, hosts and numbers are left out, and so are the header's other fields and the MIME structure: in public
// collections those show where a mail was collected, and not whether it is spam.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {

// Hashes, each once.
struct GeneralFeatures {
  static constexpr std::size_t kStepWords = 6;
  static constexpr std::size_t kLeadWords = 300;

  // A few words of the text.
  struct Step {
    std::uint32_t end = 0;   // In `words`.
    bool is_quoted = false;  // The message is a reply, and shows them as a quotation.
  };

  // Returns the features of the subject and of the first kLeadWords, on which models are trained.
  std::span<const std::uint32_t> lead() const { return std::span(words).first(lead_end); }

  // The words of subject and text, pairs of them, and their runs of four letters, by which an unknown form of a known
  // word counts. In scripts without spaces a pair of characters stands for a word.
  std::vector<std::uint32_t> words;
  std::uint32_t subject_end = 0;
  std::uint32_t lead_end = 0;
  std::vector<Step> steps;  // They follow the subject, and have at most kStepWords each.
  // The names of elements, attributes and CSS properties, and rough counts of links, images and bytes.
  std::vector<std::uint32_t> markup;
};

// Reads the words in their folded form. Of a long text it reads the beginning and the end.
GeneralFeatures FindGeneralFeatures(const MailText& text);

}  // namespace filter::learn
