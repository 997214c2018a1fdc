// posthorn filter learn: tells the running node's classifier what mails in files are.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <CLI/App.hpp>
#include <boost/json/object.hpp>

#include "admin/control/control_client.h"
#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Holds what the options are parsed into. Owned by RunCommandLine.
class FilterLearnSubcommand {
 public:
  // `root` has the group `filter` already.
  FilterLearnSubcommand(CLI::App* root, Invocation* invocation);

 private:
  // What the node has answered, over all requests.
  struct Learned {
    std::int64_t learned = 0;
    std::int64_t known = 0;
    std::int64_t surprising = 0;
    std::int64_t spam = 0;  // In all.
    std::int64_t good = 0;
  };

  int Learn();
  // The exit code, which tells of the file. Errors: those of the node.
  base::Result<int> SendFile(admin::ControlClient* node, const std::string& file);
  base::Result<> Send(admin::ControlClient* node, const std::vector<std::string>& mails, bool is_last);
  void Tell() const;

  Invocation* invocation_;
  std::vector<std::string> files_;
  bool is_spam_ = false;
  bool is_good_ = false;
  Learned learned_;
};

}  // namespace app
