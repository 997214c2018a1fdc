// Features: the numbers by which a site knows a mail. Hashes, in groups.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {

// Each side of a mail is judged by itself.
enum class Side : std::uint8_t { kHeader, kBody };
inline constexpr std::size_t kSides = 2;

// A word of the header is another feature in each field. For shapes see words.h.
enum Group : std::uint8_t {
  kSenderWords,   // In From, Return-Path and the like.
  kRouteWords,    // In Received.
  kSubjectWords,  //
  kFieldWords,    // In all other fields.
  kFieldNames,    // As they are written, and which follows which: that shows the program that wrote them.
  kFieldShapes,   // Of the words in fields.
  kTitleBytes,    // Each four bytes of Subject and From: a word is known again however it is misspelt.
  kDomains,       // Which of the domains in the header belong together.
  kFacts,         // What other steps found.
  kTextWords,     // As they are written; hidden ones are other features.
  kLowerWords,    // Of text and subject, in lower case. Of scripts without spaces, pairs of characters.
  kWordShapes,    //
  kChunkShapes,   // Of words with the signs around them.
  kLinkWords,     // And pairs of them.
  kMarks,         // Parts, tags and attributes.
};
inline constexpr std::size_t kGroups = kMarks + 1;

struct GroupRule {
  Side side;
  double voice;           // Against the other groups of its side.
  std::size_t count_max;  // Further features of a mail are left out.
};
inline constexpr std::array<GroupRule, kGroups> kGroupRules = {{
    {Side::kHeader, 0.8, 50},
    {Side::kHeader, 1.6, 300},
    {Side::kHeader, 1.2, 50},
    {Side::kHeader, 1.0, 400},
    {Side::kHeader, 1.0, 200},
    {Side::kHeader, 1.0, 300},
    {Side::kHeader, 0.6, 250},
    {Side::kHeader, 1.0, 50},
    {Side::kHeader, 1.0, 50},
    {Side::kBody, 0.4, 700},
    {Side::kBody, 1.0, 800},
    {Side::kBody, 1.1, 150},
    {Side::kBody, 1.0, 200},
    {Side::kBody, 1.0, 300},
    {Side::kBody, 0.6, 200},
}};

// Each hash is there once. 16 KiB at most, 3 KiB as a rule.
struct Features {
  std::span<const std::uint32_t> Of(std::size_t group) const {
    return std::span(hashes).subspan(begins[group], begins[group + 1] - begins[group]);
  }

  std::array<std::uint16_t, kGroups + 1> begins = {};
  std::vector<std::uint32_t> hashes;
};

struct FoundFeatures {
  Features all;
  std::vector<std::uint64_t> words;  // The whole hashes of those features that are words.
};

// `seed` decides which hashes features get. Linear in what was read of the mail.
FoundFeatures FindFeatures(const MailText& text, std::uint64_t seed);
// Returns the features that FoundFeatures::words are for this user alone.
std::vector<std::uint32_t> OwnFeaturesOf(std::span<const std::uint64_t> words, std::string_view user,
                                         std::uint64_t seed);
// What other steps have found, which is known later than the text.
void AddFacts(std::span<const std::string_view> facts, std::uint64_t seed, Features* features);

}  // namespace filter::learn
