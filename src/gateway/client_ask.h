// Client::Ask, for the source files of this module that make calls.
#pragma once

#include <utility>

#include "async/hop.h"
#include "gateway/calls.h"
#include "gateway/client.h"
#include "gateway/router.h"

namespace gateway {

template <class Call, class... Args>
async::Task<typename Call::Answer> Client::Ask(Args... args) {
  return async::RunOn(engine_.executor, [this, arguments = typename Call::Arguments(std::move(args)...)]() mutable {
    return engine_.router != nullptr ? engine_.router->AskBehind<Call>(fence_, std::move(arguments))
                                     : Call::MakeInStore(engine_.store, &arguments);
  });
}

}  // namespace gateway
