// What a notice says to people.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/printable.h"
#include "mail/ascii.h"
#include "mail/delivery_status.h"
#include "mail/header/date.h"
#include "mail/mime/composer.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

constexpr std::size_t kQuotedBytesMax = 800;

// What to make of a status code, whose first digit counts for nothing here. The first that fits.
struct Advice {
  std::string_view code;  // Subject and detail, or the subject with its dot.
  std::string_view text;
};
constexpr std::string_view kSenderAdvice =
    "The other server does not accept the sender address: your own or, if the message was forwarded, the one that the "
    "forwarding server gave it. Show this report to your postmaster.";
constexpr std::array kAdvice{
    Advice{".1.10", "The domain of this address accepts no mail. Check the part after the @ for typing mistakes."},
    Advice{".1.2", "There is no such mail domain. Check the part after the @ for typing mistakes."},
    Advice{".1.8", kSenderAdvice},
    Advice{".1.7", kSenderAdvice},
    Advice{".1.",
           "There is no such mailbox. Check the address for typing mistakes; if it is right, the person may have "
           "another one by now."},
    Advice{".2.2", "The mailbox is full. Try again later, or reach the person in another way."},
    Advice{".2.3", "Your message is too large for this mailbox. Send less at a time, or a link."},
    Advice{".2.", "The mailbox does not accept mail now. Try again later, or reach the person in another way."},
    Advice{".3.4", "Your message is too large for the other server. Send less at a time, or a link."},
    Advice{".4.7",
           "The other server could not be reached, or did not accept the message, for too long. Check the part of the "
           "address after the @; if it is right, try again later, or reach the person in another way."},
    Advice{".4.6", "The message was caught in a loop between servers. Please tell your postmaster."},
    Advice{".6.7", "The other server does not take addresses with letters like these. Ask the person for another one."},
    Advice{".6.",
           "The other server does not take messages of this form. Send it as plain text, or without attachments."},
    Advice{".7.",
           "The other server rejected your message, perhaps as spam. Reach the person in another way, or show this "
           "report to your postmaster."},
};
constexpr std::string_view kOtherAdvice =
    "Reach the person in another way, or show this report to your postmaster, who can tell more from it.";

std::string_view AdviceFor(std::string_view code) {
  const std::string_view rest = code.substr(1);
  for (const Advice& advice : kAdvice) {
    if (advice.code.ends_with('.') ? rest.starts_with(advice.code) : rest == advice.code) return advice.text;
  }
  return kOtherAdvice;
}

// Words of anybody, in valid UTF-8 and without line breaks.
std::string Quoted(std::string_view words) {
  const std::string text = base::ReplaceUnprintable(ToUtf8(words.substr(0, kQuotedBytesMax), "utf-8"), " ");
  return std::string(Trim(text));
}

std::string LeadOf(DsnAction action, const DeliveryStatus& status) {
  const bool has_one = std::ranges::count(status.recipients, action, &DsnRecipient::action) == 1;
  const std::string_view whom = has_one ? "this address" : "these addresses";
  switch (action) {
    case DsnAction::kFailed:
      if (status.to_postmaster) return fmt::format("It could not be delivered to {}:", whom);
      return fmt::format("Your message could not be delivered to {}, and will not be tried again:", whom);
    case DsnAction::kDelayed:
      return fmt::format(
          "Your message has not been delivered yet to {}. You need not do anything: it is tried again until {}, and if "
          "that fails, you will be told.",
          whom, FormatDate(status.retry_until));
    case DsnAction::kDelivered:
      return fmt::format("You asked to be told: your message was delivered to {}.", whom);
    case DsnAction::kRelayed:
      return fmt::format(
          "You asked to be told: your message to {} was handed to another mail server. That one does not tell when it "
          "has delivered it.",
          whom);
    case DsnAction::kExpanded:
      return fmt::format(
          "You asked to be told: your message to {} was forwarded to the members of that alias. You will hear only of "
          "those it cannot be delivered to.",
          whom);
  }
  return {};
}

void AddRecipient(const DsnRecipient& recipient, std::string* out) {
  out->append("\r\n");
  *out += Paragraph("  ", "<" + Quoted(recipient.address) + ">");
  const bool is_good = recipient.action != DsnAction::kFailed && recipient.action != DsnAction::kDelayed;
  const std::string answer = Quoted(recipient.answer);
  if (!is_good && !answer.empty()) {
    const std::string who = Quoted(recipient.remote_mta);
    *out += Paragraph("    ", who.empty() ? "What happened:" : fmt::format("The mail server {} answered:", who));
    *out += Paragraph("      ", answer);
  }
  if (recipient.action == DsnAction::kFailed) *out += Paragraph("    ", AdviceFor(StatusCodeOf(recipient)));
}

}  // namespace

std::string TextForPeople(const DeliveryStatus& status, std::string_view subject) {
  std::string text;
  text += Paragraph("", fmt::format("This is the mail system of {}.", Quoted(status.hostname)));
  if (status.to_postmaster) {
    text += "\r\n";
    text +=
        Paragraph("",
                  "You receive this as its postmaster: a message without a sender address, usually a bounce itself, "
                  "could not be delivered, and there is nobody else to notify.");
  }
  for (const DsnAction action :
       {DsnAction::kFailed, DsnAction::kDelayed, DsnAction::kDelivered, DsnAction::kRelayed, DsnAction::kExpanded}) {
    bool has_lead = false;
    for (const DsnRecipient& recipient : status.recipients) {
      if (recipient.action != action) continue;
      if (!has_lead) {
        text += "\r\n";
        text += Paragraph("", LeadOf(action, status));
      }
      has_lead = true;
      AddRecipient(recipient, &text);
    }
  }
  text += "\r\n";
  if (!subject.empty()) text += Paragraph("", "Subject of the message: " + Quoted(subject));
  text += Paragraph("", "Received from its sender: " + FormatDate(status.arrival));
  text += Paragraph("", "Its id, for questions to your postmaster: " + Quoted(status.mail_id));
  return text;
}

}  // namespace mail
