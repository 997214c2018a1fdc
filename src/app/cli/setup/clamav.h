// The virus scanner that `posthorn setup` offers.
#pragma once

#include <string>

#include "app/cli/setup/questions.h"
#include "base/result.h"

namespace app {

// Returns the value for filter.clamd, which is empty for no scanner. `given` is the option. An address is accepted only
// if ClamAV answers there, because mail waits while its scanner is down. Errors: a sentence that says what to do.
base::Result<std::string> AskForClamav(const Questions& questions, const std::string& given);

}  // namespace app
