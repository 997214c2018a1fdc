// The signals by name, and what is known of each before any training. docs/reference/filter.md, "Signals"
//
// Public mail shows how common a signal is in spam, but hardly how common it is in the mail of firms: most of the good
// messages have made-up addresses. So training starts from an estimate, and may not go beyond a limit.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace filter::signals {

// One harmless habit can set off several signals. Of those with one cause only the strongest gets points, by its prior.
enum class Cause : std::uint8_t {
  kItsOwn,
  kThirdParty,      // A contact form, an alias or a service that writes for its customer.
  kEmpty,           // A scan or a photo.
  kActiveContent,   // The envelope of a secure message.
  kPicture,         // A newsletter that is one picture, with a hidden line for the preview.
  kRecipientNamed,  // An invitation for one address.
  kUrgency,         // An alarm.
};

struct Signal {
  std::string_view name;
  double prior = 0;  // In points. Below 0: it speaks for a message.
  double limit = 0;  // The fitted points lie between this and 0, or the prior if that is below 0.
  Cause cause = Cause::kItsOwn;
  // It compares the From field with something, and so says nothing in a training message whose From is made up.
  bool needs_real_sender = false;
};

inline constexpr Signal kSignals[] = {
    {"from_malformed", 4, 4.5},
    {"from_sloppy", 1.5, 2},
    {"from_no_domain", 4, 4.5},
    {"from_hosting", 3, 3},
    {"from_cheap_tld", 2.5, 3},
    {"from_random_domain", 3.5, 4.5},
    {"from_random_mailbox", 2, 3},
    {"name_of_recipient", 4, 4.5},
    {"name_of_brand", 3, 4, Cause::kThirdParty},
    {"name_of_other_address", 1.5, 2, Cause::kThirdParty},
    {"reply_to_freemail", 2, 2.5, Cause::kThirdParty},
    {"contact_freemail", 2, 2, Cause::kThirdParty},
    {"reply_to_elsewhere", 2.5, 3, Cause::kThirdParty},
    {"undisclosed_recipients", 2, 2},
    {"obsolete_mailer", 4, 5},
    {"message_id_malformed", 2, 3.5},
    {"high_priority", 1, 1, Cause::kUrgency},

    // Of these six only one is reported: the first.
    {"link_to_ip_address", 3.5, 4.5},
    {"link_hides_host", 4, 4.5},
    {"link_to_hacked_site", 4, 4.5},
    {"link_to_cheap_tld", 3, 3},
    {"link_to_hosting", 3, 3},
    {"link_to_shortener", 2.5, 3},
    {"link_names_recipient", 4, 4, Cause::kRecipientNamed},
    {"links_all_the_same", 1.5, 2, Cause::kPicture},
    {"links_without_tls", 1, 1},

    {"subject_names_recipient", 2, 3, Cause::kRecipientNamed},
    {"subject_in_capitals", 1.2, 1.5, Cause::kUrgency},
    {"fake_reply", 2, 3.5},
    {"no_text", 1.5, 2.5, Cause::kEmpty},
    {"no_subject", 1.5, 2, Cause::kEmpty},
    {"disguised_letters", 3.5, 4.5},
    {"image_only", 2, 2.5, Cause::kPicture},
    {"hidden_text", 2, 2.5, Cause::kPicture},
    {"html_attached", 2, 2},
    {"script_in_image", 4, 4, Cause::kActiveContent},
    {"password_form", 3, 4, Cause::kActiveContent},
    {"script_in_page", 1.5, 2, Cause::kActiveContent},
    {"sum_of_millions", 2, 2.5},

    {.name = "links_unrelated", .prior = 1.5, .limit = 2, .cause = Cause::kThirdParty, .needs_real_sender = true},
    {.name = "name_unrelated", .prior = 2, .limit = 2.5, .cause = Cause::kThirdParty, .needs_real_sender = true},
    {.name = "sender_name_matches", .prior = -1.3, .limit = -1.5, .needs_real_sender = true},
    {.name = "sender_in_text", .prior = -1.3, .limit = -1.5, .needs_real_sender = true},
    {.name = "sender_in_links", .prior = -1.3, .limit = -1.5},
};

// Null: no signal has this name.
constexpr const Signal* SignalNamed(std::string_view name) {
  const Signal* const found = std::ranges::find(kSignals, name, &Signal::name);
  return found == std::ranges::end(kSignals) ? nullptr : found;
}

}  // namespace filter::signals
