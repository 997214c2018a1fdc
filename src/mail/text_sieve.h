// TextSieve: sorts out the messages that have none of some texts.
#pragma once

#include <string_view>
#include <vector>

#include "mail/text.h"
#include "mail/word_probe.h"

namespace mail {

// Goes through the parts of a message that is whole in memory. It decodes only what a WordProbe leaves open.
//
// Pure. A look takes a millisecond or two at most: what would take longer is not ruled out.
class TextSieve {
 public:
  // The headers of parts and of enclosed messages always count; that of the message itself with `in_header`.
  void Add(std::string_view text, bool in_header) { sought_.push_back({WordProbe(text), TextSearch(text), in_header}); }

  // True: the message has none of the texts. False: it may have.
  bool RulesOut(std::string_view message) const;

 private:
  struct Sought {
    WordProbe probe;
    TextSearch text;
    bool in_header = false;
  };

  class Look;

  std::vector<Sought> sought_;
};

}  // namespace mail
