#include "admin/queue/queue_subject.h"

#include <cstdint>
#include <string>

#include "admin/control/json_values.h"
#include "base/check.h"
#include "mail/header/header.h"
#include "mail/text/text.h"

namespace admin {
namespace {

constexpr std::uint64_t kBytesRead = 64u << 10;  // Headers are no longer in practice.
constexpr std::size_t kSubjectBytesMax = 1000;

// Empty: it has none, or is gone.
async::Task<std::string> SubjectOf(gateway::Queues queues, queue::QueueId id) {
  const auto text = co_await queues.ReadBody(id, 0, kBytesRead);
  if (!text) co_return std::string();
  const auto field = mail::FindHeader(*text, "Subject");
  co_return field ? mail::DecodeHeaderText(*field, {.header_bytes_max = kSubjectBytesMax}) : std::string();
}

}  // namespace

async::Task<void> AddSubject(gateway::Queues queues, queue::QueueId id, boost::json::object* out) {
  const std::string subject = co_await SubjectOf(queues, id);
  if (!subject.empty()) (*out)["subject"] = JsonText(subject);
}

async::Task<void> AddSubjects(gateway::Queues queues, boost::json::array* mails) {
  for (boost::json::value& mail : *mails) {
    const auto id = queue::QueueId::Parse(mail.at("id").as_string());
    CHECK(id.has_value());
    co_await AddSubject(queues, *id, &mail.as_object());
  }
}

}  // namespace admin
