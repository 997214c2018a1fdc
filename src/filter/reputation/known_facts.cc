#include "filter/reputation/known_facts.h"

#include <bit>
#include <concepts>
#include <tuple>

#include "base/alternative.h"
#include "base/bytes.h"

namespace filter {
namespace {

constexpr float kNumberMax = 100;  // Far above any weight or likelihood.

auto FieldsOf(fact::Outcome& v) {
  return std::tie(v.origin.client_ip, v.origin.helo, v.origin.domain, v.is_spam, v.weight);
}
auto FieldsOf(fact::Sent& v) {
  return std::tie(v.account, v.recipients, v.spam, v.is_by_hand);
}
auto FieldsOf(fact::UnknownRecipient& v) {
  return std::tie(v.account, v.is_here);
}
auto FieldsOf(fact::Trusted& v) {
  return std::tie(v.account, v.recipients);
}
auto FieldsOf(fact::Lists& v) {
  return std::tie(v.text);
}
auto FieldsOf(fact::Table& v) {
  return std::tie(v.part, v.text);
}
auto FieldsOf(fact::Uncaught& v) {
  return std::tie(v.origin.client_ip, v.origin.helo, v.origin.domain);
}
auto FieldsOf(fact::Habit& v) {
  return std::tie(v.account, v.saved.first, v.saved.at, v.saved.today, v.saved.usual);
}

struct FactWriter {
  void operator()(std::unsigned_integral auto number) { out.Varint(number); }
  void operator()(float number) { out.U32(std::bit_cast<std::uint32_t>(number)); }
  void operator()(std::string_view text) { out.Text(text); }
  void operator()(const std::vector<std::string_view>& texts) {
    out.Varint(texts.size());
    for (const std::string_view text : texts) out.Text(text);
  }
  base::Encoder out;
};

struct FactReader {
  template <std::unsigned_integral Int>
  void operator()(Int& number) {
    const std::uint64_t read = in.Varint();
    number = static_cast<Int>(read);
    is_sound = is_sound && number == read;
  }
  void operator()(float& number) {
    number = std::bit_cast<float>(in.U32());
    is_sound = is_sound && number >= 0 && number <= kNumberMax;
  }
  void operator()(std::string_view& text) { text = in.Text(); }
  void operator()(std::vector<std::string_view>& texts) {
    for (std::uint64_t left = in.Varint(); left > 0 && in.ok(); --left) texts.push_back(in.Text());
  }
  base::Decoder in;
  bool is_sound = true;
};

void VisitFields(Fact* fact, auto* visitor) {
  std::visit([&](auto& one) { std::apply([&](auto&... field) { ((*visitor)(field), ...); }, FieldsOf(one)); }, *fact);
}

}  // namespace

std::string Encode(const Fact& fact) {
  std::string bytes;
  FactWriter writer{base::Encoder(bytes)};
  writer(fact.index());
  Fact fields = fact;
  VisitFields(&fields, &writer);
  return bytes;
}

std::optional<Fact> DecodeFact(std::string_view bytes) {
  FactReader reader{base::Decoder(bytes)};
  std::optional<Fact> fact = base::AlternativeAt<Fact>(reader.in.Varint());
  if (fact) VisitFields(&*fact, &reader);
  return reader.is_sound && reader.in.AtEnd() ? fact : std::nullopt;
}

bool IsOfOneMail(std::string_view bytes) {
  const std::optional<Fact> fact = DecodeFact(bytes);
  return fact && !std::holds_alternative<fact::Trusted>(*fact) && !std::holds_alternative<fact::Lists>(*fact) &&
         !std::holds_alternative<fact::Table>(*fact);
}

}  // namespace filter
