#include "cluster/peer/secure_pipe.h"

#include <gtest/gtest.h>

#include "cluster/peer/join_token.h"

namespace cluster::peer {
namespace {

using base::Errc;
using base::Result;

Identity NodeOf(const Authority& authority, std::uint32_t number) {
  const KeyRequest made = MakeKeyRequest();
  const auto certificate = authority.Certify(made.request, raft::NodeId(number));
  EXPECT_TRUE(certificate.has_value());
  return {.certificate = *certificate, .key = made.key, .authority = authority.certificate()};
}

// Both ends, and what each has heard or why it gave up.
struct Wire {
  Wire(const Credentials& of_client, const Credentials& of_server)
      : client(of_client, Side::kConnected), server(of_server, Side::kAccepted) {}

  // Until nobody says anything.
  void Run() {
    for (int silent = 0; silent < 2;) {
      const std::string there = std::exchange(client.unsent(), {});
      if (!there.empty() && client_end.has_value()) server_end = server.Receive(there, at_server);
      const std::string back = std::exchange(server.unsent(), {});
      if (!back.empty()) client_end = client.Receive(back, at_client);
      silent = there.empty() && back.empty() ? silent + 1 : 0;
    }
  }

  SecurePipe client;
  SecurePipe server;
  std::string at_client;
  std::string at_server;
  Result<> client_end;
  Result<> server_end;
};

class SecurePipeTest : public testing::Test {
 protected:
  const Authority authority_ = Authority::Make(7);
  const std::unique_ptr<Credentials> first_ = *Credentials::OfNode(NodeOf(authority_, 1));
  const std::unique_ptr<Credentials> second_ = *Credentials::OfNode(NodeOf(authority_, 2));
};

TEST_F(SecurePipeTest, NodesOfAClusterKnowEachOther) {
  Wire wire(*second_, *first_);
  wire.Run();
  ASSERT_TRUE(wire.client.IsOpen() && wire.server.IsOpen());
  EXPECT_EQ(wire.client.peer(), raft::NodeId(1));
  EXPECT_EQ(wire.server.peer(), raft::NodeId(2));
  const std::string text(100'000, 'x');
  wire.client.Send(text);
  wire.server.Send("hello");
  wire.Run();
  EXPECT_EQ(wire.at_server, text);
  EXPECT_EQ(wire.at_client, "hello");
}

TEST_F(SecurePipeTest, ANodeOfAnotherClusterGetsNowhere) {
  const auto other = *Credentials::OfNode(NodeOf(Authority::Make(7), 2));
  Wire as_client(*other, *first_);
  as_client.Run();
  EXPECT_FALSE(as_client.server.IsOpen());
  Wire as_server(*first_, *other);
  as_server.Run();
  EXPECT_FALSE(as_server.client.IsOpen());
  EXPECT_EQ(as_server.client_end.error().code(), Errc::kDenied);
}

TEST_F(SecurePipeTest, AStrangerFindsTheClusterOfItsTokenAndIsKnownAsOne) {
  const JoinToken token = *JoinToken::Make(authority_.certificate());
  const auto stranger = Credentials::OfStranger(token.authority);
  Wire wire(*stranger, *first_);
  wire.Run();
  ASSERT_TRUE(wire.client.IsOpen() && wire.server.IsOpen());
  EXPECT_EQ(wire.client.peer(), raft::NodeId(1));
  EXPECT_EQ(wire.server.peer(), raft::NodeId());
}

TEST_F(SecurePipeTest, AStrangerDoesNotTalkToAnotherClusterThanItsTokens) {
  const JoinToken token = *JoinToken::Make(Authority::Make(7).certificate());
  const auto stranger = Credentials::OfStranger(token.authority);
  Wire wire(*stranger, *first_);
  wire.Run();
  EXPECT_FALSE(wire.client.IsOpen());
  EXPECT_EQ(wire.client_end.error().code(), Errc::kDenied);
}

TEST_F(SecurePipeTest, WhatIsNoTlsIsRefusedAtOnce) {
  SecurePipe server(*first_, Side::kAccepted);
  std::string text;
  const auto received = server.Receive("EHLO client.example\r\n", text);
  ASSERT_FALSE(received.has_value());
  EXPECT_EQ(received.error().code(), Errc::kDenied);
  EXPECT_TRUE(text.empty());
}

TEST_F(SecurePipeTest, AnAuthorityComesBackFromItsTexts) {
  const auto again = Authority::Load(authority_.certificate(), authority_.key());
  ASSERT_TRUE(again.has_value());
  const auto third = *Credentials::OfNode(NodeOf(*again, 3));
  Wire wire(*third, *first_);
  wire.Run();
  EXPECT_EQ(wire.server.peer(), raft::NodeId(3));
  EXPECT_EQ(Authority::Load(authority_.certificate(), Authority::Make(7).key()).error().code(), Errc::kInvalid);
  EXPECT_EQ(Authority::Load("", "").error().code(), Errc::kInvalid);
}

TEST_F(SecurePipeTest, OnlyARequestWithItsOwnKeyIsCertified) {
  for (const std::string& request : {std::string(), std::string("x"), authority_.certificate()}) {
    EXPECT_EQ(authority_.Certify(request, raft::NodeId(2)).error().code(), Errc::kInvalid);
  }
}

TEST(JoinToken, ComesBackFromItsTextOrIsRefused) {
  const JoinToken token = *JoinToken::Make(Authority::Make(7).certificate());
  const std::string text = token.Text();
  EXPECT_EQ(text.size(), 104U);
  EXPECT_EQ(*JoinToken::Parse(text), token);
  EXPECT_EQ(token.Digest().size(), 32U);
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string wrong = text;
    wrong[i] = wrong[i] == 'a' ? 'b' : 'a';
    EXPECT_FALSE(JoinToken::Parse(wrong).has_value()) << i;
    EXPECT_FALSE(JoinToken::Parse(text.substr(0, i)).has_value()) << i;
  }
}

}  // namespace
}  // namespace cluster::peer
