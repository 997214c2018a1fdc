#include "gateway/sifting.h"

#include <utility>

#include "async/turn.h"

namespace gateway {

std::shared_ptr<const mail::TextFilter> FilterOf(const std::vector<mail::TextFilter::Text>& texts) {
  auto text_filter = std::make_shared<mail::TextFilter>();
  for (const mail::TextFilter::Text& one : texts) text_filter->Add(one.text, one.in_header);
  return text_filter;
}

async::Task<std::vector<store::SiftedMail>> SiftTexts(std::vector<std::optional<std::string>> texts,
                                                      std::shared_ptr<const mail::TextFilter> text_filter) {
  std::vector<store::SiftedMail> mails(texts.size());
  async::Turn turn;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    mails[i].is_ruled_out = texts[i].has_value() && text_filter->RulesOut(*texts[i]);
    if (!mails[i].is_ruled_out) mails[i].text = std::move(texts[i]);
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return mails;
}

}  // namespace gateway
