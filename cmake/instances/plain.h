// Never called. The templates that it uses are made once, with the precompiled headers, and not anew for each piece.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/result.h"

namespace instances {

template <class T>
base::Result<T> OfValue(T value) {
  std::optional<T> some = value;
  some = value;
  some = std::move(value);
  std::vector<T> many = {*some, some.value_or(value)};
  many.push_back(value);
  many.push_back(std::move(value));
  many.insert(many.end(), many.begin(), many.end());
  many.erase(many.begin());
  many.resize(1);
  std::vector<T> copy = many;
  copy = many;
  copy = std::move(many);
  std::ranges::sort(copy);
  if (std::ranges::find(copy, value) == copy.end()) return base::Error(base::Errc::kNotFound, fmt::format("{}", value));
  const T& constant = value;
  base::Result<T> result = constant;
  if (!result) return base::Error(base::Errc::kNotFound, fmt::format("{}", constant));
  return *std::move(result);
}

inline base::Result<> OfPlainCode(const std::string& text) {
  base::Ignore(OfValue(text));
  base::Ignore(OfValue(std::string_view(text)));
  base::Ignore(OfValue(int{}));
  base::Ignore(OfValue(std::uint32_t{}));
  base::Ignore(OfValue(std::uint64_t{}));
  std::map<std::string, std::string> map;
  map[text] = fmt::format("{} {} {} {} {}", "", text.c_str(), 'c', 1.0, std::int64_t{});
  std::set<std::string> set;
  set.insert(text + map[text] + "" + std::to_string(text.size()));
  const std::function<void()> call = [] {};
  call();
  return {};
}

}  // namespace instances
