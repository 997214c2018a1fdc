// SessionWorld: what sessions are told, and whom they work with.
#pragma once

#include "imap/server/settings.h"
#include "managesieve/server/settings.h"
#include "pop3/server/settings.h"
#include "smtp/server/settings.h"

namespace node {

// The node's own is changed by reloads. Each session thread has a copy (SessionThreads), which its sessions read
// without a lock; what the pointers lead to is for all threads.
struct SessionWorld {
  smtp::Settings smtp_settings;
  smtp::Settings submission_settings;
  smtp::Settings lmtp_settings;
  smtp::Services smtp_services;
  pop3::Settings pop3_settings;
  pop3::Services pop3_services;
  imap::Settings imap_settings;
  imap::Services imap_services;
  managesieve::Settings managesieve_settings;
  managesieve::Services managesieve_services;
};

}  // namespace node
