// Server Name Indication (RFC 6066 §3): a server chooses its certificate by the name in the client's hello.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <openssl/types.h>

#include "net/certificate_chain.h"

namespace net {

// Makes a server's settings offer these chains, all of which have their keys. A session is resumed only under the name
// with which it began.
void OfferChains(SSL_CTX* settings, std::shared_ptr<const std::vector<CertificateChain>> chains);
const std::vector<CertificateChain>& OfferedChains(const SSL_CTX* settings);

// If the client of this session asks for the chain's name with the protocol "acme-tls/1", it gets that chain (RFC
// 8737).
void OfferAcmeChallenge(SSL* session, std::shared_ptr<const CertificateChain> challenge);

// Whether the data of an ALPN extension (RFC 7301 §3.1) lists the protocol.
bool ListsProtocol(std::string_view extension, std::string_view protocol);
// The host name in the data of a server_name extension, in lower case and without a last dot. Empty: it has none.
std::string ParseServerName(std::string_view extension);

}  // namespace net
