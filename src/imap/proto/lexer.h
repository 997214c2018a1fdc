// The tokens of a command (RFC 3501 §9): what the parsers of commands, FETCH items and SEARCH keys read with.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "imap/proto/mailbox_name.h"

namespace imap {

bool IsAtomChar(char c);
bool IsTagChar(char c);  // ASTRING-CHAR without "+".

// Walks over the text of one complete command as CommandReader delivers it, literals inside. Borrows the text.
// A failed call leaves the place undefined: the command is bad as a whole.
//
// RFC 3501 has exactly one space between two words, and none inside a parenthesis or at the end. Scripts and small
// clients send more, which other servers let pass, and no command becomes another one by it: it is so here too.
class Lexer {
 public:
  explicit Lexer(std::string_view text, NameEncoding names = NameEncoding::kUtf7) : rest_(text), names_(names) {}

  NameEncoding names() const { return names_; }
  bool AtEnd() const { return rest_.empty(); }
  // The next character, '\0' at the end.
  char Peek() const { return rest_.empty() ? '\0' : rest_.front(); }
  // Takes `c` if it is next.
  bool Take(char c);
  // Takes `word` if it is next, in any case. It need not end there.
  bool TakeText(std::string_view word);

  // At least one.
  base::Result<> Space();
  base::Result<> Expect(char c);
  // "(" and the spaces behind it.
  bool TakeOpening();
  base::Result<> Opening();
  // Spaces and ")".
  base::Result<> Closing();
  // Between the elements of a list, or of the command itself: takes the spaces, and says whether another one follows.
  bool Continues();
  // Nothing but spaces is left.
  base::Result<> End();

  base::Result<std::string> Tag();
  base::Result<std::string_view> Atom();
  // An atom in upper case: names of commands, keys and items.
  base::Result<std::string> Word();
  base::Result<std::uint32_t> Number();
  base::Result<std::uint32_t> NonZeroNumber();
  base::Result<std::uint64_t> ModSequence();  // RFC 7162 §7: 0 to 2^63 - 1.
  base::Result<std::string> String();         // Quoted or literal.
  base::Result<std::string> AString();        // An atom, in which "]" may stand, or a string.
  base::Result<std::string> ListPattern();    // An astring in which "%" and "*" may stand.
  // A run of the characters of a sequence set.
  base::Result<std::string_view> SetText();

 private:
  void SkipSpaces() { rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(' '))); }
  base::Result<std::string> Quoted();
  base::Result<std::string> Literal();
  std::string_view TakeWhile(bool (*wanted)(char));

  std::string_view rest_;
  NameEncoding names_;
};

}  // namespace imap
