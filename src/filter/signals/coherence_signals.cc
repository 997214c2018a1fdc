// Whether the sender's name, the text and the links agree with the From domain. A firm writes under its own name from
// its own domain. A fraud borrows the name, and has to send from and link to whatever it can get.
#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>

#include "filter/signals/inspected_mail.h"
#include "filter/signals/sender_name.h"
#include "mail/ascii.h"

namespace filter::signals {
namespace {

constexpr std::size_t kEndOfTextBytes = 1500;  // A firm names itself in the greeting or in the footer.
constexpr std::size_t kLabelInTextBytesMin = 4;
constexpr std::size_t kFewTargetsMax = 4;
constexpr double kGravePrior = 3.5;
// Of a name that fits the mailbox, or that comes without a button. People also write from shared mailboxes.
constexpr double kStrengthOfHalfAMismatch = 0.8;

bool LeadsTo(const learn::Url& link, std::string_view label) {
  return link.host.contains(label) && FirstLabelOf(OwnerOf(link.host)) == label;
}

// Firms have the same name under several top-level domains, and send from a domain such as acme-mail.com.
bool LinksLeadToSender(const InspectedMail& mail) {
  const std::string_view label = FirstLabelOf(mail.from.domain);
  const std::string core = label.contains('-') ? WithoutServiceWords(label) : std::string();
  return std::ranges::any_of(mail.links, [&](const learn::Url* link) {
    return LeadsTo(*link, label) || (!core.empty() && LeadsTo(*link, core));
  });
}

bool TextNamesSender(const InspectedMail& mail) {
  const learn::MailText& content = mail.content;
  const std::string_view text = content.has_html() ? content.html_text() : content.own_text();
  const std::size_t rest = text.size() - std::min(text.size(), kEndOfTextBytes);
  std::string ends = mail.subject + ' ';
  ends.append(text.substr(0, kEndOfTextBytes)).append(text.substr(std::max(rest, text.size() - rest)));
  std::string label(FirstLabelOf(mail.from.domain));
  std::erase(label, '-');
  if (label.size() < kLabelInTextBytesMin) return mail::LowerAscii(ends).contains(mail.from.domain);
  std::string letters = LatinWords(ends);
  std::erase(letters, ' ');
  return letters.contains(label);
}

// Anybody can name a domain of their own, so that excuses wording and harmless habits only. False: the message has a
// trait that honest senders hardly have, or the domain has already counted against it.
bool DomainCanVouch(const InspectedMail& mail) {
  const auto is_grave = [](const FoundSignal& found) { return found.strength * found.signal->prior >= kGravePrior; };
  return std::ranges::none_of(mail.found, is_grave) && !mail.Has("from_hosting") && !mail.Has("from_cheap_tld") &&
         !mail.Has("name_of_brand");
}

// A fraud has one thing to click. Receipts and newsletters have many, often all through their mail provider's domain.
bool HasManyTargets(const Links& links) {
  std::set<std::string_view> targets;
  return std::ranges::any_of(links, [&targets](const learn::Url* link) {
    targets.insert(link->url);
    return targets.size() > kFewTargetsMax;
  });
}

// Scripts, scanners and monitoring put the name of a job or a product on any address.
bool IsFromMachine(const InspectedMail& mail, std::string_view mailbox) {
  static constexpr auto kMachineMailboxes =
      std::to_array<std::string_view>({"copier", "do-not-reply", "donotreply", "monitor", "monitoring", "no-reply",
                                       "noreply", "root", "scan", "scanner"});
  return mail.Field("To").empty() || std::ranges::count(kMachineMailboxes, mailbox) > 0;
}

// Neither the name nor the text agrees with the From domain.
void AddUnrelated(bool links_match, InspectedMail* mail) {
  const FieldAddress& from = mail->from;
  const bool has_button = !mail->links.empty() && !mail->links.front()->is_in_text;
  if (has_button && !links_match) {
    mail->Add("links_unrelated", fmt::format("{} links to {}", from.domain, mail->links.front()->host));
  }
  if (mail::Trim(LatinWords(from.name)).empty()) return;
  // The sender chooses the local part, so its spelling never spares a message with a button both of these signals.
  const std::string_view mailbox = std::string_view(from.address).substr(0, from.address.find('@'));
  const bool is_unlike = NameIsUnlikeMailbox(from.name, mailbox) && !IsFromMachine(*mail, mailbox);
  if (!is_unlike && !(has_button && links_match)) return;
  mail->Add("name_unrelated", fmt::format("{} calls itself {}", from.address, from.name),
            is_unlike && has_button ? 1 : kStrengthOfHalfAMismatch);
}

}  // namespace

void AddCoherenceSignals(InspectedMail* mail) {
  const FieldAddress& from = mail->from;
  // People with a free mailbox have no domain of their own.
  if (from.domain.empty() || mail->lists.Has(DomainLists::List::kFreemail, from.host)) return;
  // Phishing names the recipient's domain everywhere, in the From field too.
  const bool is_ours = from.domain == mail->to.domain;
  const bool name_matches =
      !is_ours && !from.name.contains('@') && NameMatchesLabel(from.name, FirstLabelOf(from.domain));
  const bool text_matches = !is_ours && TextNamesSender(*mail);
  const bool links_match = LinksLeadToSender(*mail);
  // A link to the sender's own domain costs nothing and borrows no less of a name, so alone it is no agreement.
  if (!name_matches && !text_matches) {
    if (!is_ours && !mail->is_report && !HasManyTargets(mail->links)) AddUnrelated(links_match, mail);
    return;
  }
  if (!DomainCanVouch(*mail)) return;
  if (name_matches) mail->Add("sender_name_matches", from.domain);
  if (text_matches) mail->Add("sender_in_text", from.domain);
  if (links_match) mail->Add("sender_in_links", from.domain);
}

}  // namespace filter::signals
