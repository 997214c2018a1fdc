#include "filter/known/written_names.h"

#include <algorithm>

#include <fmt/format.h>

#include "mail/address/address_domain.h"

namespace filter::known {
namespace {

// More than two names can reach, and less than three that have faded for a week.
constexpr float kSeveralNames = 2.1F;

// Ticket systems put the number of the ticket behind a '+'.
std::string WithoutDetail(std::string_view address) {
  const std::string_view mailbox = address.substr(0, std::min(address.find('+'), address.rfind('@')));
  return fmt::format("{}@{}", mailbox, mail::DomainOf(address));
}

std::string NameOfAllWrittenNames(std::string_view address) {
  return fmt::format("names {}", WithoutDetail(address));
}

}  // namespace

bool WritesUnderSeveralNames(const Reputation& reputation, std::string_view address, Minute now) {
  return reputation.Of({.domain = NameOfAllWrittenNames(address)}, now).good >= kSeveralNames;
}

WrittenName WrittenNameOf(const Reputation& reputation, std::string_view address, std::string_view name_key,
                          Minute now) {
  WrittenName written{
      .names = {fmt::format("name {} {}", WithoutDetail(address), name_key), NameOfAllWrittenNames(address)}};
  written.weight = std::max(0.0F, 1 - reputation.Of({.domain = written.names.front()}, now).good);
  return written;
}

}  // namespace filter::known
