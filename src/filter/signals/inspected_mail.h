// InspectedMail: what the groups of signals share. For signals.cc and its neighbours.
#pragma once

#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/text/mail_text.h"
#include "filter/signals/domain_lists.h"
#include "filter/signals/signals.h"

namespace filter::signals {

// An address of the mail, in lower case.
struct FieldAddress {
  std::string name;     // Decoded, and as it is written.
  std::string address;  // Empty: there is none.
  std::string host;
  std::string domain;  // Registrable; else the host.
};

using Links = std::vector<const learn::Url*>;

// Borrows the content and the lists.
class InspectedMail {
 public:
  InspectedMail(const learn::MailText& its_content, const DomainLists& its_lists);

  // The body of the first such field; empty: there is none.
  std::string_view Field(std::string_view name) const;
  // `name` is in kSignals. A signal counts once, as it was added first.
  void Add(std::string_view name, std::string detail = {}, double strength = 1);
  bool Has(std::string_view name) const;

  const learn::MailText& content;
  const DomainLists& lists;
  FieldAddress from;
  FieldAddress reply_to;
  // By the To field, and not by the envelope: a mail gets the same signals wherever it is judged.
  FieldAddress to;
  std::string subject;  // Decoded.
  std::list<learn::Url> redirect_targets;
  Links urls;              // Those of the content, with its target in the place of each known redirect.
  Links links;             // Of the body.
  bool is_report = false;  // A bounce or a read receipt.
  // By its date it is from when old mail clients and links without TLS were usual. A sender gains nothing by a false
  // date that leaving out those two would not give.
  bool is_old = false;
  std::vector<FoundSignal> found;
};

// The registrable domain, or the host where there is none.
std::string OwnerOf(std::string_view host);
// "shop" of "shop.co.uk".
std::string_view FirstLabelOf(std::string_view domain);
// Hosting providers name each machine after its address: "192.0.2.7.host.example", "vps-192-0-2-7.example".
bool SpellsAnAddress(std::string_view host);

// The address of which the '@' at `at` is a part. Empty if there is none, or if `at` is npos.
FieldAddress AddressAround(std::string_view text, std::size_t at);

void AddSenderSignals(InspectedMail* mail);
void AddLinkSignals(InspectedMail* mail);
void AddTextSignals(InspectedMail* mail);
// After the others.
void AddCoherenceSignals(InspectedMail* mail);

}  // namespace filter::signals
