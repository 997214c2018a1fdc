#include "filter/sender/dkim/signature_text.h"

#include <algorithm>

#include "base/base64.h"

namespace filter::sender {
namespace {

constexpr std::size_t kColumnsMax = 76;
constexpr std::size_t kBase64PieceMin = 8;  // A shorter one is not worth what is left of a line.

}  // namespace

SignatureText::SignatureText(std::string_view name) : text_(name) {
  text_.push_back(':');
  column_ = text_.size();
}

void SignatureText::Add(std::string_view tag, std::string_view value) {
  Begin(tag, value.size());
  text_.append(value);
  column_ += value.size();
}

void SignatureText::AddNames(std::string_view tag, std::span<const std::string_view> names) {
  Begin(tag, names.empty() ? 0 : names.front().size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i > 0) {
      text_.push_back(':');
      ++column_;
      if (column_ + names[i].size() >= kColumnsMax) Fold();
    }
    text_.append(names[i]);
    column_ += names[i].size();
  }
}

void SignatureText::AddBase64(std::string_view tag, std::string_view bytes) {
  Begin(tag, std::min(kBase64PieceMin, bytes.size()));
  AppendBase64(bytes);
}

void SignatureText::AppendBase64(std::string_view bytes) {
  const std::string whole = base::EncodeBase64(bytes);
  std::string_view rest = whole;
  while (!rest.empty()) {
    if (column_ >= kColumnsMax) Fold();
    const std::string_view piece = rest.substr(0, kColumnsMax - column_);
    text_.append(piece);
    column_ += piece.size();
    rest.remove_prefix(piece.size());
  }
}

// Writes "tag=", on the next line if so much of its value has no room on this one.
void SignatureText::Begin(std::string_view tag, std::size_t value_bytes) {
  const bool is_first = text_.ends_with(':');
  if (!is_first) {
    text_.push_back(';');
    ++column_;
  }
  if (!is_first && column_ + tag.size() + value_bytes + 3 > kColumnsMax) {
    Fold();
  } else {
    text_.push_back(' ');
    ++column_;
  }
  text_.append(tag);
  text_.push_back('=');
  column_ += tag.size() + 1;
}

void SignatureText::Fold() {
  text_.append("\r\n ");
  column_ = 1;
}

}  // namespace filter::sender
