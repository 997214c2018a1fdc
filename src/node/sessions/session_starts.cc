#include "node/sessions/session_starts.h"

#include <utility>

#include "imap/server/session.h"
#include "managesieve/server/session.h"
#include "pop3/server/session.h"
#include "smtp/server/session.h"

namespace node {
namespace {

template <class Session, class Settings, class Services>
async::Task<void> RunSession(std::unique_ptr<net::Connection> connection, const Settings* settings,
                             const Services* services) {
  Session session(std::move(connection), settings, services);
  co_await session.Run();
}

template <class Session, class Settings, class Services>
SessionStart StartOf(const SessionThreads* threads, Settings SessionWorld::* settings,
                     Services SessionWorld::* services) {
  return [threads, settings, services](std::unique_ptr<net::Connection> connection) {
    const SessionWorld& world = threads->Here();
    return RunSession<Session>(std::move(connection), &(world.*settings), &(world.*services));
  };
}

}  // namespace

SessionStart StartOfSmtp(const SessionThreads* threads, MaskedClients* masked_clients) {
  SessionStart start = StartOf<smtp::Session>(threads, &SessionWorld::smtp_settings, &SessionWorld::smtp_services);
  return [masked_clients, start = std::move(start)](std::unique_ptr<net::Connection> connection) {
    masked_clients->Observe(connection->peer().ip);
    return start(std::move(connection));
  };
}

SessionStart StartOfSubmission(const SessionThreads* threads) {
  return StartOf<smtp::Session>(threads, &SessionWorld::submission_settings, &SessionWorld::smtp_services);
}

SessionStart StartOfLmtp(const SessionThreads* threads) {
  return StartOf<smtp::Session>(threads, &SessionWorld::lmtp_settings, &SessionWorld::smtp_services);
}

SessionStart StartOfPop3(const SessionThreads* threads) {
  return StartOf<pop3::Session>(threads, &SessionWorld::pop3_settings, &SessionWorld::pop3_services);
}

SessionStart StartOfImap(const SessionThreads* threads) {
  return StartOf<imap::Session>(threads, &SessionWorld::imap_settings, &SessionWorld::imap_services);
}

SessionStart StartOfManageSieve(const SessionThreads* threads) {
  return StartOf<managesieve::Session>(threads, &SessionWorld::managesieve_settings,
                                       &SessionWorld::managesieve_services);
}

std::function<bool(const net::PeerAddress&)> WhoGoesFirst(const SessionThreads* threads, smtp::Admission* admission) {
  return [threads, admission](const net::PeerAddress& client) {
    return threads->Here().smtp_services.addresses->IsTrusted(client.ip) || admission->GoesFirst(client.ip);
  };
}

}  // namespace node
