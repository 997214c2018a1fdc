// Files as people and their programs save them: each gives what the clean one gives, or a sentence that names the file.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include "app/cli/testing.h"

namespace app {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

std::string Replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
  return text;
}

// Of ASCII.
std::string Utf16(const std::string& text) {
  std::string wide = "\xff\xfe";
  for (const char c : text) wide.append(1, c).append(1, '\0');
  return wide;
}

struct Variant {
  std::string_view name;
  std::function<std::string(const std::string&)> save;
};

const std::vector<Variant>& Variants() {
  static const std::vector<Variant> kVariants = {
      {"CRLF", [](const std::string& text) { return Replaced(text, "\n", "\r\n"); }},
      {"CR", [](const std::string& text) { return Replaced(text, "\n", "\r"); }},
      {"byte order mark", [](const std::string& text) { return "\ufeff" + text; }},
      {"UTF-16", [](const std::string& text) { return Utf16(Replaced(text, "\n", "\r\n")); }},
      {"no last line end", [](const std::string& text) { return text.substr(0, text.size() - 1); }},
      {"blanks behind lines", [](const std::string& text) { return Replaced(text, "\n", " \t\n"); }},
      {"no-break spaces", [](const std::string& text) { return Replaced(text, " ", "\u00a0"); }},
      {"tabs", [](const std::string& text) { return Replaced(text, " ", "\t"); }},
      {"curly quotes", [](const std::string& text) { return Replaced(text, "\"", "\u201d"); }},
      {"remark in Latin-1",
       [](const std::string& text) {
         return "# Gr\xfc\xdf"
                "e\n" +
                text;
       }},
  };
  return kVariants;
}

class SavedFiles : public testing::Test {
 protected:
  SavedFiles() {
    char name[] = "/tmp/posthorn-saved-XXXXXX";
    folder_ = ::mkdtemp(name);
  }
  ~SavedFiles() override { fs::remove_all(folder_); }

  std::string Path(std::string_view name) const { return folder_ / name; }
  void Write(std::string_view name, std::string_view bytes) const {
    std::ofstream(Path(name), std::ios::binary) << bytes;
  }
  // All that the configuration and its tables say of some addresses.
  std::string Resolved() const {
    std::string all;
    for (const char* address : {"info@example.org", "team@example.org", "sales@example.net", "x@example.net",
                                "ann@relay.example", "ben@relay.example", "nobody@relay.example"}) {
      const Ran ran = RunPosthorn({"config", "resolve", address, "--json", "--config", Path("config").c_str()});
      all += ran.out + ran.err;
    }
    return all;
  }
  void ExpectTheSameOfAllVariants(std::string_view name, const std::string& text) const {
    const std::string clean = Resolved();
    EXPECT_THAT(clean, HasSubstr("resolved"));
    for (const Variant& variant : Variants()) {
      Write(name, variant.save(text));
      EXPECT_EQ(Resolved(), clean) << name << ": " << variant.name;
    }
    Write(name, text);
  }

  std::string Config() const {
    return "data_folder = \"/nonexistent\"\n\n[mail]\ndomains = [\"example.org\", \"example.net\"]\n"
           "relay_domains = [\"relay.example\"]\nalias_files = [\"" +
           Path("aliases") + "\"]\nvirtual_files = [\"" + Path("virtual") + "\"]\nrelay_recipient_files = [\"" +
           Path("relay") + "\"]\n";
  }

 private:
  fs::path folder_;
};

TEST_F(SavedFiles, GiveWhatTheCleanOnesGive) {
  const std::string aliases = "# Who\ninfo: alice, bob@example.com\nteam: alice,\n  \"carol\"\n";
  const std::string virtuals = "# Who\nsales@example.net carol@example.org, dave\n@example.net dave\n";
  const std::string relay = "# Who\nann@relay.example OK\nben@relay.example OK\n";
  Write("config", Config());
  Write("aliases", aliases);
  Write("virtual", virtuals);
  Write("relay", relay);
  ExpectTheSameOfAllVariants("config", Config());
  ExpectTheSameOfAllVariants("aliases", aliases);
  ExpectTheSameOfAllVariants("virtual", virtuals);
  ExpectTheSameOfAllVariants("relay", relay);
}

}  // namespace
}  // namespace app
