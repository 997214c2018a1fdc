#include "net/resolver_settings.h"

#include <filesystem>
#include <memory>
#include <string>

#include <fmt/format.h>
#include <unbound.h>

namespace net {

using base::Errc;
using base::Error;
using base::Result;

namespace {

Result<> SetLimits(ub_ctx* context, const UnboundOptions& options);
Result<> SetServer(ub_ctx* context, const std::string& server);
Result<> SetForServer(ub_ctx* context);
Result<> SetRoot(ub_ctx* context, const UnboundOptions& options);
Result<> SetValidation(ub_ctx* context, const UnboundOptions& options, bool has_server);
Result<> Finish(ub_ctx* context, bool has_server);

}  // namespace

Result<> SetUp(ub_ctx* context, const UnboundOptions& options) {
  ub_ctx_debugout(context, nullptr);  // It would write to standard error, in a form of its own.
  ub_ctx_async(context, 1);           // A thread, not a process.
  RETURN_IF_ERROR(SetLimits(context, options));
  const bool has_server = options.server.has_value();
  if (has_server) {
    RETURN_IF_ERROR(SetServer(context, *options.server));
    RETURN_IF_ERROR(SetForServer(context));
  } else {
    RETURN_IF_ERROR(SetRoot(context, options));
  }
  RETURN_IF_ERROR(SetValidation(context, options, has_server));
  return Finish(context, has_server);
}

Result<> CheckServers(const std::vector<std::string>& servers) {
  if (servers.empty()) return {};
  const std::unique_ptr<ub_ctx, decltype(&ub_ctx_delete)> context(ub_ctx_create(), &ub_ctx_delete);
  if (context == nullptr) return {};  // Too little memory says nothing of them.
  ub_ctx_debugout(context.get(), nullptr);
  for (const std::string& server : servers) RETURN_IF_ERROR(SetServer(context.get(), server));
  return {};
}

namespace {

Result<> Set(ub_ctx* context, const char* option, const std::string& value) {
  const int error = ub_ctx_set_option(context, option, value.c_str());
  if (error == 0) return {};
  return Error(Errc::kInvalid, fmt::format("libunbound refuses '{} {}': {}", option, value, ub_strerror(error)));
}

Result<> SetLimits(ub_ctx* context, const UnboundOptions& options) {
  // As unbound.conf(5) recommends: records take twice the room of the messages that refer to them.
  RETURN_IF_ERROR(Set(context, "rrset-cache-size:", std::to_string(options.cache_bytes / 2)));
  RETURN_IF_ERROR(Set(context, "msg-cache-size:", std::to_string(options.cache_bytes / 4)));
  RETURN_IF_ERROR(Set(context, "key-cache-size:", std::to_string(options.cache_bytes / 8)));
  RETURN_IF_ERROR(Set(context, "neg-cache-size:", std::to_string(options.cache_bytes / 8)));
  // The library's own bounds are 16 questions by UDP and 2 by TCP at once: then a few servers that never answer would
  // hold up all other questions.
  RETURN_IF_ERROR(Set(context, "outgoing-range:", std::to_string(options.outstanding_max)));
  RETURN_IF_ERROR(Set(context, "outgoing-num-tcp:", std::to_string(options.outstanding_max / 8 + 1)));
  RETURN_IF_ERROR(Set(context, "num-queries-per-thread:", std::to_string(options.outstanding_max)));
  return {};
}

Result<> SetServer(ub_ctx* context, const std::string& server) {
  if (ub_ctx_set_fwd(context, server.c_str()) == 0) return {};
  return Error(
      Errc::kInvalid,
      fmt::format("'{}' is not a DNS server address; write its address, as 192.0.2.53 or 127.0.0.1@5353", server));
}

Result<> SetForServer(ub_ctx* context) {
  // A resolver on this machine is the best there is.
  RETURN_IF_ERROR(Set(context, "do-not-query-localhost:", "no"));
  // One name that a server cannot find in time would have the server itself counted as down, for all names.
  RETURN_IF_ERROR(Set(context, "infra-keep-probing:", "yes"));
  // Addresses of private networks have names here, in zones that only this server knows.
  RETURN_IF_ERROR(Set(context, "unblock-lan-zones:", "yes"));
  RETURN_IF_ERROR(Set(context, "insecure-lan-zones:", "yes"));
  return {};
}

Result<> SetRoot(ub_ctx* context, const UnboundOptions& options) {
  std::error_code ignored;
  if (!std::filesystem::exists(options.root_hints, ignored)) return {};
  return Set(context, "root-hints:", options.root_hints);
}

Result<> SetValidation(ub_ctx* context, const UnboundOptions& options, bool has_server) {
  if (!options.validates.value_or(!has_server)) return {};
  std::error_code ignored;
  if (!std::filesystem::exists(options.trust_anchor, ignored)) {
    if (!options.validates.has_value()) return {};
    return Error(Errc::kNotFound, "DNSSEC needs the root's key and there is no " + options.trust_anchor +
                                      "; install the package dns-root-data");
  }
  if (const int error = ub_ctx_add_ta_file(context, options.trust_anchor.c_str()); error != 0) {
    return Error(Errc::kInvalid, fmt::format("{} is no trust anchor: {}", options.trust_anchor, ub_strerror(error)));
  }
  return {};
}

// The library reads all files now, so that what it refuses shows here and not at the first question.
Result<> Finish(ub_ctx* context, bool has_server) {
  // It answers NXDOMAIN itself for zones that are not in the public DNS. Behind a server of one's own they may be.
  constexpr const char* kOwnAnswers[] = {"test.", "home.arpa.", "invalid."};
  const char* const none = "posthorn.invalid.";  // Asks for nothing but the reading.
  int error = ub_ctx_data_remove(context, none);
  for (const char* zone : kOwnAnswers) {
    if (error == 0 && has_server) error = ub_ctx_zone_remove(context, zone);
  }
  if (error == 0) return {};
  return Error(Errc::kInvalid, fmt::format("libunbound cannot use the DNS settings: {}; check the files of the trust "
                                           "anchor and of the root hints",
                                           ub_strerror(error)));
}

}  // namespace
}  // namespace net
