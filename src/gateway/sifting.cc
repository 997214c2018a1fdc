#include "gateway/sifting.h"

#include <utility>

#include "async/turn.h"

namespace gateway {

std::shared_ptr<const mail::TextSieve> SieveOf(const std::vector<mail::TextSieve::Text>& texts) {
  auto sieve = std::make_shared<mail::TextSieve>();
  for (const mail::TextSieve::Text& one : texts) sieve->Add(one.text, one.in_header);
  return sieve;
}

async::Task<std::vector<store::SiftedMail>> SiftTexts(std::vector<std::optional<std::string>> texts,
                                                      std::shared_ptr<const mail::TextSieve> sieve) {
  std::vector<store::SiftedMail> mails(texts.size());
  async::Turn turn;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    mails[i].is_ruled_out = texts[i].has_value() && sieve->RulesOut(*texts[i]);
    if (!mails[i].is_ruled_out) mails[i].text = std::move(texts[i]);
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return mails;
}

}  // namespace gateway
