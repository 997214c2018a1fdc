#include "admin/trace/visible_traces.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/profile.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/trace/trace_query.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

constexpr std::size_t kFormerAddressesSoughtMax = 10;
constexpr std::size_t kTracePageMailsMax = 1000;  // Of trace.find.

// The question itself, and the same for each former address of the first account that it names.
Task<Result<std::vector<json::object>>> WithFormerAddresses(MailViewer* viewer, json::object question) {
  gateway::Client* const mail = viewer->site()->mail;
  std::vector<json::object> questions{question};
  for (const std::string_view name : {"address", "to", "from"}) {
    const Result<std::string> address = CanonicalAddress(StringIn(question, name));
    if (!address) continue;
    ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer->SeesAccount(*address));
    if (!is_seen) continue;
    const Result<store::Account> account = co_await mail->FindAccount(*address);
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(mail, *account));
    const std::vector<std::string>& formers = profile.former_addresses;
    for (std::size_t i = formers.size() - std::min(formers.size(), kFormerAddressesSoughtMax); i < formers.size(); ++i)
      questions.emplace_back(question)[name] = JsonText(formers[i]);
    break;
  }
  co_return questions;
}

// The addresses that a row of trace.find shows.
history::Arrival ShownArrivalOf(const json::object& mail) {
  history::Arrival arrival;
  // A sender that is hidden must not pass for the null sender. No query can name a line end.
  arrival.sender = mail.contains("sender") ? StringIn(mail, "sender") : "\n";
  arrival.headline.from = StringIn(mail, "header_from");
  arrival.auth_account = SendingAccountOf(mail);
  for (const json::value& row : ListIn(mail, "recipients"))
    arrival.recipients.push_back({StringIn(row.as_object(), "address"), StringIn(row.as_object(), "original")});
  for (const json::value& alias : ListIn(mail, "aliases")) arrival.aliases.emplace_back(alias.as_string());
  return arrival;
}

class TraceSearch {
 public:
  TraceSearch(const CommandTable* table, MailViewer* viewer, std::size_t limit)
      : table_(table), viewer_(viewer), limit_(limit) {}

  // Goes back in time until it has one visible mail more than the limit.
  Task<Result<>> Ask(json::object question) {
    std::vector<history::Query> queries;
    for (json::object& one : UnderAllDomainNames(viewer_->site()->mail->site_table(), question)) {
      ASSIGN_OR_CO_RETURN(const op::TraceFind request, op::Parse<op::TraceFind>(Arguments(std::move(one))));
      ASSIGN_OR_CO_RETURN(queries.emplace_back(), QueryOf(request));
    }
    const std::size_t wanted = limit_ + 1;
    question["limit"] = std::min(wanted, kTracePageMailsMax);
    for (const std::size_t before = found_.size(); found_.size() - before < wanted;) {
      ASSIGN_OR_CO_RETURN(json::object traced, co_await table_->Run("trace.find", question, {}));
      if (traced.contains("silent_nodes")) result_.silent_nodes = ListIn(traced, "silent_nodes");
      json::array& mails = traced.at("mails").as_array();
      const bool is_last = !traced.at("more").as_bool() || mails.empty();
      if (!is_last) AskForOlderMails(mails.back().as_object(), &question);
      question["limit"] = kTracePageMailsMax;
      ASSIGN_OR_CO_RETURN(std::vector<VisibleMail> visible, co_await CutMailsDown(std::move(mails), viewer_));
      // The history has matched the whole envelope, with the recipients who had a Bcc and the members of lists.
      for (VisibleMail& one : visible) {
        const history::Arrival shown = ShownArrivalOf(one.mail);
        const auto matches = [&shown](const history::Query& query) { return history::MatchesAddresses(query, shown); };
        if (std::ranges::any_of(queries, matches)) Add(std::move(one));
      }
      if (is_last) break;
    }
    co_return Result<>();
  }

  VisibleTraces Take() && {
    result_.has_more = found_.size() > limit_;
    for (auto& [key, mail] : found_) {
      if (result_.mails.size() < limit_) result_.mails.push_back(std::move(mail));
    }
    return std::move(result_);
  }

 private:
  void Add(VisibleMail one) {
    const json::object& mail = one.mail;
    std::pair key(CountIn(mail, "time_us"), StringIn(mail, "queue_id") + " " + StringIn(mail, "mail_id"));
    found_.emplace(std::move(key), std::move(one));
  }

  const CommandTable* table_;
  MailViewer* viewer_;
  const std::size_t limit_;
  std::map<std::pair<std::uint64_t, std::string>, VisibleMail, std::greater<>> found_;  // By time and ids.
  VisibleTraces result_;
};

}  // namespace

json::object VisibleTraces::ToJson() && {
  json::object answer{{"more", has_more}};
  json::array& rows = answer["mails"].emplace_array();
  for (VisibleMail& one : mails) rows.push_back(std::move(one.mail));
  if (!silent_nodes.empty()) answer["silent_nodes"] = std::move(silent_nodes);
  return answer;
}

Task<Result<VisibleTraces>> FindVisibleTraces(const CommandTable* table, MailViewer* viewer, json::object question) {
  ASSIGN_OR_CO_RETURN(const op::TraceFind request, op::Parse<op::TraceFind>(Arguments(question)));
  ASSIGN_OR_CO_RETURN(std::vector<json::object> questions, co_await WithFormerAddresses(viewer, std::move(question)));
  TraceSearch search(table, viewer, request.limit);
  for (json::object& one : questions) CO_RETURN_IF_ERROR(co_await search.Ask(std::move(one)));
  co_return std::move(search).Take();
}

}  // namespace admin::api
