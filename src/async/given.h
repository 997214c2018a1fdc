// Given: a value that is known already, for a caller who awaits it.
#pragma once

#include "async/asio.h"

namespace async {

template <class T>
Task<T> Given(T value) {
  co_return value;
}

}  // namespace async
