// The parts of a search that the caller and the leader share.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "mail/text/text_filter.h"
#include "store/mail_store.h"

namespace gateway {

std::shared_ptr<const mail::TextFilter> FilterOf(const std::vector<mail::TextFilter::Text>& texts);

// What MailStore::Sift gives, made of the whole mails that MailStore::ReadMany gives. Other tasks run in between.
async::Task<std::vector<store::SiftedMail>> SiftTexts(std::vector<std::optional<std::string>> texts,
                                                      std::shared_ptr<const mail::TextFilter> text_filter);

}  // namespace gateway
