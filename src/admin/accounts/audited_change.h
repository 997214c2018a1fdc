// AuditedChange: what an entry of the audit log says about the members of a list or the targets of an alias. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "accounts/audit_log.h"

namespace admin {

// Its addresses are as the caller typed them.
struct AuditedChange {
  std::string subject{};  // The account, list or alias that the request was about.
  std::vector<std::string> added{};
  std::vector<std::string> removed{};
  std::vector<std::string> resubscribed{};
  std::string moderation{};
  bool is_cut_off = false;  // The request was too long for the log, so its members are not known.

  static AuditedChange Of(const accounts::AuditEntry& entry);

  // Returns "added a@x.test; moderation: nobody", or an empty text if the entry has no such change.
  std::string Describe() const;
};

// Returns whether a search of the audit log finds this row of audit.list. `text` is a SearchText().
bool HasAuditedText(const boost::json::object& row, std::string_view text);

}  // namespace admin
