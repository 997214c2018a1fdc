// The page that tells a person the settings for a mail client, and offers the profile for Apple Mail.
#pragma once

#include <string>
#include <string_view>

#include "discovery/site.h"

namespace discovery {

// Where the page's form is sent, with the parameter "emailaddress".
inline constexpr std::string_view kAppleProfilePath = "/mail.mobileconfig";

// What depends on the visitor's request.
struct PageVisit {
  std::string domain{};   // One of the site's, or empty. The page lists no domains: they may be different customers'.
  std::string address{};  // What the visitor has typed into the form,
  std::string problem{};  // and why it was not accepted.
};

// HTML without scripts, which loads nothing else.
std::string SettingsPage(const Site& site, const PageVisit& visit);

}  // namespace discovery
