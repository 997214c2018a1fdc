// The footer and the managed signature that the policies give an author. docs/design/policies.md
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "accounts/policy.h"
#include "async/asio.h"
#include "base/result.h"
#include "mail/footer/footer_template.h"

namespace accounts {

// The settings with the two forms of one template.
struct TemplateSettings {
  Setting text;
  Setting html;
};
inline constexpr TemplateSettings kFooterSettings{Setting::kFooterText, Setting::kFooterHtml};
inline constexpr TemplateSettings kSignatureSettings{Setting::kSignatureText, Setting::kSignatureHtml};
inline constexpr std::array kTemplateSettings{Setting::kFooterText, Setting::kFooterHtml, Setting::kSignatureText,
                                              Setting::kSignatureHtml};

struct Author {
  std::string email{};    // What recipients see.
  std::string address{};  // Its canonical form, whose domain chooses the policy. Empty: the mail is not ours.
  std::string user{};     // The account that sends, if any. It stands in if `address` is no account's.

  // A sender outside the site's domains counts as `user`, so that nobody escapes a footer by choosing one.
  static Author Of(const routing::AddressBook& book, std::string_view sender, std::string_view user);
};

// Errors: kInvalid (it has an unknown placeholder).
base::Result<> CheckTemplate(std::string_view source);

// Thread of both: any. Errors: those of the client.

// The result is empty if the author has none. Paths of all mail ask MayHaveMailPolicies() first.
async::Task<base::Result<mail::Footer>> FindFooter(gateway::Client* mail, TemplateSettings settings, Author author);
// Fills any template with the author's fields.
async::Task<base::Result<mail::Footer>> FillTemplate(gateway::Client* mail, mail::Footer source, Author author);

}  // namespace accounts
