// Keeps what a request holds until its response has been sent.
#pragma once

#include <memory>
#include <string_view>

#include "budget/request_budget.h"
#include "net/http/message.h"

namespace budget {

// A body that is copied only piece by piece, so that many responses can share one text, which outlives them.
std::unique_ptr<net::http::BodyStream> BodyInPieces(std::string_view text);

// Both outlive the response's stream, which fails when Lease::CheckInTime() does. A connection that is taken over keeps
// only `permit`, which may be null. A short response keeps neither.
void HoldUntilSent(std::unique_ptr<Lease> memory, std::shared_ptr<void> permit, net::http::Response* response);

}  // namespace budget
