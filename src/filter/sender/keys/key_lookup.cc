#include "filter/sender/keys/key_lookup.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "async/side_by_side.h"
#include "filter/sender/timely_resolver.h"
#include "net/dns_rdata.h"

namespace filter::sender {
namespace {

using State = DkimResult::State;

// As many as DkimLimits::signatures_max: no signature waits for the name servers of another one's domain.
constexpr std::size_t kQuestionsAtOnce = 10;
// RFC 6376 §3.6.2.2 has one record at a name. More come with wildcards, and while a key is changed.
constexpr std::size_t kRecordsMax = 4;

KeyAnswer ReadAnswer(const std::string& name, const net::DnsAnswer& answer) {
  KeyAnswer keys;
  for (const std::string& rdata : answer.records) {
    auto text = net::ParseTxt(rdata);
    if (text.has_value() && keys.records.size() < kRecordsMax) keys.records.push_back(*std::move(text));
  }
  if (keys.records.empty()) keys.fault = {State::kPermError, fmt::format("there is no key at {}", name)};
  return keys;
}

async::Task<void> LookUpKey(net::Resolver* resolver, std::string name, std::optional<KeyAnswer>* keys) {
  const auto answer = co_await resolver->LookUp(name, net::DnsType::kTxt);
  if (answer.has_value()) {
    *keys = ReadAnswer(name, *answer);
  } else {
    keys->emplace().fault = {State::kTempError,
                             fmt::format("the key at {} could not be fetched: {}", name, answer.error().message())};
  }
}

}  // namespace

async::Task<void> LookUpKeys(net::Resolver* resolver, const std::vector<std::string>* names,
                             std::chrono::milliseconds time_max, std::vector<std::optional<KeyAnswer>>* answers) {
  TimelyResolver timely(resolver, time_max);
  answers->assign(names->size(), std::nullopt);
  for (std::size_t begin = 0; begin < names->size(); begin += kQuestionsAtOnce) {
    std::vector<async::Task<void>> questions;
    for (std::size_t i = begin; i < std::min(names->size(), begin + kQuestionsAtOnce); ++i) {
      questions.push_back(LookUpKey(&timely, (*names)[i], &(*answers)[i]));
    }
    co_await async::SideBySide(std::move(questions));
  }
}

}  // namespace filter::sender
