// ScrubCommands: scrub.start, scrub.stop, scrub.status: the volume's scrub, asked for and watched.
#pragma once

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "base/result.h"
#include "mffs/volume.h"
#include "store/mail_store.h"

namespace admin {

// Thread: the node's shard. Answers from memory, whatever the disk does, unless it is asked whose the harmed mail is.
class ScrubCommands {
 public:
  // Borrowed, outlive this.
  ScrubCommands(mffs::Volume* volume, store::MailStore* store) : volume_(volume), store_(store) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer Start(Arguments arguments);
  Answer Stop(Arguments arguments);
  Answer Status(Arguments arguments);

  mffs::Volume* volume_;
  store::MailStore* store_;
};

boost::json::object ToJson(const mffs::ScrubStatus& status);

}  // namespace admin
