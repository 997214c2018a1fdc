// Fuzz target: a hostile message gets the footer once or not at all, and nothing else of it changes.
#include <cstddef>
#include <cstdint>

#include "mail/footer/footer_check.h"
#include "mail/mime/composer.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  const std::string message = mail::WithCrlf(input);
  for (const char* const text : {"Acme Ltd", "--b\nMüller & Söhne, 5 €"})
    mail::CheckFooter(mail::FillFooter({.text = text}, {}), message, 1 + (size / 5));
  // The same bytes as a template and as a value.
  mail::FillFooter({.text = input, .html = input}, {{"name", input.substr(0, 64)}});
  return 0;
}
