// Signals in the subject, and in how the body is built.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "filter/signals/disguised_words.h"
#include "filter/signals/inspected_mail.h"
#include "filter/signals/sender_name.h"
#include "mail/ascii.h"
#include "mail/text/confusables.h"

namespace filter::signals {
namespace {

// Sizes of text are in bytes of UTF-8 without spaces: a Chinese character says about as much as three letters.
constexpr std::size_t kLittleTextBytes = 200;
constexpr std::size_t kHiddenLettersMin = 300;
constexpr std::size_t kScannedBytesMax = 4096;
constexpr std::size_t kSearchedBytesMax = 8u << 10;
constexpr std::size_t kDisguisedWordsMin = 4;
constexpr std::size_t kCapitalsMin = 10;
constexpr std::size_t kLocalPartBytesMin = 5;
constexpr std::size_t kContactsMax = 20;

void CheckSubject(InspectedMail* mail);
void CheckDisguise(InspectedMail* mail);
void CheckBuild(InspectedMail* mail);
void CheckMillions(std::string_view text, InspectedMail* mail);
void CheckContact(std::string_view text, InspectedMail* mail);

}  // namespace

void AddTextSignals(InspectedMail* mail) {
  CheckDisguise(mail);
  CheckBuild(mail);
  // A bounce repeats the subject and the addresses of another message.
  if (mail->is_report) return;
  CheckSubject(mail);
  const std::string_view text = mail->content.own_text().substr(0, kSearchedBytesMax);
  CheckMillions(text, mail);
  CheckContact(text, mail);
}

namespace {

std::size_t CountBytes(std::string_view text, auto is_counted) {
  return static_cast<std::size_t>(std::ranges::count_if(text, is_counted));
}

// A reply has one of these fields, or at least quotes what it answers.
bool IsFakeReply(const InspectedMail& mail) {
  const std::string& text = mail.content.text;
  return mail::StartsWithIgnoreCase(mail.subject, "re:") && mail.Field("In-Reply-To").empty() &&
         mail.Field("References").empty() && mail.Field("Thread-Index").empty() && !text.contains("\n>");
}

// Calendars end the subject of an invitation with the guest's address.
bool InvitesRecipient(const InspectedMail& mail) {
  if (!mail.content.marks.contains("part:text/calendar")) return false;
  // RFC 5545 §3.1: a line may be folded anywhere.
  std::string unfolded = mail::LowerAscii(mail.content.own_text());
  std::erase_if(unfolded, mail::IsSpace);
  return unfolded.find(":mailto:" + mail.to.address, unfolded.find("attendee")) != std::string::npos;
}

void CheckSubject(InspectedMail* mail) {
  const std::string subject = mail::WithoutDisguise(mail->subject);
  if (subject.empty() && !mail->Field("Date").empty()) mail->Add("no_subject");
  // A local part of letters alone may be the recipient's first name, which shops like to use.
  const std::string& to = mail->to.address;
  const std::string_view local = std::string_view(to).substr(0, to.find('@'));
  const bool is_name = std::ranges::all_of(local, mail::IsAsciiAlpha) || local.size() < kLocalPartBytesMin;
  const std::string lower = FoldName(subject);
  // A mailing list puts its name into the subject, in brackets.
  const bool has_local_part = !is_name && lower.contains(local) && !lower.contains(fmt::format("[{}]", local));
  if (!to.empty() && (has_local_part || lower.contains(to)) && !InvitesRecipient(*mail)) {
    mail->Add("subject_names_recipient");
  }
  const std::size_t capitals = CountBytes(subject, [](char c) { return c >= 'A' && c <= 'Z'; });
  if (capitals >= kCapitalsMin && mail::IsAscii(subject) && capitals == CountBytes(subject, mail::IsAsciiAlpha)) {
    mail->Add("subject_in_capitals");
  }
  if (IsFakeReply(*mail)) mail->Add("fake_reply", "it is not a reply to any mail");
}

void CheckDisguise(InspectedMail* mail) {
  if (CountDisguisedWords(mail->subject) + CountDisguisedWords(mail->from.name) > 0) {
    mail->Add("disguised_letters", "in the subject or the sender's name");
  } else if (CountDisguisedWords(mail->content.own_text().substr(0, kScannedBytesMax)) >= kDisguisedWordsMin) {
    mail->Add("disguised_letters", "in the text", 2.0 / 3);
  }
}

void CheckBuild(InspectedMail* mail) {
  const learn::MailText& content = mail->content;
  if (content.has_password_field) mail->Add("password_form", "it has a field for a password");
  const auto has_mark = [&content](std::string_view mark) { return content.marks.contains(mark); };
  if (has_mark("file:.htm") || has_mark("file:.shtm") || has_mark("attached:html")) mail->Add("html_attached");
  if (!content.scripted_image.empty())
    mail->Add("script_in_image", fmt::format("\"{}\" has a script", content.scripted_image));
  if (!content.scripted_page.empty())
    mail->Add("script_in_page", fmt::format("\"{}\" has a script", content.scripted_page));
  const auto is_of_body = [](const learn::Url& url) { return url.attachment.empty(); };
  if (mail::Trim(content.text).empty() && std::ranges::none_of(content.urls, is_of_body)) mail->Add("no_text");
  if (!content.has_html()) return;
  const std::size_t visible = CountBytes(content.html_text(), [](char c) { return c != ' '; });
  const auto is_picture_link = [](const learn::Url* link) { return link->wraps_image; };
  if (visible < kLittleTextBytes && std::ranges::any_of(mail->links, is_picture_link)) {
    mail->Add("image_only", "a linked image, and hardly any text");
  }
  // Shops hide a line for the preview, and a second layout for small screens: less than they show.
  const std::size_t hidden = CountBytes(content.hidden, mail::IsAsciiAlpha);
  if (hidden >= kHiddenLettersMin && hidden > visible) mail->Add("hidden_text", fmt::format("{} letters", hidden));
}

// "8,500,000.00" or "2.000.000", next to a currency.
bool IsSumOfMillions(std::string_view text, std::size_t at) {
  const auto is_separator = [](char c) { return c == ',' || c == '.'; };
  if (at < 5 || !is_separator(text[at - 1]) || !is_separator(text[at - 5])) return false;
  if (!std::ranges::all_of(text.substr(at - 4, 3), mail::IsAsciiDigit)) return false;
  const auto is_of_number = [&](std::size_t i) {
    return i < text.size() && (mail::IsAsciiDigit(text[i]) || is_separator(text[i]));
  };
  constexpr std::size_t kNumberBytesMax = 24;
  constexpr std::size_t kCurrencyBytes = 8;
  std::size_t begin = at;
  std::size_t end = at;
  while (is_of_number(begin - 1) && at - begin < kNumberBytesMax) --begin;
  while (is_of_number(end) && end - at < kNumberBytesMax) ++end;
  begin -= std::min(begin, kCurrencyBytes);
  const std::string around = FoldName(text.substr(begin, end + kCurrencyBytes - begin));
  constexpr std::array<std::string_view, 8> kCurrencies = {"$", "€", "£", "usd", "eur", "gbp", "dollar", "united"};
  return std::ranges::any_of(kCurrencies, [&around](std::string_view currency) { return around.contains(currency); });
}

void CheckMillions(std::string_view text, InspectedMail* mail) {
  for (std::size_t at = text.find("000"); at != std::string_view::npos; at = text.find("000", at + 3)) {
    if (IsSumOfMillions(text, at)) return mail->Add("sum_of_millions");
  }
}

// As with Reply-To: the text asks for an answer to another mailbox than the sender's.
void CheckContact(std::string_view text, InspectedMail* mail) {
  // Replies name whom they quote. A header field alone would cost a fraud nothing.
  if (!mail->Field("In-Reply-To").empty() && text.contains("\n>")) return;
  const std::string recipients = mail::LowerAscii(mail->Field("To")) + mail::LowerAscii(mail->Field("Cc"));
  std::string contact;
  std::size_t count = 0;
  for (std::size_t at = text.find('@'); at != std::string_view::npos && count++ < kContactsMax;
       at = text.find('@', at + 1)) {
    const FieldAddress named = AddressAround(text, at);
    if (named.address.empty() || named.address == mail->from.address || recipients.contains(named.address)) continue;
    if (!mail->lists.Has(DomainLists::List::kFreemail, named.host) || (!contact.empty() && contact != named.address))
      return;
    contact = named.address;
  }
  if (!contact.empty()) mail->Add("contact_freemail", "the text names " + contact);
}

}  // namespace
}  // namespace filter::signals
