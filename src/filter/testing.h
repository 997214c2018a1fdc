// For tests of steps: a mail from its text, and what one step finds in it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "async/testing.h"
#include "filter/step.h"
#include "mail/header/header.h"
#include "net/resolver_testing.h"

namespace filter {

// From a stranger with a proper greeting.
inline Mail MailOf(std::string text) {
  Mail mail{.client_ip = "192.0.2.7", .helo = "mx.remote.test", .sender = "ann@remote.test"};
  mail.recipients = {"alice@example.test"};
  mail.size_bytes = text.size();
  mail.header_bytes = mail::HeaderSize(text);
  mail.text = std::move(text);
  mail.Read(mail.text);
  mail.EndReading();
  return mail;
}

// With the fields that every mail has, and these before them.
inline Mail OrderlyMail(const std::string& fields = "", const std::string& body = "Hello\r\n") {
  return MailOf(fields +
                "From: Ann <ann@remote.test>\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\n"
                "Message-ID: <1@remote.test>\r\nSubject: s\r\n\r\n" +
                body);
}

inline Findings Look(const Step& step, const Mail& mail, const net::DnsTable& dns = {}) {
  asio::io_context context{1};
  net::ScriptedResolver resolver(context.get_executor(), &dns, std::chrono::milliseconds(20));
  Findings findings;
  async::RunTask(context, step.Look(&mail, step.asks_dns() ? &resolver : nullptr, &findings));
  return findings;
}

// "no_date no_from"
inline std::string Names(const Findings& findings) {
  std::string names;
  for (const mail::Reason& reason : findings.reasons) names += (names.empty() ? "" : " ") + reason.name;
  return names;
}

}  // namespace filter
