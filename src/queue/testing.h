// For tests of whatever stands on the queue.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "mail/address/address_domain.h"
#include "queue/mail_queue.h"

namespace queue {

inline std::string RouteByDomain(const std::string& address) {
  return std::string(mail::DomainOf(address));
}

// For store::TestNodeOptions::make_queue: the node's queue, which `*made` points to from then on.
inline auto MakeQueueInto(MailQueue** made, Router router = RouteByDomain, const MailQueueOptions& options = {}) {
  return [made, router = std::move(router), options](async::Executor executor, replog::Log* log,
                                                     const base::Clock* clock) {
    auto queue = std::make_unique<MailQueue>(executor, log, clock, router, options);
    *made = queue.get();
    return queue;
  };
}

// Puts a mail into the queue from a text. `queue` outlives the task.
inline async::Task<base::Result<QueueId>> EnqueueText(MailQueue* queue, mail::Envelope envelope, std::string text) {
  replog::BodyWriter writer = queue->NewBody(envelope.cls);
  CO_RETURN_IF_ERROR(co_await writer.Write(text));
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
  co_return co_await queue->Enqueue(std::move(envelope), std::move(body));
}

}  // namespace queue
