#include "front/front_sessions.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <optional>
#include <variant>

#include "async/deadline.h"
#include "async/side_by_side.h"

namespace front {

using async::Task;

namespace {

// A front that answers later still acts on the question, and one that never gets it checks its sessions itself.
constexpr std::chrono::seconds kFrontAnswersWithin{3};

template <class Reply>
Task<void> AskOneFront(std::shared_ptr<Talk> talk, Word question, std::vector<Reply>* replies) {
  auto reply = co_await async::WithDeadline(AskIn<Reply>(std::move(talk), std::move(question)), kFrontAnswersWithin);
  if (reply && *reply) replies->push_back(**std::move(reply));
}

}  // namespace

template <class Reply>
Task<std::vector<Reply>> FrontSessions::AskAll(Word question) {
  std::vector<Reply> replies;
  std::vector<Task<void>> asking;
  for (std::shared_ptr<Talk>& talk : talks_()) asking.push_back(AskOneFront(std::move(talk), question, &replies));
  co_await async::SideBySide(std::move(asking));
  co_return replies;
}

Task<FrontSessions::Listed> FrontSessions::List(auth::SessionQuery query) {
  std::vector<word::Sessions> pages = co_await AskAll<word::Sessions>(word::AskSessions{std::move(query)});
  Listed listed{.sessions = {}, .silent_nodes = CountSilent(pages.size())};
  for (word::Sessions& page : pages) std::ranges::move(page.sessions, std::back_inserter(listed.sessions));
  co_return listed;
}

Task<FrontSessions::Ended> FrontSessions::End(std::string account, auth::EndReason reason) {
  const auto replies = co_await AskAll<word::SessionsEnded>(word::EndSessions{std::move(account), reason});
  Ended ended{.sessions = 0, .silent_nodes = CountSilent(replies.size())};
  for (const word::SessionsEnded& reply : replies) ended.sessions += reply.count;
  co_return ended;
}

void FrontSessions::Keep(auth::SessionCredentials old, std::string new_password_hash) {
  const Word keep = word::KeepSessions{std::move(old), std::move(new_password_hash)};
  for (const std::shared_ptr<Talk>& talk : talks_()) talk->Say(keep);
}

std::uint32_t FrontSessions::CountSilent(std::size_t replies) const {
  return static_cast<std::uint32_t>(std::max(other_nodes_(), replies) - replies);
}

bool TakeSessionWord(auth::SessionRegistry* sessions, const Talk::Heard& heard, Talk* talk) {
  if (const auto* const list = std::get_if<word::AskSessions>(&heard.word)) {
    talk->Say(word::Sessions{sessions->List(list->query)}, heard.question);
  } else if (const auto* const end = std::get_if<word::EndSessions>(&heard.word)) {
    talk->Say(word::SessionsEnded{sessions->End(end->account, end->reason)}, heard.question);
  } else if (const auto* const keep = std::get_if<word::KeepSessions>(&heard.word)) {
    sessions->Keep(keep->old, keep->new_password_hash);
  } else {
    return false;
  }
  return true;
}

}  // namespace front
