#include "node/cluster/config_relocation.h"

#include <gtest/gtest.h>

namespace node {
namespace {

NewPlace PlaceAt(std::string address, std::string ip) {
  return {.address = std::move(address), .ip = std::move(ip), .is_own = [](const std::string& own) {
            return own == "192.0.2.9" || own == "10.0.0.9";
          }};
}

TEST(RelocateConfig, ChangesOnlyWhatBelongedToTheOldMachine) {
  struct Case {
    const char* label;
    const char* before;
    const char* after;
  };
  const Case cases[] = {
      {"a node of a cluster",
       "[smtp]\nlisten = [\n  \"198.51.100.1:25\",  # Public.\n  \"198.51.100.2:25\"]  # Für alle.\n"
       "[http]\nlisten = [\"127.0.0.1:2080\", \"10.0.0.9:2080\", \"[::]:2081\"]\n"
       "[cluster]\nlisten = [\"198.51.100.1:7770\"]\naddresses = [\"old:7770\"]\nzone = \"Köln\" # Rack.\n",
       "[smtp]\nlisten = [\"192.0.2.9:25\"]  # Für alle.\n"
       "[http]\nlisten = [\"127.0.0.1:2080\", \"10.0.0.9:2080\", \"[::]:2081\"]\n"
       "[cluster]\nlisten = [\"192.0.2.9:7771\"]\naddresses = []\nzone = \"\" # Rack.\n"},
      {"a single node", "[mail]\ndomains = []\n", "[mail]\ndomains = []\n\n[cluster]\nlisten = [\"192.0.2.9:7771\"]\n"},
      {"an empty table", "[cluster]", "[cluster]\nlisten = [\"192.0.2.9:7771\"]\n"},
      {"dotted keys", "cluster.copies_min = 2\n", "cluster.copies_min = 2\ncluster.listen = [\"192.0.2.9:7771\"]\n"},
  };
  for (const Case& one : cases) {
    EXPECT_EQ(RelocateConfig(one.before, PlaceAt("192.0.2.9:7771", "192.0.2.9")).value().text, one.after) << one.label;
  }
}

TEST(RelocateConfig, BehindNatOnlyTheClusterListensOnAllInterfaces) {
  EXPECT_EQ(RelocateConfig("http.listen = [\"10.0.0.1:2080\"]\n", PlaceAt("mail1:7770", "")).value().changes,
            (std::vector<std::string>{"http.listen = [\"127.0.0.1:2080\"]", "cluster.listen = [\"0.0.0.0:7770\"]",
                                      "cluster.addresses = [\"mail1:7770\"]"}));
}

TEST(RelocateConfig, RefusesWhatItCannotEdit) {
  for (const char* const text : {"cluster = 2\n", "[cluster"}) {
    EXPECT_FALSE(RelocateConfig(text, PlaceAt("192.0.2.9:7770", "192.0.2.9"))) << text;
  }
}

}  // namespace
}  // namespace node
