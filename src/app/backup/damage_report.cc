#include "app/backup/damage_report.h"

#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "app/cli/text.h"

namespace app {
namespace {

using backup::DamagedMessage;

boost::json::object DamagedMessageToJson(const DamagedMessage& message) {
  boost::json::object out;
  if (message.place == DamagedMessage::Place::kQueue) {
    out = {{"place", "queue"}, {"queue_id", message.queue_id}, {"recipients", admin::JsonTexts(message.recipients)}};
  } else if (message.place == DamagedMessage::Place::kBlob) {
    out = {{"place", "blob"}, {"account", admin::JsonText(message.account)}};
  } else {
    out = {{"place", message.place == DamagedMessage::Place::kDeleted ? "deleted" : "mailbox"},
           {"account", admin::JsonText(message.account)},
           {"mailbox", admin::JsonText(message.mailbox)},
           {"uid", message.uid}};
  }
  out["date"] = admin::JsonTime(message.date);
  out["bytes"] = message.size_bytes;
  const auto add_if_known = [&out](std::string_view name, const std::string& text) {
    if (!text.empty()) out[name] = admin::JsonText(text);
  };
  add_if_known("id", message.id);
  add_if_known("sender", message.sender);
  add_if_known("subject", message.subject);
  add_if_known("message_id", message.message_id);
  return out;
}

}  // namespace

std::vector<std::string> DescribeDamage(const backup::RunDamage& damage) {
  std::vector<std::string> lines;
  lines.reserve(damage.messages.size() + damage.others.size() + 1);
  for (const DamagedMessage& message : damage.messages) lines.push_back("damaged: " + Printable(message.ToString()));
  if (damage.message_count > damage.messages.size())
    lines.push_back(fmt::format("{} more messages are damaged", damage.message_count - damage.messages.size()));
  for (const std::string& sentence : damage.others) lines.push_back(Printable(sentence));
  return lines;
}

boost::json::object DamageToJson(const backup::RunDamage& damage) {
  boost::json::array messages;
  for (const DamagedMessage& message : damage.messages) messages.push_back(DamagedMessageToJson(message));
  return {
      {"count", damage.message_count}, {"messages", std::move(messages)}, {"others", admin::JsonTexts(damage.others)}};
}

}  // namespace app
