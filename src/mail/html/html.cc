#include "mail/html/html.h"

#include "mail/html/html_nesting.h"
#include "mail/html/html_tokenizer.h"

namespace mail {

struct HtmlReader::State {
  explicit State(HtmlVisitor* visitor) : nesting(visitor), tokenizer(&nesting) {}

  HtmlNesting nesting;
  HtmlTokenizer tokenizer;
};

HtmlReader::HtmlReader(HtmlVisitor* visitor) : state_(std::make_unique<State>(visitor)) {}

HtmlReader::~HtmlReader() = default;

void HtmlReader::Add(std::string_view html) {
  state_->tokenizer.Add(html);
}

void HtmlReader::Finish() {
  state_->tokenizer.Finish();
  state_->nesting.Finish();
}

void ReadHtml(std::string_view html, HtmlVisitor* visitor) {
  HtmlReader reader(visitor);
  reader.Add(html);
  reader.Finish();
}

}  // namespace mail
