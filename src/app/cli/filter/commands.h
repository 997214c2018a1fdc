// posthorn filter: what the filter says of mails that lie in files, or in the queue.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "app/cli/filter/mail_files.h"
#include "app/cli/filter/replay.h"
#include "app/cli/invocation.h"
#include "base/result.h"
#include "filter/filter.h"
#include "filter/saved_mail.h"
#include "node/config/config.h"

namespace app {

// What judges mails without a node, or if the node's filter is off.
struct LocalFilter {
  filter::Filter::World world;
  filter::Rules rules;
  std::shared_ptr<const filter::SenderFiles> sender_files;
};

// `check` asks the node, and does without one. Holds what the options are parsed into. Owned by RunCommandLine.
class FilterSubcommands {
 public:
  FilterSubcommands(CLI::App* root, Invocation* invocation);

 private:
  int Check();
  // The exit code, which tells of the files. Errors: those of the node.
  async::Task<base::Result<int>> CheckFiles(const LocalFilter* local);
  // Lets go of a node whose filter is off.
  async::Task<base::Result<>> CheckMail(const MailFileReader* file, std::string text,
                                        std::optional<admin::ControlClient>* node, const LocalFilter* local) const;
  base::Result<node::NodeConfig> Config() const;
  base::Result<boost::json::object> AskNode(admin::ControlClient* node, const filter::SavedMail& mail) const;
  void Tell(const MailFileReader& file, const filter::SavedMail& mail, const boost::json::object& verdict,
            bool is_of_node) const;

  Invocation* invocation_;
  std::vector<std::string> files_;
  std::string client_;
  std::string helo_;
  std::string sender_;
  std::string recipient_;
  bool asks_dns_ = false;
  bool is_alone_ = false;
  std::unique_ptr<FilterReplaySubcommand> replay_;
};

}  // namespace app
