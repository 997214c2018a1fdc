#include "filter/saved_mail.h"

#include <algorithm>
#include <array>
#include <utility>

#include "filter/sender/received_from.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace filter {
namespace {

// Authors write these; what stands behind one is no server's any more.
bool IsAuthorsField(std::string_view name) {
  constexpr std::array<std::string_view, 5> kNames = {"From", "To", "Subject", "Date", "Message-ID"};
  return std::ranges::any_of(kNames, [name](std::string_view known) { return mail::EqualsIgnoreCase(name, known); });
}

std::string WithoutBrackets(std::string_view path) {
  path = mail::Trim(path);
  if (path.starts_with('<') && path.ends_with('>')) path = path.substr(1, path.size() - 2);
  return std::string(path);
}

}  // namespace

SavedMail ReadSavedMail(std::string_view file) {
  SavedMail mail{.text = file};
  mail::HeaderReader reader(file);
  while (const auto field = reader.Next()) {
    if (IsAuthorsField(field->name)) break;
    if (mail::EqualsIgnoreCase(field->name, "Return-Path")) mail.sender = WithoutBrackets(field->body);
    if (!mail::EqualsIgnoreCase(field->name, "Received")) continue;
    if (auto from = sender::ParseReceivedFrom(field->body)) {
      mail.client_ip = std::move(from->client_ip);
      mail.helo = std::move(from->helo);
    }
    mail.text = file.substr(reader.position());
    break;
  }
  return mail;
}

}  // namespace filter
