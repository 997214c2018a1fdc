#include "admin/commands/site_sessions.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <boost/json/array.hpp>

#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;

async::Task<json::object> SiteSessions::List(auth::SessionQuery query) {
  auth::RemoteSessions::Listed listed;
  if (remote_ != nullptr) listed = co_await remote_->List(query);
  std::ranges::move(here_->List(query), std::back_inserter(listed.sessions));
  std::ranges::sort(listed.sessions, {}, &auth::SessionFacts::key);
  json::object answer;
  if (listed.sessions.size() >= query.limit) {
    listed.sessions.resize(query.limit);
    answer["next"] = JsonText(listed.sessions.back().key);
  }
  json::array rows;
  for (const auth::SessionFacts& session : listed.sessions) {
    rows.push_back(json::object{{"address", JsonText(session.account)},
                                {"protocol", JsonText(session.protocol)},
                                {"client", JsonText(session.client_ip)},
                                {"tls", session.is_tls},
                                {"since", JsonTime(session.since)},
                                {"node", JsonText(session.node)}});
    if (!session.administrator().empty()) rows.back().as_object()["administrator"] = JsonText(session.administrator());
  }
  answer["sessions"] = std::move(rows);
  answer["silent_nodes"] = listed.silent_nodes;
  co_return answer;
}

async::Task<json::object> SiteSessions::End(std::string account, auth::EndReason reason) {
  const std::uint32_t ended_here = here_->End(account, reason);
  auth::RemoteSessions::Ended ended;
  if (remote_ != nullptr) ended = co_await remote_->End(account, reason);
  json::object answer;
  answer["address"] = JsonText(account);
  answer["sessions_ended"] = ended_here + ended.sessions;
  answer["silent_nodes"] = ended.silent_nodes;
  co_return answer;
}

void SiteSessions::Keep(const auth::SessionCredentials& old, const std::string& new_password_hash) {
  here_->Keep(old, new_password_hash);
  if (remote_ != nullptr) remote_->Keep(old, new_password_hash);
}

}  // namespace admin
