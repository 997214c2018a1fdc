// For tests: the RDATA that the parsers of dns_rdata.h and tlsa_record.h read.
#pragma once

#include <string>
#include <string_view>

#include "net/dns_rdata.h"
#include "net/tlsa_record.h"

namespace net {

std::string EncodeMx(const MxRecord& record);
std::string EncodeSrv(const SrvRecord& record);
std::string EncodePtr(std::string_view host);
std::string EncodeTxt(std::string_view text);
std::string EncodeTlsa(const TlsaRecord& record);

}  // namespace net
