#include "deliver/tls_policy/https_get.h"

#include <utility>

#include <fmt/format.h>

namespace deliver::tls_policy {
namespace {

base::Error UnexpectedStatus(const std::string& host, unsigned status) {
  return {base::Errc::kNotFound, fmt::format("https://{}: the server answers {}", host, status)};
}

}  // namespace

async::Task<base::Result<std::string>> GetText(const net::http::HttpsTransport* transport, std::string host,
                                               std::string path, std::uint64_t bytes_max) {
  net::http::Request request{.target = std::move(path), .headers = {{"Accept", "text/plain"}}};
  auto response =
      co_await net::http::SendHttps(transport, host, std::move(request), {.client = {.body_bytes_max = bytes_max}});
  if (!response) co_return std::move(response).error().In("https://" + host);
  if (response->status != 200) co_return UnexpectedStatus(host, response->status);
  // RFC 8461 §3.2: otherwise anybody who may upload a picture to the server could make the policy.
  if (!net::http::HasMediaType(response->headers.Get("Content-Type"), "text/plain")) {
    co_return base::Error(base::Errc::kInvalid, "the server's answer is no text/plain").In("https://" + host);
  }
  co_return std::move(response->body);
}

async::Task<base::Result<>> PostFile(const net::http::HttpsTransport* transport, std::string host, std::string path,
                                     std::string type, std::string file) {
  net::http::Request request{.method = "POST",
                             .target = std::move(path),
                             .headers = {{"Content-Type", std::move(type)}},
                             .body = std::move(file)};
  auto response = co_await net::http::SendHttps(transport, host, std::move(request), {});
  if (!response) co_return std::move(response).error().In("https://" + host);
  if (response->status / 100 != 2) co_return UnexpectedStatus(host, response->status);
  co_return base::Result<>();
}

}  // namespace deliver::tls_policy
