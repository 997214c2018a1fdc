// An account's filing rules, for the mail service. Thread: any.
#pragma once

#include "mailboxes/services.h"

namespace admin {

class Forwarding;

// The editor borrows `forwarding`, and is null if that is. Its errors are those of the command rules.set.
mailboxes::RuleEditor MakeRuleEditor(Forwarding* forwarding);

}  // namespace admin
