#include "mail/wrappers/wrapper.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/hex.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/header/parameters.h"
#include "mail/mime/composer.h"
#include "mail/mime/file_name.h"
#include "mail/mime/transfer_encoder.h"
#include "mail/wrappers/signed_data.h"
#include "mail/wrappers/tnef.h"

namespace mail {
namespace {

constexpr std::string_view kSignedEnding = ".p7m";
constexpr std::string_view kBinaryField = "Content-Transfer-Encoding: binary\r\n";

// The sender's type counts only if it cannot give the file parts of its own.
std::string TypeOfWrappedFile(const TnefFile& file) {
  static constexpr auto kTypes = std::to_array<std::pair<std::string_view, std::string_view>>({
      {".pdf", "application/pdf"},
      {".png", "image/png"},
      {".jpg", "image/jpeg"},
      {".jpeg", "image/jpeg"},
      {".gif", "image/gif"},
      {".txt", "text/plain"},
      {".csv", "text/csv"},
      {".htm", "text/html"},
      {".html", "text/html"},
      {".ics", "text/calendar"},
      {".vcf", "text/vcard"},
  });
  std::string type = LowerAscii(file.type);
  const std::size_t slash = type.find('/');
  const bool is_type = slash != std::string::npos && IsMimeToken(type.substr(0, slash)) &&
                       IsMimeToken(type.substr(slash + 1)) && !type.starts_with("multipart/") &&
                       !type.starts_with("message/");
  if (is_type && type != "application/octet-stream") return type;
  const std::string name = LowerAscii(file.name);
  for (const auto& [ending, usual_type] : kTypes) {
    if (name.ends_with(ending)) return std::string(usual_type);
  }
  return "application/octet-stream";
}

std::string DispositionField(std::string_view disposition, std::string_view name) {
  std::string field = "Content-Disposition: " + std::string(disposition);
  if (!name.empty()) field += "; filename*=utf-8''" + base::PercentEncode(name);
  return field + "\r\n";
}

bool HasUsableContentId(const TnefFile& file) {
  return !file.content_id.empty() &&
         std::ranges::all_of(file.content_id, [](char c) { return c > ' ' && c <= '~' && c != '<' && c != '>'; });
}

void AppendWrappedFile(const TnefFile& file, std::string_view disposition, std::string* entity) {
  *entity += "Content-Type: " + TypeOfWrappedFile(file) + "\r\n" + DispositionField(disposition, file.name);
  if (HasUsableContentId(file)) *entity += "Content-ID: <" + file.content_id + ">\r\n";
  entity->append(kBinaryField).append("\r\n").append(file.content);
}

// It becomes a mail that is one wrapper. Base64 lets it be forwarded as it is.
void AppendWrappedMessage(const TnefFile& file, std::string* entity) {
  *entity += "Content-Type: message/rfc822\r\n" + DispositionField("attachment", "") + "\r\n" +
             FormatTextField("Subject", file.name) +
             "MIME-Version: 1.0\r\nContent-Type: application/ms-tnef; name=winmail.dat\r\n"
             "Content-Transfer-Encoding: base64\r\n\r\n";
  Base64Encoder encoder;
  encoder.Append(file.content, *entity);
  encoder.Finish(*entity);
}

// With the pictures that it may show.
void AppendOutlookBody(const Tnef& tnef, const std::vector<TnefFile>& pictures, const std::string& boundary,
                       std::string* entity) {
  const std::string delimiter = "\r\n--" + boundary;
  if (!pictures.empty())
    *entity += "Content-Type: multipart/related; boundary=" + boundary + "\r\n" + delimiter + "\r\n";
  *entity +=
      tnef.is_html ? "Content-Type: text/html; charset=utf-8\r\n" : "Content-Type: text/plain; charset=utf-8\r\n";
  entity->append(kBinaryField).append("\r\n").append(tnef.body);
  for (const TnefFile& picture : pictures) AppendWrappedFile(picture, "inline", &entity->append(delimiter + "\r\n"));
  if (!pictures.empty()) *entity += delimiter + "--";
}

Unwrapped UnwrapTnef(std::string_view bytes) {
  Tnef tnef = ReadTnef(bytes);
  Unwrapped out{
      .has_outlook_body = !Trim(tnef.body).empty(), .is_whole = tnef.is_whole, .lacks_only_end = tnef.lacks_only_end};
  if (!out.has_outlook_body && tnef.files.empty()) return out;
  std::vector<TnefFile> pictures;
  std::vector<TnefFile> files;
  for (TnefFile& file : tnef.files) {
    const bool is_picture = out.has_outlook_body && tnef.is_html && HasUsableContentId(file) && !file.is_message &&
                            TypeOfWrappedFile(file).starts_with("image/");
    (is_picture ? pictures : files).push_back(std::move(file));
  }
  // No content can hold the digest of itself.
  const std::string boundary = HexDigestOf(bytes);
  const std::string delimiter = "\r\n--" + boundary;
  out.entity.reserve(bytes.size() + tnef.body.size() + 512 * (tnef.files.size() + 1));
  out.entity += "Content-Type: multipart/mixed; boundary=" + boundary + "\r\n";
  if (out.has_outlook_body) AppendOutlookBody(tnef, pictures, "r" + boundary, &out.entity.append(delimiter + "\r\n"));
  for (const TnefFile& file : files) {
    out.entity += delimiter + "\r\n";
    file.is_message ? AppendWrappedMessage(file, &out.entity) : AppendWrappedFile(file, "attachment", &out.entity);
  }
  out.entity += delimiter + "--\r\n";
  return out;
}

Unwrapped UnwrapSignedData(const MimePart& wrapper, std::string_view bytes) {
  std::optional<std::string> content = ContentOfSignedData(bytes);
  if (!content.has_value()) return {};
  Unwrapped out;
  // Invoices and contracts are signed as files, such as "invoice.pdf.p7m".
  const std::string name = DecodeFileName(wrapper);
  if (LowerAscii(name).ends_with(kSignedEnding) && !EqualsIgnoreCase(name, "smime.p7m")) {
    AppendWrappedFile({.name = name.substr(0, name.size() - kSignedEnding.size()), .content = *content}, "attachment",
                      &out.entity);
    return out;
  }
  out.entity = *std::move(content);
  // Scripts sign a bare text, whose first paragraph would be taken for a header.
  const std::string_view start = std::string_view(out.entity).substr(0, kWrappedLimits.header_bytes_max);
  if (!FindHeader(start, "Content-Type") && !FindHeader(start, "Content-Transfer-Encoding"))
    out.entity.insert(0, "\r\n");
  return out;
}

}  // namespace

bool MayBeWrapper(const MimePart& part) {
  if (part.type != "application") return false;
  if (part.subtype == "ms-tnef" || part.subtype == "vnd.ms-tnef") return true;
  if (part.subtype == "pkcs7-mime" || part.subtype == "x-pkcs7-mime") {
    const std::string_view kind = ValueOfParameter(part.parameters, "smime-type");
    return kind.empty() || EqualsIgnoreCase(kind, "signed-data");
  }
  // Gateways lose the type (RFC 8551 §3.10).
  if (part.subtype != "octet-stream") return false;
  const std::string name = LowerAscii(DecodeFileName(part));
  return name == "winmail.dat" || name.ends_with(kSignedEnding);
}

Unwrapped WrapperOpener::Open(const MimePart& wrapper, std::string_view bytes) {
  ++opened_;
  Unwrapped out{.is_whole = false};
  if (bytes.size() <= std::min(kWrapperBytesMax, bytes_left_))
    out = IsTnef(bytes) ? UnwrapTnef(bytes) : UnwrapSignedData(wrapper, bytes);
  // RTF may be much larger than the bytes, and still have no text.
  constexpr std::size_t kRtfExpansionMax = 8;
  const std::size_t rtf_bytes = IsTnef(bytes) ? std::min(kRtfExpansionMax * bytes.size(), kTnefBodyBytesMax) : 0;
  const std::size_t work = std::max({bytes.size(), out.entity.size(), rtf_bytes});
  if (out.entity.size() > bytes_left_) out = {.is_whole = false};
  bytes_left_ -= std::min(work, bytes_left_);
  return out;
}

}  // namespace mail
