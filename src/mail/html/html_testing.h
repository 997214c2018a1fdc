// For tests of the HTML reader: all that a visitor hears, in a form that does not depend on how the input was cut.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "mail/html/html.h"

namespace mail {

struct HtmlTranscript final : HtmlVisitor {
  // Pieces have `piece_bytes`, or a few more where a character goes on.
  HtmlTranscript(std::string_view html, std::size_t piece_bytes) {
    HtmlReader reader(this);
    while (!html.empty()) {
      std::size_t size = piece_bytes;
      while (size < html.size() && (html[size] & 0xc0) == 0x80) ++size;
      const std::string piece(html.substr(0, size));  // A copy, so that a sanitizer notices views that outlive it.
      reader.Add(piece);
      html.remove_prefix(piece.size());
    }
    reader.Finish();
  }

  void OnStart(const HtmlElement& element) override {
    open += 1;
    (events += element.is_visible ? "<" : "<!") += element.name;
    for (const HtmlAttribute& attribute : element.attributes) {
      (((events += '|') += attribute.name) += attribute.is_cut ? '~' : '=') += attribute.value;
    }
    events += '>';
  }
  void OnEnd(std::string_view name) override {
    open -= 1;
    ((events += "</") += name) += '>';
  }
  void OnText(std::string_view text, bool is_visible) override {
    for (const char c : text) {
      if (c != ' ') (events += is_visible ? "" : "!") += c;
    }
  }
  void OnTooDeep() override { is_too_deep = true; }

  std::string events;
  int open = 0;
  bool is_too_deep = false;
};

}  // namespace mail
