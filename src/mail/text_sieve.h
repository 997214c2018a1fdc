// TextSieve: sorts out the messages that have none of some texts, without decoding them.
#pragma once

#include <string_view>
#include <vector>

#include "mail/mime.h"
#include "mail/word_probe.h"

namespace mail {

// A WordProbe for each text, led through the parts of a message.
//
// Pure. A look takes less than a millisecond: what would take longer is not ruled out.
class TextSieve {
 public:
  // The headers of parts and of enclosed messages always count; that of the message itself with `in_header`.
  void Add(std::string_view text, bool in_header) { sought_.push_back({WordProbe(text), in_header}); }

  // True: the message has none of the texts. False: TextSearch has to tell.
  bool RulesOut(std::string_view message) const;

 private:
  struct Sought {
    WordProbe probe;
    bool in_header = false;
  };

  bool RulesOut(const MimePart& part, bool is_root, std::string_view message) const;

  std::vector<Sought> sought_;
};

}  // namespace mail
