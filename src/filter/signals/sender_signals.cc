// Signals in the address fields, and in what the header tells of the program that wrote it.
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "filter/signals/inspected_mail.h"
#include "filter/signals/sender_name.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"

namespace filter::signals {
namespace {

using List = DomainLists::List;

void CheckFromSyntax(InspectedMail* mail);
void CheckFromDomain(InspectedMail* mail);
void CheckDisplayName(InspectedMail* mail);
void CheckReplyTo(InspectedMail* mail);
void CheckRecipients(InspectedMail* mail);
void CheckMailer(InspectedMail* mail);

}  // namespace

void AddSenderSignals(InspectedMail* mail) {
  CheckDisplayName(mail);
  // Mail servers write their bounces with all kinds of senders.
  if (mail->is_report) return;
  CheckFromSyntax(mail);
  CheckFromDomain(mail);
  CheckReplyTo(mail);
  CheckRecipients(mail);
  CheckMailer(mail);
}

namespace {

// As scripts put it together: `Name<a@b>`, `" Name" <a@b>`, `Some_Name <a@b>`.
bool IsSloppy(std::string_view from, std::string_view name) {
  const std::size_t bracket = from.rfind('<');
  if (bracket == std::string_view::npos || bracket == 0) return false;
  const std::size_t underscore = name.find('_');
  const bool joins_words = underscore != std::string_view::npos && underscore + 1 < name.size() &&
                           name[underscore + 1] >= 'A' && name[underscore + 1] <= 'Z';
  return !mail::IsSpace(from[bracket - 1]) || from.starts_with("\" ") || from.ends_with(" >") || joins_words;
}

// Clients show the first name of such a field, while servers check the last address.
void CheckFromSyntax(InspectedMail* mail) {
  int commas = 0;
  int brackets = 0;
  char closing = '\0';
  bool is_escaped = false;
  for (const char c : mail->Field("From")) {
    if (std::exchange(is_escaped, !is_escaped && c == '\\')) continue;
    if (closing != '\0') {
      closing = c == closing ? '\0' : closing;
    } else if (c == '"' || c == '(') {
      closing = c == '"' ? '"' : ')';
    } else {
      commas += c == ',' ? 1 : 0;
      brackets += c == '<' ? 1 : 0;
    }
  }
  // RFC 5322 §3.6.2 allows several authors with a Sender field.
  if (commas > 0 && !mail->Field("Sender").empty() && commas + 1 == brackets) return;
  if (commas > 0 || brackets > 1) {
    mail->Add("from_malformed", "the From field is not one name and one address");
  } else if (IsSloppy(mail->Field("From"), mail->from.name)) {
    mail->Add("from_sloppy", "no mail client writes a From field so");
  }
}

// RFC 2606, RFC 6761 and what private networks use.
bool HasPrivateTopLevelDomain(std::string_view host) {
  return host == "localhost" || host.ends_with(".test") || host.ends_with(".example") || host.ends_with(".invalid") ||
         IsNameInPrivateNetwork(host);
}

// Letters that nobody could pronounce or remember. Abbreviations are shorter, and languages that are rich in consonants
// have "y" between them, or few of the rare pairs.
bool LooksRandom(std::string_view label) {
  constexpr std::size_t kLettersMin = 9;
  if (label.size() < kLettersMin || !std::ranges::all_of(label, mail::IsAsciiAlpha)) return false;
  const auto is_in = [](std::string_view set, char c) { return set.contains(c); };
  int rare_pairs = 0;
  int consonants = 0;
  int consonants_max = 0;
  for (std::size_t at = 0; at < label.size(); ++at) {
    const char next = at + 1 < label.size() ? label[at + 1] : 'a';
    const bool is_rare = (label[at] == 'q' && !is_in("uia", next)) ||
                         (is_in("jxvz", label[at]) && is_in("bfgjkmqvx", next)) ||
                         (is_in("bcfgkmpw", label[at]) && is_in("jqvxz", next) && label.substr(at, 2) != "cz");
    rare_pairs += is_rare ? 1 : 0;
    consonants = is_in("aeiouy", label[at]) ? 0 : consonants + 1;
    consonants_max = std::max(consonants_max, consonants);
  }
  return rare_pairs >= 3 || (rare_pairs >= 1 && rare_pairs + consonants_max >= 6) || consonants_max >= 8;
}

void CheckFromDomain(InspectedMail* mail) {
  const std::string& host = mail->from.host;
  if (mail->Field("From").empty() || HasPrivateTopLevelDomain(host)) return;
  if (!host.contains('.') || !mail::HasPublicTopLevelDomain(host)) {
    mail->Add("from_no_domain",
              host.empty() ? "the From field has no address" : host + " is no domain of the Internet");
  } else if (mail->lists.Has(List::kHosting, host) || SpellsAnAddress(host)) {
    mail->Add("from_hosting", "anybody can get a name like " + host);
  } else if (mail->lists.Has(List::kCheapTld, host)) {
    mail->Add("from_cheap_tld", mail->from.domain);
  }
  const std::string& address = mail->from.address;
  if (LooksRandom(FirstLabelOf(mail->from.domain))) {
    mail->Add("from_random_domain", mail->from.domain);
  } else if (LooksRandom(std::string_view(address).substr(0, address.find('@')))) {
    mail->Add("from_random_mailbox", address);
  }
}

void CheckDisplayName(InspectedMail* mail) {
  const FieldAddress& from = mail->from;
  // These write in the name of their users: "ann@example.org via Dropbox". Anybody can type "via", but not send from
  // such a domain without failing DMARC.
  const bool may_name_users = mail->lists.Has(List::kNotifier, from.host);
  // Without a name, mail clients show the address.
  const std::string name = from.name.empty() ? from.address.substr(0, from.address.find('@')) : FoldName(from.name);
  const std::string& ours = mail->to.domain;
  const std::string named = AddressAround(name, name.find('@')).host;
  if (!may_name_users && ours.contains('.') && ours != from.domain && name.contains(ours)) {
    mail->Add("name_of_recipient", fmt::format("{} calls itself {}", from.domain, ours));
  } else if (const std::string brand = mail->lists.BorrowedBrand(name, from.host); !brand.empty()) {
    // A dealer gives its own name first. A fraud can do so too, but then no longer passes for the brand.
    const bool names_itself = NameMatchesLabel(name.substr(0, name.find(brand)), FirstLabelOf(from.domain));
    mail->Add("name_of_brand", fmt::format("{} calls itself {}", from.domain, brand), names_itself ? 0.5 : 1);
  } else if (!may_name_users && !named.empty() && OwnerOf(named) != from.domain) {
    mail->Add("name_of_other_address", fmt::format("{} calls itself {}", from.domain, named));
  }
}

// The account that sends the fraud is soon closed, so answers have to go elsewhere. Contact forms, job boards and
// mailing lists do the same, but not from a free mailbox.
void CheckReplyTo(InspectedMail* mail) {
  const FieldAddress& reply_to = mail->reply_to;
  if (reply_to.address.empty() || reply_to.address == mail->from.address) return;
  const bool is_freemail = mail->lists.Has(List::kFreemail, reply_to.host);
  if (is_freemail) mail->Add("reply_to_freemail", "replies go to " + reply_to.address);
  // A mailing list asks for the replies to what was sent to it. The sender writes To, but no list has a free mailbox.
  const auto names_it = [&](std::string_view field) {
    return mail::LowerAscii(mail->Field(field)).contains(reply_to.address);
  };
  if (mail->lists.Has(List::kFreemail, mail->from.host) && (is_freemail || !(names_it("To") || names_it("Cc")))) {
    mail->Add("reply_to_elsewhere", "replies to a free mailbox go to " + reply_to.address);
  }
}

void CheckRecipients(InspectedMail* mail) {
  if (!mail->Field("Cc").empty()) return;
  const std::string_view to = mail->Field("To");
  // A mail without a date or a text comes from a script or a small device, and has its points for that.
  if (to.empty() && (mail->Field("Date").empty() || mail::Trim(mail->content.text).empty())) return;
  // Because of DMARC, a mailing list puts its own address into From. Any other To would spare a spammer as much.
  const bool is_of_list = mail::LowerAscii(mail->Field("List-Post")).contains(mail->from.address);
  if (mail->to.address.empty() || (mail->to.address == mail->from.address && !is_of_list)) {
    mail->Add("undisclosed_recipients");
  }
}

void CheckMailer(InspectedMail* mail) {
  // None of these runs on a system that is still supported. Spam tools go on using their names.
  constexpr std::array<std::string_view, 8> kObsolete = {"Microsoft Outlook Express",
                                                         "Microsoft Outlook IMO",
                                                         "Microsoft Outlook, Build",
                                                         "Microsoft Office Outlook, Build",
                                                         "Foxmail 4",
                                                         "Foxmail 5",
                                                         "Foxmail 6",
                                                         "The Bat! (v1"};
  const std::string_view mailer = mail->Field("X-Mailer");
  if (!mail->is_old &&
      std::ranges::any_of(kObsolete, [mailer](std::string_view name) { return mailer.starts_with(name); })) {
    mail->Add("obsolete_mailer", std::string(mailer));
  }
  const std::string_view id = mail->Field("Message-ID");
  if (!id.empty() && !id.contains('@')) mail->Add("message_id_malformed", "it has no @");
  const auto is_high = [mail](std::string_view field) { return mail::EqualsIgnoreCase(mail->Field(field), "high"); };
  if (mail->Field("X-Priority").starts_with('1') || is_high("Importance") || is_high("X-MSMail-Priority")) {
    mail->Add("high_priority");
  }
}

}  // namespace
}  // namespace filter::signals
