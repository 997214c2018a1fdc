#include "front/words.h"

#include <tuple>
#include <utility>

#include "base/alternative.h"
#include "gateway/wire.h"

namespace front {
namespace {

using gateway::wire::Of;

// Never reorder.
auto FieldsOf(Of<word::Begin> auto& v) {
  return std::tie(v.mail, v.connection, v.mark);
}
auto FieldsOf(Of<word::Begun> auto& v) {
  return std::tie(v.date, v.repeated);
}
auto FieldsOf(Of<word::Stored> auto& v) {
  return std::tie(v.mail, v.partition, v.entry);
}
auto FieldsOf(Of<word::Arrived> auto& v) {
  return std::tie(v.mail);
}
auto FieldsOf(Of<word::End> auto& v) {
  return std::tie(v.mail);
}
auto FieldsOf(Of<word::AskReceipt> auto& v) {
  return std::tie(v.mail);
}
auto FieldsOf(Of<word::Receipt> auto& v) {
  return std::tie(v.has_all, v.is_leaving, v.is_gone);
}
auto FieldsOf(Of<word::AskOfAddress> auto& v) {
  return std::tie(v.is_release, v.address);
}
auto FieldsOf(Of<word::AddressSaid> auto& v) {
  return std::tie(v.original_sender);
}
auto FieldsOf(Of<word::Model> auto& v) {
  return std::tie(v.bytes);
}
auto FieldsOf(Of<word::Lesson> auto& v) {
  return std::tie(v.mail, v.is_spam, v.account);
}
auto FieldsOf(Of<word::Fact> auto& v) {
  return std::tie(v.bytes);
}
auto FieldsOf(Of<word::DmarcCounts> auto& v) {
  return std::tie(v.bytes);
}
auto FieldsOf(Of<word::Load> auto& v) {
  return std::tie(v.admissions, v.backlog_ms, v.suspect_wait_permille);
}
auto FieldsOf(Of<word::Leave> auto& v) {
  return std::tie(v.grace_ms);
}
auto FieldsOf(Of<word::Changed> auto& v) {
  return std::tie(v.partition);
}
auto FieldsOf(Of<word::HadArrived> auto& v) {
  return std::tie(v.digest, v.partition, v.entry);
}

}  // namespace

bool IsReply(const Word& word) {
  return std::holds_alternative<word::Begun>(word) || std::holds_alternative<word::Receipt>(word) ||
         std::holds_alternative<word::AddressSaid>(word);
}

std::string Encode(const Word& word) {
  std::string bytes;
  gateway::wire::Writer out(bytes);
  out.Put(word.index());
  std::visit([&out](const auto& one) { out.PutAll(FieldsOf(one)); }, word);
  return bytes;
}

base::Result<Word> DecodeWord(std::string_view bytes) {
  gateway::wire::Reader in(bytes);
  std::uint64_t number = 0;
  in.Get(number);
  std::optional<Word> word = base::AlternativeAt<Word>(number);
  if (word) std::visit([&in](auto& one) { in.GetAll(FieldsOf(one)); }, *word);
  if (!word || !in.AtEnd()) return gateway::wire::Unreadable();
  return *std::move(word);
}

}  // namespace front
