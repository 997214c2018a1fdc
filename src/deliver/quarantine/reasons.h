// What the filter has against a mail, for people who never heard of SPF. Pure.
#pragma once

#include <string>

#include "mail/envelope/verdict.h"

namespace deliver::held {

// "A program is attached. It does not come from a server of its sender." The first three reasons against the mail: a
// verdict that was read has the weightiest first. No word of it is a stranger's.
std::string WhyHeld(const mail::Verdict& verdict);

}  // namespace deliver::held
