// Domains: whether those that a mail names belong together. Who writes in his own name mostly has one domain in From,
// Return-Path and Message-ID, sends from it and links to it. That can be learned from other senders' mail.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {

// The domain of the first address in a field, in lower case, without the names of hosts below it: "shop.co.uk" of
// "Ann <ann@mail.shop.co.uk>". That is guessed from the lengths of its labels. Empty: the field has no address.
std::string DomainIn(std::string_view field);

// Small numbers, each for one finding such as "Reply-To has another domain than From" or "the text names the domain of
// Return-Path". They do not tell which domains these are.
std::vector<std::uint32_t> FindDomainTies(const MailText& text);

}  // namespace filter::learn
