// Whereabouts: one list of an account's mails with what has become of each, made from all places that know of them.
// docs/design/console.md, "Where is my mail?". Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json.hpp>

#include "admin/trace/trace_view.h"
#include "console/activity.h"
#include "console/folder_search.h"
#include "mail/text/text.h"

namespace admin {

// Whether mail in a folder with this role can be in that group.
bool IsFolderOfGroup(std::string_view group, filter::FolderRole role);

// Add the sources in the order of these functions: a later one leaves out what an earlier one has.
class Whereabouts {
 public:
  // Only mails are listed that have `text` in their sender, their subject or, if they were sent, a recipient.
  explicit Whereabouts(std::string_view text) : sought_(text) {}

  void AddStored(const std::vector<console::StoredMail>& mails);
  // The rows of undelete.list.
  void AddDeleted(const boost::json::array& items);
  // The rows of quarantine.list.
  void AddQuarantined(const boost::json::array& mails);
  void AddRefused(const std::vector<console::RefusedMail>& mails);
  // As the account itself sees them.
  void AddTraced(const std::vector<api::VisibleMail>& mails);

  // After all sources: keeps the mails of one of op::kWhereaboutsGroups.
  void KeepGroup(std::string_view group);

  std::size_t size() const { return rows_.size(); }
  // The newest first.
  boost::json::array Take(std::size_t limit) &&;

 private:
  struct Row {
    boost::json::object json;  // As in the answer.
    std::string mail_id{};
    std::uint64_t size_bytes = 0;
    std::int64_t micros = 0;  // Since 1970, if that is known. It orders the mails of one second.
    bool is_traced = false;   // FindAlike() has taken it for a mail of the history.
    std::string order{};
  };

  void Add(Row row);
  void AddIncoming(const boost::json::object& mail, const boost::json::object& recipient);
  void AddOutgoing(const boost::json::object& mail);
  // One with the subject of this mail and nearly its time, which it has not given before. Null: there is none.
  Row* FindAlike(const boost::json::object& mail, const std::function<bool(const Row&)>& is_candidate);

  mail::TextSearch sought_;
  std::vector<Row> rows_;
  std::set<std::string> traced_;  // The ids of the mails that AddTraced() has had.
};

}  // namespace admin
