// What a server has to prove before a client goes on with it, beyond what a TlsContext says by itself: that TLSA
// records vouch for it (DANE); and why a proof has failed. OpenSSL keeps both with the context's settings.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "base/result.h"
#include "net/tls_context.h"
#include "net/tlsa_record.h"

namespace net {

// A mail server that the DNS vouches for (RFC 7672 §3).
struct DaneServer {
  std::string host;    // As the name of its records has it.
  std::string domain;  // Whose mail it takes: its certificate may name that instead. Empty: only the host.
  std::vector<TlsaRecord> records;
};

// A client's context. The handshake goes on only with a certificate that a record vouches for; the other usages than 2
// and 3 are no business of mail (RFC 7672 §3.1.3). Errors: kUnsupported (no record can be used), kInvalid (no host
// name).
base::Result<std::unique_ptr<TlsContext>> MakeDaneContext(DaneServer server);

// Whether a client with that context would accept the chain in a PEM file that it gets for the host's name. Needs no
// private key. Blocks.
// Errors: kDenied (it would not), those of MakeDaneContext(), kIo (the file has no readable certificate).
base::Result<> VerifyByDane(DaneServer server, const std::string& chain_path);

// Why a client's handshake failed: over the server's certificate, or otherwise (kBroken). kNone: none was begun.
enum class TlsRefusal : std::uint8_t { kNone, kBroken, kUntrusted, kExpired, kOtherName, kOther };
// Of the last handshake, once it has failed. For a context that serves one connection at a time, and that ForServer()
// did not make: those share their settings.
TlsRefusal RefusalOf(TlsContext* context);

// ---- For TlsContext and TlsSession ----
// Does nothing for contexts that others made.
void ExpectDaneServer(SSL* session);
void NoteHandshake(SSL* session);
// `verified`: OpenSSL's X509_V_... number; X509_V_OK: it did not fail over a certificate.
void NoteRefusal(SSL* session, long verified);

}  // namespace net
