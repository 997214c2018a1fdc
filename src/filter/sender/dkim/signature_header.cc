#include "filter/sender/dkim/signature_header.h"

#include <algorithm>

#include "base/check.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

// FNV-1a. Names that collide are told apart by their letters.
std::uint32_t HashOfName(std::string_view name) {
  std::uint32_t hash = 2166136261U;
  for (const char c : name) hash = (hash ^ static_cast<unsigned char>(mail::LowerAscii(c))) * 16777619U;
  return hash;
}

bool IsBefore(std::string_view a, std::string_view b) {
  return std::ranges::lexicographical_compare(
      a, b, {}, [](char c) { return mail::LowerAscii(c); }, [](char c) { return mail::LowerAscii(c); });
}

}  // namespace

void SignedHeader::Read(std::string_view header) {
  fields_.clear();
  rows_.clear();
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    const auto index = static_cast<std::uint32_t>(fields_.size());
    fields_.push_back(*field);
    if (!field->name.empty()) rows_.push_back({HashOfName(field->name), index});
  }
  std::ranges::sort(rows_, [this](const Row& a, const Row& b) {
    if (a.hash != b.hash) return a.hash < b.hash;
    const std::string_view a_name = fields_[a.index].name;
    const std::string_view b_name = fields_[b.index].name;
    return mail::EqualsIgnoreCase(a_name, b_name) ? a.index < b.index : IsBefore(a_name, b_name);
  });
}

std::size_t SignedHeader::Count(std::string_view name) const {
  return RowsOf(name).size();
}

std::vector<std::size_t> SignedHeader::Find(std::string_view name) const {
  std::vector<std::size_t> indexes;
  for (const Row& row : RowsOf(name)) indexes.push_back(row.index);
  return indexes;
}

void SignedHeader::Digest(std::span<const std::string_view> names, Canonical form, std::size_t own, Sha256* digest) {
  taken_.assign(rows_.size(), 0);
  for (const std::string_view name : names) {
    const std::span<const Row> rows = RowsOf(name);
    if (rows.empty()) continue;
    std::uint32_t& taken = taken_[static_cast<std::size_t>(rows.data() - rows_.data())];
    if (taken < rows.size() && rows[rows.size() - 1 - taken].index == own) ++taken;
    if (taken == rows.size()) continue;
    const mail::HeaderField& field = fields_[rows[rows.size() - 1 - taken].index];
    ++taken;
    canonical_.clear();
    AppendField(form, field.raw, &canonical_);
    digest->Update(canonical_);
  }
}

bool SignedHeader::Precedes(const Row& row, std::uint32_t hash, std::string_view name) const {
  return row.hash != hash ? row.hash < hash : IsBefore(fields_[row.index].name, name);
}

std::span<const SignedHeader::Row> SignedHeader::RowsOf(std::string_view name) const {
  const std::uint32_t hash = HashOfName(name);
  const auto first = std::ranges::partition_point(rows_, [&](const Row& row) { return Precedes(row, hash, name); });
  const auto last = std::partition_point(first, rows_.end(), [&](const Row& row) {
    return row.hash == hash && mail::EqualsIgnoreCase(fields_[row.index].name, name);
  });
  return {first, last};
}

std::string OwnFieldText(std::string_view raw, std::string_view whole_signature, Canonical form) {
  const auto at = static_cast<std::size_t>(whole_signature.data() - raw.data());
  CHECK(at + whole_signature.size() <= raw.size());
  std::string unsigned_field(raw.substr(0, at));
  unsigned_field.append(raw.substr(at + whole_signature.size()));
  std::string canonical;
  AppendField(form, unsigned_field, &canonical);
  canonical.resize(canonical.size() - 2);
  return canonical;
}

}  // namespace filter::sender
