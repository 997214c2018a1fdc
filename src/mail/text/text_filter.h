// TextFilter: sorts out the messages that have none of some texts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "mail/text/text.h"
#include "mail/text/word_probe.h"

namespace mail {

// Goes through the parts of a message that is whole in memory. It decodes only what a WordProbe leaves open.
//
// Pure. A look takes a millisecond or two at most: what would take longer is not ruled out.
class TextFilter {
 public:
  struct Text {
    std::string text;
    bool in_header = false;
  };

  // The headers of parts and of enclosed messages always count; that of the message itself with `in_header`.
  void Add(std::string_view text, bool in_header) {
    texts_.push_back({std::string(text), in_header});
    sought_.push_back({WordProbe(text), TextSearch(text), in_header});
  }
  // All that were added: they make the same filter elsewhere.
  const std::vector<Text>& texts() const { return texts_; }

  // True: the message has none of the texts. False: it may have.
  bool RulesOut(std::string_view message) const;

 private:
  struct Sought {
    WordProbe probe;
    TextSearch text;
    bool in_header = false;
  };

  class Look;

  std::vector<Text> texts_;
  std::vector<Sought> sought_;
};

}  // namespace mail
