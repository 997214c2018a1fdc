#include "deliver/tls_policy/https_get.h"

#include <array>
#include <utility>
#include <vector>

#include <boost/asio/ip/address.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <fmt/format.h>

#include "mail/ascii.h"
#include "net/dns_rdata.h"
#include "net/tls_proof.h"

namespace deliver::tls_policy {
namespace {

// Web application firewalls commonly reject a request without a User-Agent.
constexpr std::string_view kRequestEnd = "User-Agent: Posthorn\r\nConnection: close\r\n\r\n";

namespace http = boost::beast::http;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint16_t kHttpsPort = 443;
constexpr unsigned kOk = 200;

bool IsOfThisMachine(const std::string& ip) {
  boost::system::error_code not_an_address;
  const auto address = asio::ip::make_address(ip, not_an_address);
  return address.is_loopback() || address.is_unspecified();
}

Task<Result<std::vector<std::string>>> FindAddresses(const HttpsWorld* world, std::string host) {
  std::vector<std::string> ips;
  for (const net::DnsType type : {net::DnsType::kA, net::DnsType::kAaaa}) {
    const Result<net::DnsAnswer> answer = co_await world->resolver->LookUp(host, type);
    if (!answer.has_value()) continue;
    for (const std::string& rdata : answer->records) {
      auto ip = net::ParseIp(type, rdata);
      if (ip.has_value() && !(world->refuses_loopback && IsOfThisMachine(*ip))) ips.push_back(*std::move(ip));
    }
  }
  if (ips.empty()) co_return Error(Errc::kNotFound, host + " has no address");
  co_return ips;
}

using Answer = http::response<http::string_body>;

Result<std::string> TextOf(Answer answer) {
  const unsigned status = answer.result_int();
  if (status != kOk) return Error(Errc::kNotFound, fmt::format("the server answers {}", status));
  const auto type = answer[http::field::content_type];
  const std::string_view media(type.data(), type.size());
  // RFC 8461 §3.2: else whoever may put a picture on the server could make the policy.
  if (!mail::EqualsIgnoreCase(mail::Trim(media.substr(0, media.find(';'))), "text/plain")) {
    return Error(Errc::kInvalid, "the server's answer is no text/plain");
  }
  return std::move(answer.body());
}

Task<Result<Answer>> ReadAnswer(net::Connection* connection, HttpsOptions options) {
  http::response_parser<http::string_body> parser;
  parser.header_limit(options.header_bytes_max);
  parser.body_limit(options.body_bytes_max);
  parser.eager(true);
  std::string heard;
  std::array<char, 4096> piece;
  for (;;) {
    const Result<std::size_t> size = co_await connection->Read(piece);
    boost::beast::error_code code;
    if (size.has_value()) {
      heard.append(piece.data(), *size);
      heard.erase(0, parser.put(asio::buffer(heard), code));
    } else if (size.error().code() == Errc::kClosed && parser.got_some()) {
      parser.put_eof(code);  // An answer without a length ends so.
    } else {
      co_return Error(size.error());
    }
    if (code && code != http::error::need_more) {
      co_return Error(Errc::kInvalid, "the server's answer cannot be read: " + code.message());
    }
    // The parser's limits do not hold for the line before a chunk, nor for what follows the last one.
    if (heard.size() > options.header_bytes_max)
      co_return Error(Errc::kInvalid, "a line of the server's answer is too long");
    if (parser.is_done()) co_return parser.release();
    if (!size.has_value()) co_return Error(Errc::kClosed, "the server closed the connection");
  }
}

Task<Result<Answer>> AskOver(net::Connection* connection, net::TlsContext* expected, std::string request,
                             HttpsOptions options) {
  connection->SetDeadline(options.step_max);
  Result<> secured = co_await connection->StartTls(expected);
  if (!secured.has_value()) {
    const net::TlsRefusal refusal = net::RefusalOf(expected);
    const bool is_distrusted = refusal != net::TlsRefusal::kNone && refusal != net::TlsRefusal::kBroken;
    co_return Error(is_distrusted ? Errc::kDenied : secured.error().code(), secured.error().message());
  }
  connection->SetDeadline(options.step_max);
  CO_RETURN_IF_ERROR(co_await connection->Write(request));
  co_return co_await ReadAnswer(connection, options);
}

Task<Result<Answer>> Ask(const HttpsWorld* world, std::string host, std::string request, HttpsOptions options) {
  ASSIGN_OR_CO_RETURN(const std::unique_ptr<net::TlsContext> expected, net::TlsContext::ForVerifyingClient(host));
  ASSIGN_OR_CO_RETURN(std::vector<std::string> ips, co_await FindAddresses(world, host));
  if (ips.size() > options.addresses_max) ips.resize(options.addresses_max);
  Result<Answer> answer = Error(Errc::kNotFound, "");
  for (std::string& ip : ips) {
    auto connection = co_await world->connect(std::move(ip), kHttpsPort);
    if (!connection.has_value()) {
      answer = std::move(connection).error();
      continue;
    }
    // Who has answered speaks for the others too.
    answer = co_await AskOver(connection->get(), expected.get(), std::move(request), options);
    (*connection)->Close();
    break;
  }
  co_return answer;
}

}  // namespace

Task<Result<std::string>> GetText(const HttpsWorld* world, std::string host, std::string path, HttpsOptions options) {
  std::string request = fmt::format("GET {} HTTP/1.1\r\nHost: {}\r\nAccept: text/plain\r\n{}", path, host, kRequestEnd);
  Result<Answer> answer = co_await Ask(world, host, std::move(request), options);
  Result<std::string> text = answer.has_value() ? TextOf(*std::move(answer)) : std::move(answer).error();
  if (!text.has_value()) co_return std::move(text).error().In("https://" + host);
  co_return text;
}

Task<Result<>> PostFile(const HttpsWorld* world, std::string host, std::string path, std::string type,
                        std::string file) {
  std::string request = fmt::format("POST {} HTTP/1.1\r\nHost: {}\r\nContent-Type: {}\r\nContent-Length: {}\r\n{}",
                                    path, host, type, file.size(), kRequestEnd);
  request += file;
  const Result<Answer> answer = co_await Ask(world, host, std::move(request), {});
  if (!answer.has_value()) co_return Error(answer.error()).In("https://" + host);
  const unsigned status = answer->result_int();
  if (status / 100 == 2) co_return Result<>();
  co_return Error(Errc::kNotFound, fmt::format("https://{}: the server answers {}", host, status));
}

}  // namespace deliver::tls_policy
