#include "node/tls/acme_installer.h"

#include <memory>
#include <utility>

#include "acme/crypto.h"
#include "base/replace_file.h"
#include "node/tls/certificate_files.h"

namespace node {

void AcmeInstaller::AddTo(net::http::Router* routes) {
  const auto respond = [this](const net::http::Request& request) {
    const std::optional<acme::Challenge> challenge = challenge_.With([](const auto& current) { return current; });
    if (!challenge || challenge->type != acme::kHttp01 || challenge->token != request.path_parameters.at("token")) {
      return net::http::TextResponse(404, "There is no such challenge.\n");
    }
    return net::http::TextResponse(200, challenge->key_authorization);
  };
  routes->Add({"GET", "/.well-known/acme-challenge/{token}", net::http::Immediate(respond)});
}

async::Task<base::Result<>> AcmeInstaller::Update(const NodeConfig* config) {
  const async::TaskLock::Held held = co_await lock_.Take();
  // One value that cannot be read does not keep the others from this node.
  const base::Result<> refreshed = co_await state_->Refresh();
  Answer(state_->challenge());
  // A replica that is still being copied has nothing yet, and the files are better than that.
  for (Bundle bundle = BundleOfState(); !bundle.chains.empty() && bundle != installed_;) {
    const std::uint64_t reloads = reloads_;
    ASSIGN_OR_CO_RETURN(auto loaded,
                        co_await worker_->Run([copy = *config, &bundle] { return WriteAndLoad(copy, bundle); }));
    if (!loaded) co_return std::move(loaded).error();
    if (reloads != reloads_) continue;  // What was loaded may be older than what the reload has put in force.
    tls_->Adopt(loaded->get());
    installed_ = bundle;
  }
  co_return refreshed;
}

// The main certificate comes first, for clients without SNI.
AcmeInstaller::Bundle AcmeInstaller::BundleOfState() const {
  Bundle bundle;
  for (const auto& [id, certificate] : state_->certificates()) {
    bundle.chains.insert(id == acme::kMainCertificate ? 0 : bundle.chains.size(), certificate.chain);
    if (!bundle.keys.contains(certificate.key)) bundle.keys += certificate.key;
  }
  return bundle;
}

base::Result<std::unique_ptr<net::TlsContext>> AcmeInstaller::WriteAndLoad(const NodeConfig& config,
                                                                           const Bundle& bundle) {
  const net::TlsFiles files = AcmeFilesOf(config);
  RETURN_IF_ERROR(base::ReplaceFile(files.key, bundle.keys));
  RETURN_IF_ERROR(base::ReplaceFile(files.certificate, bundle.chains, {.mode = 0644}));
  std::string out_of_date;  // An expired certificate of the operator's is told elsewhere.
  return LoadCertificates(config, &out_of_date);
}

void AcmeInstaller::Answer(const std::optional<acme::Challenge>& challenge) {
  if (challenge_.With([&challenge](auto& current) { return std::exchange(current, challenge); }) == challenge) return;
  std::shared_ptr<const net::CertificateChain> for_alpn;
  if (challenge && challenge->type == acme::kTlsAlpn01) {
    for_alpn = std::make_shared<net::CertificateChain>(
        acme::MakeChallengeCertificate(challenge->name, challenge->key_authorization));
  }
  tls_->SetAcmeChallenge(std::move(for_alpn));
}

}  // namespace node
