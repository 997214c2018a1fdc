// The mail that carries an iTIP message (RFC 6047). It is a pure function.
#pragma once

#include <string>
#include <string_view>

#include "mail/mime/composer.h"
#include "vobject/itip/changes.h"

namespace vobject::itip {

struct InvitationMail {
  mail::MessageHeader header;  // It has From and Subject. The caller adds To, Date and Message-ID.
  mail::BodyPart body;
};

// `writer` is the address of somebody else who has made the change in the sender's calendar, or is empty.
InvitationMail ComposeInvitation(const Outgoing& message, std::string_view writer);

}  // namespace vobject::itip
