#include "filter/sender/dmarc/dmarc_counts.h"

#include <cstdint>
#include <utility>

namespace filter::sender {
namespace {

constexpr std::uint8_t kSpfOfHelo = 1;
constexpr std::uint8_t kSpfAligned = 2;
constexpr std::uint8_t kDkimAligned = 4;
constexpr std::uint8_t kSuspect = 8;
constexpr std::uint8_t kRefused = 16;

void EncodeRow(const DmarcRow& row, base::Encoder* out) {
  for (const std::string* text : {&row.client_ip, &row.author, &row.spf_domain, &row.spf_result}) out->Text(*text);
  out->U8(static_cast<std::uint8_t>((row.is_spf_of_helo ? kSpfOfHelo : 0) | (row.is_spf_aligned ? kSpfAligned : 0) |
                                    (row.is_dkim_aligned ? kDkimAligned : 0) | (row.was_suspect ? kSuspect : 0) |
                                    (row.was_refused ? kRefused : 0)));
  out->U8(static_cast<std::uint8_t>(row.state));
  out->U8(static_cast<std::uint8_t>(row.policy));
  out->Varint(row.signatures.size());
  for (const DmarcRow::Signature& signature : row.signatures) {
    for (const std::string* text : {&signature.domain, &signature.selector, &signature.result}) out->Text(*text);
  }
}

// Numbers that no program has written become harmless ones.
DmarcRow DecodeRow(base::Decoder* in) {
  constexpr std::uint8_t kStates = 5;
  constexpr std::uint8_t kPolicies = 3;
  DmarcRow row;
  for (std::string* text : {&row.client_ip, &row.author, &row.spf_domain, &row.spf_result}) *text = in->Text();
  const std::uint8_t bits = in->U8();
  row.is_spf_of_helo = (bits & kSpfOfHelo) != 0;
  row.is_spf_aligned = (bits & kSpfAligned) != 0;
  row.is_dkim_aligned = (bits & kDkimAligned) != 0;
  row.was_suspect = (bits & kSuspect) != 0;
  row.was_refused = (bits & kRefused) != 0;
  row.state = static_cast<Dmarc::State>(in->U8() % kStates);
  row.policy = static_cast<Dmarc::Policy>(in->U8() % kPolicies);
  const std::uint64_t signatures = in->Varint();
  for (std::uint64_t i = 0; i < signatures && in->ok(); ++i) {
    DmarcRow::Signature& signature = row.signatures.emplace_back();
    for (std::string* text : {&signature.domain, &signature.selector, &signature.result}) *text = in->Text();
  }
  return row;
}

}  // namespace

void EncodeCounts(const DmarcDomains& domains, std::size_t bytes_max, std::string* out) {
  std::string text;
  base::Encoder encoder(text);
  std::uint64_t written_domains = 0;
  for (const auto& [domain, counts] : domains) {
    if (text.size() > bytes_max) break;
    written_domains += 1;
    std::string rows;
    base::Encoder row_encoder(rows);
    std::uint64_t written = 0;
    std::uint64_t left_out = counts.left_out;
    for (const auto& [row, mails] : counts.rows) {
      if (text.size() + rows.size() >= bytes_max) {
        left_out += mails;
        continue;
      }
      EncodeRow(row, &row_encoder);
      row_encoder.Varint(mails);
      written += 1;
    }
    encoder.Text(domain);
    encoder.Varint(left_out);
    encoder.Varint(written);
    text += rows;
  }
  base::Encoder(*out).Varint(written_domains);
  *out += text;
}

DmarcDomains DecodeCounts(base::Decoder* in) {
  DmarcDomains domains;
  const std::uint64_t count = in->Varint();
  for (std::uint64_t i = 0; i < count && in->ok(); ++i) {
    const std::string domain(in->Text());
    DmarcCounts counts{.left_out = in->Varint()};
    const std::uint64_t rows = in->Varint();
    for (std::uint64_t j = 0; j < rows && in->ok(); ++j) {
      DmarcRow row = DecodeRow(in);
      const std::uint64_t mails = in->Varint();
      if (in->ok()) counts.rows.emplace(std::move(row), mails);
    }
    if (in->ok()) domains.emplace(domain, std::move(counts));
  }
  return domains;
}

}  // namespace filter::sender
