// InspectedMail: what the three groups of signals share. For signals.cc and its neighbours.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "filter/learn/text/mail_text.h"
#include "filter/signals/domain_lists.h"
#include "mail/verdict.h"

namespace filter::signals {

// An address of the mail, in lower case.
struct FieldAddress {
  std::string name;     // Decoded, and as it is written.
  std::string address;  // Empty: there is none.
  std::string host;
  std::string domain;  // Registrable; else the host.
};

// Borrows the content and the lists.
class InspectedMail {
 public:
  InspectedMail(const learn::MailText& its_content, const DomainLists& its_lists);

  // The body of the first such field; empty: there is none.
  std::string_view Field(std::string_view name) const;
  void Add(std::string_view reason, double points, std::string detail = {}) {
    reasons.push_back({.name = std::string(reason), .weight = points, .detail = std::move(detail)});
  }

  const learn::MailText& content;
  const DomainLists& lists;
  FieldAddress from;
  FieldAddress reply_to;
  // By the To field, and not by the envelope: a mail gets the same signals wherever it is judged.
  FieldAddress to;
  std::string subject;  // Decoded.
  // A discussion list or a ticket system has passed it on, and may have rewritten its From and Reply-To.
  bool is_relayed = false;
  bool is_report = false;  // A bounce or a read receipt.
  bool is_old = false;     // By its date it is from when old mail clients and links without TLS were usual.
  std::vector<mail::Reason> reasons;
};

// The registrable domain, or the host where there is none.
std::string OwnerOf(std::string_view host);

// The address of which the '@' at `at` is a part. Empty if there is none, or if `at` is npos.
FieldAddress AddressAround(std::string_view text, std::size_t at);

void AddSenderSignals(InspectedMail* mail);
void AddLinkSignals(InspectedMail* mail);
void AddTextSignals(InspectedMail* mail);

}  // namespace filter::signals
