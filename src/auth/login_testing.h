// For tests of logins: an authenticator that knows alice, and what it makes clients wait.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "async/testing.h"
#include "auth/authenticator.h"
#include "auth/testing.h"
#include "base/clock.h"

namespace auth {

class LoginTest : public testing::Test {
 protected:
  explicit LoginTest(AuthenticatorOptions options = {}) {
    directory_.Add("alice@example.test", "secret", true);
    Open(std::move(options));
  }
  // Another authenticator of the same accounts.
  void Open(AuthenticatorOptions options) {
    options.wait = [this](std::chrono::milliseconds delay) { return Record(&waits_, delay); };
    authenticator_ = std::make_unique<Authenticator>(&directory_, &clock_, std::move(options));
  }
  // The account, or what went wrong.
  std::string Verify(std::string address, std::string password, std::string ip = "192.0.2.1") {
    const auto verified = async::RunTask(
        context_, authenticator_->Verify(std::move(address), std::move(password), {.ip = std::move(ip)}));
    return verified.has_value() ? *verified : std::string(base::ToString(verified.error().code()));
  }

  asio::io_context context_;
  base::SimClock clock_;
  MapDirectory directory_;
  std::vector<std::chrono::milliseconds> waits_;
  std::unique_ptr<Authenticator> authenticator_;

 private:
  static async::Task<void> Record(std::vector<std::chrono::milliseconds>* waits, std::chrono::milliseconds delay) {
    waits->push_back(delay);
    co_return;
  }
};

}  // namespace auth
