// An exponentially weighted moving average.
#pragma once

namespace base {

// Returns the average after one more sample; about the last `samples` count. An average of zero has had no sample yet,
// so the first one replaces it. T is a number or a duration.
template <class T>
constexpr T MovingAverage(T average, T sample, int samples) {
  return average == T{} ? sample : (average * (samples - 1) + sample) / samples;
}

}  // namespace base
