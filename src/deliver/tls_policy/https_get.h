// GetText, PostFile: the two HTTPS requests of MTA-STS (RFC 8461) and TLS reporting (RFC 8460).
#pragma once

#include <cstdint>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "net/http/https.h"

namespace deliver::tls_policy {

// RFC 8461 §3.3 asks for a limit, and suggests this one.
inline constexpr std::uint64_t kPolicyBytesMax = 64u << 10;

// The text/plain at https://HOST/PATH. The certificate must be the host's, by the system's authorities, and a redirect
// is an error (RFC 8461 §3.3). `transport` outlives the task.
// Errors: kNotFound (the server has no such text), kInvalid (it is not text/plain), and those of net::http::SendHttps.
async::Task<base::Result<std::string>> GetText(const net::http::HttpsTransport* transport, std::string host,
                                               std::string path, std::uint64_t bytes_max);

// Posts a file of a media type such as "application/json". Any 2xx status means that the server has it. The certificate
// and the errors are as above.
async::Task<base::Result<>> PostFile(const net::http::HttpsTransport* transport, std::string host, std::string path,
                                     std::string type, std::string file);

}  // namespace deliver::tls_policy
