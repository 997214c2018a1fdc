// For the programs of the filter's benchmarks: a saved mail, as it came over the wire.
#pragma once

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <utility>

#include "mail/line_ends.h"
#include "mail/unwrapped_mail.h"

namespace bench {

// Ends the program if the file cannot be read.
inline std::string ReadMailFile(const std::string& path) {
  const std::ifstream file(path, std::ios::binary);
  if (!file) {
    std::cerr << "cannot read " << path << '\n';
    std::exit(1);
  }
  std::ostringstream bytes;
  bytes << file.rdbuf();
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(mail::UnwrappedMail(std::move(bytes).str()), text);
  normalizer.FinishAsItIs(text);
  return text;
}

}  // namespace bench
