// What listeners call for each connection. Apart from the rest of the node's wiring, since it is optimised.
#pragma once

#include <functional>
#include <memory>

#include "async/asio.h"
#include "net/connection.h"
#include "node/sessions/masked_clients.h"
#include "node/sessions/session_threads.h"
#include "smtp/intake/admission.h"

namespace node {

// Runs a session with the world of the thread that calls it. All borrow their arguments.
using SessionStart = std::function<async::Task<void>(std::unique_ptr<net::Connection>)>;
SessionStart StartOfSmtp(const SessionThreads* threads, MaskedClients* masked_clients);
SessionStart StartOfSubmission(const SessionThreads* threads);
SessionStart StartOfLmtp(const SessionThreads* threads);
SessionStart StartOfPop3(const SessionThreads* threads);
SessionStart StartOfImap(const SessionThreads* threads);
SessionStart StartOfManageSieve(const SessionThreads* threads);

// Whether a client of SMTP begins before others that wait: net::ListenerOptions::goes_first.
std::function<bool(const net::PeerAddress&)> WhoGoesFirst(const SessionThreads* threads, smtp::Admission* admission);

}  // namespace node
