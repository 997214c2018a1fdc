#include "node/config/keys/key_groups.h"

#include <algorithm>
#include <iterator>

namespace node {

const std::vector<ConfigKey>& ConfigKeys() {
  using namespace config_keys;
  static const std::vector<ConfigKey> keys = [] {
    std::vector<ConfigKey> all;
    for (auto part :
         {StorageKeys(),       ResourceKeys(),   MailKeys(),         QuotaKeys(),   AddressKeys(), FilterTableKeys(),
          FilterDecoderKeys(), FilterListKeys(), FilterPolicyKeys(), ListenKeys(),  LmtpKeys(),    SieveKeys(),
          SiteKeys(),          JmapKeys(),       SubmissionKeys(),   ServiceKeys(), AccountKeys(), MigrationKeys(),
          AcmeKeys(),          OutgoingKeys(),   ForwardKeys(),      ClusterKeys(), BackupKeys()}) {
      std::ranges::move(part, std::back_inserter(all));
    }
    return all;
  }();
  return keys;
}

}  // namespace node
