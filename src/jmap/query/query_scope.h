// What the parts of one query work with.
#pragma once

#include "async/worker_pool.h"
#include "imap/sort/key_cache.h"
#include "jmap/api/context.h"
#include "mailboxes/emails/account_view.h"

namespace jmap {

// Both are borrowed, and are shared with IMAP's SORT.
struct QueryServices {
  imap::KeyCache* keys = nullptr;
  async::WorkerPool* workers = nullptr;
};

// All are borrowed. The request's task waits while a worker runs, so the worker may read the view.
struct QueryScope {
  QueryServices services;
  Context* context = nullptr;
  const mailboxes::AccountView* view = nullptr;

  async::Turn* turn() const { return &context->turn(); }
};

}  // namespace jmap
