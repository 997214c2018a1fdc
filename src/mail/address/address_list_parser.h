// ListParser: reads an address list element by element, for callers that must not compute for long in one go. Others
// take ParseAddressList().
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mail/address/address_list.h"
#include "mail/header/lexer.h"

namespace mail {

// It reads words up to the special that tells what they were: a phrase, a local part, the name of a group. Borrows the
// body.
class ListParser {
 public:
  ListParser(std::string_view body, std::size_t addresses_max)
      : body_(body), lexer_(body), addresses_max_(addresses_max) {}

  // Reads the next element. False: there is none.
  bool Step();
  // After the last step.
  std::vector<ListedAddress> TakeAddresses() { return std::move(list_); }
  std::vector<BareName> TakeBareNames() { return std::move(bare_names_); }

 private:
  struct Word {
    std::string text;
    bool is_apart = false;  // White space or a comment stood before it.
    std::size_t begin = 0;  // In the body.
    std::size_t end = 0;
  };

  void ReadElement();
  // Reads words and the address that they belong to. False: they belong to none, and have no domain.
  bool ReadAddress();
  void ReadWords();
  // At '@', after the words of a local part, which may have a phrase before it.
  void ReadAddrSpec(ListedAddress& address);
  // After '<'.
  void ReadAngleAddress(ListedAddress& address);
  std::string ReadHost();
  // Skips what cannot belong to an address any more, up to the next ',' or ';'.
  void SkipRubbish();

  std::string JoinPhrase(std::size_t count) const;
  // Where in words_ the local part begins.
  std::size_t LocalPartStart() const;
  std::string JoinLocalPart(std::size_t start) const;
  // The words of the address in hand, from this one on, up to `end` in the body, are its local part.
  void MarkLocalPart(std::size_t start, std::size_t end);
  void Push(ListedAddress address);

  std::string_view body_;
  Lexer lexer_;
  std::size_t addresses_max_;
  std::vector<Word> words_;
  bool is_in_group_ = false;
  std::vector<ListedAddress> list_;
  BareName local_part_;  // Of the address in hand; without its text.
  std::vector<BareName> bare_names_;
};

}  // namespace mail
