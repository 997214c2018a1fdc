#include "net/http/codec.h"

#include <algorithm>
#include <utility>

// Beast 1.83 uses std::aligned_storage, which C++23 deprecates.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/chunk_encode.hpp>
#include <boost/beast/http/message.hpp>
#pragma GCC diagnostic pop
#include <fmt/format.h>

#include "base/check.h"
#include "mail/ascii.h"

namespace net::http {
namespace {

namespace beast = boost::beast;

// "0\r\n\r\n".
constexpr std::size_t kShortestChunkedBodyBytes = 5;
// Beast keeps the sizes of a field in 16 bits, and throws if they do not fit.
constexpr std::size_t kFieldBytesMax = 60u << 10;

base::Error ParseError(beast::error_code code) {
  if (code == beast::http::error::header_limit) return {base::Errc::kLimit, "the header section is too long"};
  const bool is_other_version = code == beast::http::error::bad_version;
  return {is_other_version ? base::Errc::kUnsupported : base::Errc::kInvalid, code.message()};
}

// Beast rejects Content-Length together with chunked. It ignores a Transfer-Encoding that does not end in chunked, and
// accepts one in HTTP/1.0; a proxy in front of us may not (RFC 9112 §6.1, §6.3).
bool HasAmbiguousLength(const Head& head) {
  const std::size_t count = head.headers.Count("Transfer-Encoding");
  if (count == 0) return false;
  return count > 1 || head.is_http_1_0 || !mail::EqualsIgnoreCase(head.headers.Get("Transfer-Encoding"), "chunked");
}

// RFC 9110 §5.6.2.
bool IsToken(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return mail::IsAsciiAlnum(c) || std::string_view("!#$%&'*+-.^_`|~").contains(c);
  });
}

bool HasControlCharacter(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7f; });
}

base::Result<> CheckHead(const Head& head) {
  const bool has_valid_start =
      head.method.empty() ? head.status >= 100 && head.status <= 999 && !HasControlCharacter(head.reason)
                          : IsToken(head.method) && !head.target.empty() && !HasControlCharacter(head.target) &&
                                head.target.find_first_of(" \t") == std::string::npos;
  if (!has_valid_start) return base::Error(base::Errc::kInvalid, "the start line is not valid HTTP");
  for (const auto& [name, value] : head.headers) {
    if (IsToken(name) && !HasControlCharacter(value) && name.size() + value.size() <= kFieldBytesMax) continue;
    return base::Error(base::Errc::kInvalid, fmt::format("the header field {:.100} is not valid HTTP", name));
  }
  return {};
}

}  // namespace

// What Parser needs of Beast's parsers for requests and for responses, which have no common base.
class Parser::State {
 public:
  virtual ~State() = default;
  virtual base::Result<> Parse(std::string_view* input) = 0;
  virtual base::Result<> ParseEnd() = 0;

  Head head;
  std::optional<std::uint64_t> length;
  std::string body;
  bool keeps_alive = false;
  bool has_begun = false;
  bool has_head = false;
  bool has_ended = false;
};

template <bool kIsRequest>
class Parser::BeastState final : public State, private beast::http::basic_parser<kIsRequest> {
 public:
  BeastState(std::uint32_t head_bytes_max, bool skips_body) : head_bytes_max_(head_bytes_max) {
    this->header_limit(head_bytes_max);
    this->body_limit(boost::none);
    this->skip(skips_body);
  }

  base::Result<> Parse(std::string_view* input) override {
    if (input->empty()) return {};
    has_begun = true;
    return has_head ? ParseBody(input) : ParseHead(input);
  }

  base::Result<> ParseEnd() override {
    beast::error_code code = beast::http::error::partial_message;
    if (has_head) this->put_eof(code);
    if (code) return ParseError(code);
    return {};
  }

 private:
  using Text = beast::string_view;

  // Returns the number of bytes that Beast has taken.
  base::Result<std::size_t> Put(std::string_view* input) {
    beast::error_code code;
    const std::size_t used_bytes = this->put(boost::asio::const_buffer(input->data(), input->size()), code);
    if (code && code != beast::http::error::need_more) return ParseError(code);
    input->remove_prefix(used_bytes);
    return used_bytes;
  }

  base::Result<> ParseHead(std::string_view* input) {
    ASSIGN_OR_RETURN(const std::size_t used_bytes, Put(input));
    // Beast's own limit starts again at each call, so a head that arrives in small pieces would never reach it.
    head_bytes_ += used_bytes;
    if (head_bytes_ > head_bytes_max_) return ParseError(beast::http::error::header_limit);
    if (has_head && HasAmbiguousLength(head)) return ParseError(beast::http::error::bad_transfer_encoding);
    return {};
  }

  base::Result<> ParseBody(std::string_view* input) {
    // Beast 1.81 fails an assertion if it is given an incomplete "0\r\n\r\n" twice at the start of a body.
    if (this->chunked() && !has_chunk_ && input->size() < kShortestChunkedBodyBytes) return {};
    while (!has_ended && !input->empty()) {
      ASSIGN_OR_RETURN(const std::size_t used_bytes, Put(input));
      if (used_bytes > 0) continue;
      // Beast has no limit for the line before a chunk, nor for the trailer section.
      if (input->size() <= head_bytes_max_) break;
      return base::Error(base::Errc::kInvalid, "a line of the chunked body is too long");
    }
    return {};
  }

  void on_request_impl(beast::http::verb, Text method, Text target, int version, beast::error_code&) override {
    head = {.method = std::string(method), .target = std::string(target), .is_http_1_0 = version == 10};
  }
  void on_response_impl(int status, Text reason, int version, beast::error_code&) override {
    head = {.status = static_cast<unsigned>(status), .reason = std::string(reason), .is_http_1_0 = version == 10};
  }
  void on_field_impl(beast::http::field, Text name, Text value, beast::error_code&) override {
    // A trailer field must not pass for a header field (RFC 9110 §6.5.1).
    if (!has_head) head.headers.Add({name.data(), name.size()}, {value.data(), value.size()});
  }
  void on_header_impl(beast::error_code&) override {
    has_head = true;
    keeps_alive = this->keep_alive();
    if (const auto declared = this->content_length()) length = *declared;
  }
  void on_body_init_impl(const boost::optional<std::uint64_t>&, beast::error_code&) override {}
  std::size_t on_body_impl(Text piece, beast::error_code&) override {
    body.append(piece.data(), piece.size());
    return piece.size();
  }
  void on_chunk_header_impl(std::uint64_t, Text extensions, beast::error_code& code) override {
    has_chunk_ = true;
    // Beast accepts a line feed in a quoted extension, where a proxy may see the end of the line.
    if (HasControlCharacter({extensions.data(), extensions.size()})) code = beast::http::error::bad_chunk_extension;
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text piece, beast::error_code& code) override {
    return on_body_impl(piece, code);
  }
  void on_finish_impl(beast::error_code&) override { has_ended = true; }

  const std::uint32_t head_bytes_max_;
  std::size_t head_bytes_ = 0;
  bool has_chunk_ = false;
};

Parser::Parser(Kind kind, std::uint32_t head_bytes_max) {
  if (kind == Kind::kRequest) {
    state_ = std::make_unique<BeastState<true>>(head_bytes_max, false);
  } else {
    state_ = std::make_unique<BeastState<false>>(head_bytes_max, kind == Kind::kResponseToHead);
  }
}

Parser::~Parser() = default;

base::Result<> Parser::Parse(std::string* input) {
  std::string_view rest = *input;
  RETURN_IF_ERROR(state_->Parse(&rest));
  input->erase(0, input->size() - rest.size());
  return {};
}

base::Result<> Parser::ParseEnd() {
  return state_->ParseEnd();
}

bool Parser::has_begun() const {
  return state_->has_begun;
}

bool Parser::has_head() const {
  return state_->has_head;
}

bool Parser::is_done() const {
  return state_->has_ended;
}

const Head& Parser::head() const {
  CHECK(has_head());
  return state_->head;
}

std::optional<std::uint64_t> Parser::content_length() const {
  return state_->length;
}

bool Parser::keeps_alive() const {
  return state_->keeps_alive;
}

std::string Parser::TakeBody() {
  return std::exchange(state_->body, {});
}

// The writer is the part of Beast's serializer that makes the head. The rest of it wants to pull the body itself, and
// cannot wait for a coroutine.
base::Result<std::string> SerializeHead(const Head& head) {
  RETURN_IF_ERROR(CheckHead(head));
  using Writer = beast::http::fields::writer;
  const unsigned version = head.is_http_1_0 ? 10 : 11;
  const auto add_fields = [&head](beast::http::fields* fields) {
    for (const Headers::Field& field : head.headers) fields->insert(field.name, field.value);
  };
  if (head.method.empty()) {
    beast::http::response_header<> response;
    response.reason(head.reason);
    add_fields(&response);
    return beast::buffers_to_string(Writer(response, version, head.status).get());
  }
  beast::http::request_header<> request;
  request.method_string(head.method);
  request.target(head.target);
  add_fields(&request);
  return beast::buffers_to_string(Writer(request, version, request.method()).get());
}

std::string SerializeChunk(std::string_view piece) {
  if (piece.empty()) return beast::buffers_to_string(beast::http::make_chunk_last());
  return beast::buffers_to_string(beast::http::make_chunk(boost::asio::const_buffer(piece.data(), piece.size())));
}

}  // namespace net::http
