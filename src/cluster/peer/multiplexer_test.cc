#include "cluster/peer/multiplexer.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include <gtest/gtest.h>

#include "base/random.h"

namespace cluster::peer {
namespace {

std::vector<Event> Feed(Multiplexer& to, std::string_view bytes) {
  std::vector<Event> events;
  const auto received = to.Receive(bytes, events);
  EXPECT_TRUE(received.has_value()) << received.error().message();
  return events;
}

// All that `from` may send now.
std::string Drain(Multiplexer& from) {
  std::string bytes;
  while (from.NextFrame(bytes)) {
  }
  return bytes;
}

template <class T>
std::size_t Count(const std::vector<Event>& events) {
  return static_cast<std::size_t>(
      std::ranges::count_if(events, [](const Event& event) { return std::holds_alternative<T>(event); }));
}

TEST(Multiplexer, AMessageWaitsForOneFrameAtMost) {
  Multiplexer sender(Side::kConnected);
  const ChannelId body = *sender.Open(ChannelClass::kBody);
  sender.Write(body, std::string(200'000, 'm'));
  std::string first;
  ASSERT_TRUE(sender.NextFrame(first));
  EXPECT_LE(first.size(), kFrameBytesMax);
  ASSERT_TRUE(sender.Post("heartbeat").has_value());
  std::string next;
  ASSERT_TRUE(sender.NextFrame(next));
  Multiplexer receiver(Side::kAccepted);
  Feed(receiver, first);
  const std::vector<Event> events = Feed(receiver, next);
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(std::get<MessageCame>(events[0]).bytes, "heartbeat");
}

TEST(Multiplexer, AShortQuestionAndItsAnswerTakeOneFrameEach) {
  Multiplexer client(Side::kConnected);
  Multiplexer server(Side::kAccepted);
  const ChannelId call = *client.Open(ChannelClass::kCall);
  client.Write(call, "who?");
  client.End(call);
  std::string question;
  ASSERT_TRUE(client.NextFrame(question));
  EXPECT_EQ(Drain(client), "");
  EXPECT_EQ(Feed(server, question).size(), 3U);  // Opened, data, ended.
  server.Write(call, "I");
  server.End(call);
  std::string answer;
  ASSERT_TRUE(server.NextFrame(answer));
  EXPECT_EQ(Feed(client, answer).size(), 2U);
  EXPECT_EQ(client.channels() + server.channels(), 0U);
}

TEST(Multiplexer, AReceiverThatDoesNotReadStopsNoOtherChannel) {
  Multiplexer sender(Side::kConnected);
  Multiplexer receiver(Side::kAccepted);
  const ChannelId stuck = *sender.Open(ChannelClass::kSession);
  const ChannelId other = *sender.Open(ChannelClass::kSession);
  std::size_t of_stuck = 0;
  std::size_t of_other = 0;
  for (int i = 0; i < 200; ++i) {
    sender.Write(stuck, std::string(10'000, 's'));
    sender.Write(other, std::string(10'000, 'o'));
    for (const Event& event : Feed(receiver, Drain(sender))) {
      const auto* const data = std::get_if<DataCame>(&event);
      if (data == nullptr) continue;
      (data->channel == stuck ? of_stuck : of_other) += data->bytes.size();
      if (data->channel == other) receiver.Consumed(other, data->bytes.size());
    }
    Feed(sender, Drain(receiver));
  }
  EXPECT_EQ(of_stuck, kClassRules[1].window_bytes);
  EXPECT_GT(of_other, 1'000'000U);
}

TEST(Multiplexer, BodiesDoNotFillTheWayForWhatIsMoreUrgent) {
  Multiplexer sender(Side::kConnected);
  for (int i = 0; i < 20; ++i) sender.Write(*sender.Open(ChannelClass::kBody), std::string(200'000, 'm'));
  const std::string sent = Drain(sender);
  EXPECT_LE(sent.size(), StreamLimits::kFlightBytesMax + 2 * kFrameBytesMax);
  // What arrived makes room, whether or not anybody has read it.
  Multiplexer receiver(Side::kAccepted);
  Feed(receiver, sent);
  Feed(sender, Drain(receiver));
  EXPECT_GT(Drain(sender).size(), StreamLimits::kFlightBytesMax / 2);
}

TEST(Multiplexer, ASessionTakesTurnsWithBodies) {
  Multiplexer sender(Side::kConnected);
  Multiplexer receiver(Side::kAccepted);
  for (int i = 0; i < 4; ++i) sender.Write(*sender.Open(ChannelClass::kBody), std::string(64'000, 'm'));
  const ChannelId session = *sender.Open(ChannelClass::kSession);
  std::string frames;
  while (receiver.channels() < 5) {
    frames.clear();
    ASSERT_TRUE(sender.NextFrame(frames));
    Feed(receiver, frames);
  }
  frames.clear();
  sender.Write(session, "* 1 EXISTS");
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(sender.NextFrame(frames));
  const std::vector<Event> events = Feed(receiver, frames);
  EXPECT_TRUE(std::ranges::any_of(events, [&](const Event& event) {
    const auto* const data = std::get_if<DataCame>(&event);
    return data != nullptr && data->channel == session;
  }));
}

TEST(Multiplexer, ManyShortCallsDoNotHoldUpABody) {
  Multiplexer sender(Side::kConnected);
  Multiplexer receiver(Side::kAccepted);
  const ChannelId body = *sender.Open(ChannelClass::kBody);
  sender.Write(body, std::string(64'000, 'm'));
  std::size_t of_body = 0;
  for (int i = 0; i < 50; ++i) {
    const ChannelId call = *sender.Open(ChannelClass::kCall);
    sender.Write(call, "who?");
    sender.End(call);
    std::string frame;
    ASSERT_TRUE(sender.NextFrame(frame));
    for (const Event& event : Feed(receiver, frame)) {
      const auto* const data = std::get_if<DataCame>(&event);
      if (data != nullptr && data->channel == body) of_body += data->bytes.size();
    }
  }
  EXPECT_EQ(of_body, 64'000U);
}

TEST(Multiplexer, AChannelThatIsResetIsOverOnBothSidesAndItsLateDataIsNoMistake) {
  Multiplexer client(Side::kConnected);
  Multiplexer server(Side::kAccepted);
  const ChannelId call = *client.Open(ChannelClass::kCall);
  client.Write(call, "what");
  Feed(server, Drain(client));
  server.Reset(call);
  client.Write(call, " now?");
  Feed(server, Drain(client));
  EXPECT_EQ(Count<ChannelReset>(Feed(client, Drain(server))), 1U);
  EXPECT_EQ(client.channels() + server.channels(), 0U);
}

TEST(Multiplexer, ChannelsAndWaitingMessagesHaveLimits) {
  Multiplexer sender(Side::kConnected);
  Multiplexer receiver(Side::kAccepted);
  std::size_t opened = 0;
  while (sender.Open(ChannelClass::kBody).has_value()) ++opened;
  EXPECT_EQ(opened, kClassRules[2].channels_max);
  EXPECT_EQ(Count<ChannelOpened>(Feed(receiver, Drain(sender))), opened);
  EXPECT_EQ(sender.Post(std::string(StreamLimits::kMessageBytesMax + 1, 'x')).error().code(), base::Errc::kLimit);
  std::size_t posted = 0;
  while (sender.Post(std::string(StreamLimits::kMessageBytesMax, 'x')).has_value()) ++posted;
  EXPECT_EQ(posted, 4U);
  EXPECT_EQ(Count<MessageCame>(Feed(receiver, Drain(sender))), 4U);
}

struct BrokenRule {
  const char* label;
  std::vector<Frame> frames;
};

TEST(Multiplexer, APeerThatBreaksARuleIsToldFromOneThatDoesNot) {
  const ChannelId first(1);
  const std::string body(1, '\2');
  const std::string much(kPayloadBytesMax, '\0');  // A call.
  const Frame opens{.opens = true, .channel = first, .payload = body};
  const BrokenRule rules[] = {
      {"opened twice", {opens, opens}},
      {"a channel of ours", {{.opens = true, .channel = ChannelId(2), .payload = body}}},
      {"no known class", {{.opens = true, .channel = first, .payload = "\4"}}},
      {"data of nothing", {{.channel = first, .payload = "x"}}},
      {"nothing in it", {opens, {.channel = first}}},
      {"data behind the end", {opens, {.ends = true, .channel = first}, {.channel = first, .payload = "x"}}},
      {"credit that was not used", {opens, {.kind = FrameKind::kCredit, .channel = first, .payload = "\1"}}},
      {"more arrived than was sent", {{.kind = FrameKind::kArrived, .payload = "\1"}}},
      {"more than fits",
       {{.opens = true, .channel = first, .payload = much},
        {.channel = first, .payload = much},
        {.channel = first, .payload = much},
        {.channel = first, .payload = much},
        {.channel = first, .payload = much}}},
  };
  for (const BrokenRule& rule : rules) {
    Multiplexer receiver(Side::kAccepted);
    std::vector<Event> events;
    for (const Frame& frame : rule.frames) {
      std::string bytes;
      Encode(frame, bytes);
      const auto received = receiver.Receive(bytes, events);
      const bool is_last = &frame == &rule.frames.back();
      ASSERT_EQ(received.has_value(), !is_last) << rule.label;
      if (is_last) EXPECT_EQ(received.error().code(), base::Errc::kCorrupt) << rule.label;
    }
  }
}

// One end of a stream whose conversations are all known to the test.
struct End {
  explicit End(Side side) : multiplexer(side) {}
  Multiplexer multiplexer;
  std::map<ChannelId, std::string> to_send;  // Not taken by the multiplexer yet.
  std::map<ChannelId, std::string> sent;
  std::map<ChannelId, std::string> received;
  std::map<ChannelId, std::size_t> unread;
  std::vector<std::string> messages_sent;
  std::vector<std::string> messages_received;
  std::string wire;  // On the way to the other end.

  void Start(ChannelId channel, base::Random& random) {
    std::string text(random.Below(random.OneIn(5) ? 600'000 : 3'000), '\0');
    for (char& byte : text) byte = static_cast<char>(random.Next());
    to_send[channel] = sent[channel] = text;
  }
  void Push() {
    for (auto row = to_send.begin(); row != to_send.end();) {
      auto& [channel, text] = *row;
      text.erase(0, multiplexer.Write(channel, text));
      if (text.empty()) multiplexer.End(channel);
      row = text.empty() ? to_send.erase(row) : std::next(row);
    }
  }
  void Take(const std::vector<Event>& events, base::Random& random) {
    for (const Event& event : events) {
      if (const auto* const message = std::get_if<MessageCame>(&event)) messages_received.push_back(message->bytes);
      if (const auto* const opened = std::get_if<ChannelOpened>(&event)) Start(opened->channel, random);
      if (const auto* const data = std::get_if<DataCame>(&event)) {
        received[data->channel] += data->bytes;
        unread[data->channel] += data->bytes.size();
      }
    }
  }
};

TEST(Multiplexer, AllArrivesWholeAndInOrderWhateverTheWayDoes) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    base::Random random(seed);
    End ends[2] = {End(Side::kConnected), End(Side::kAccepted)};
    int idle = 0;
    for (int step = 0; idle < 30; ++step) {
      ASSERT_LT(step, 100'000) << "seed " << seed << ": it stands still";
      End& from = ends[step % 2];
      End& to = ends[1 - step % 2];
      if (step < 200 && random.OneIn(8)) {
        const auto channel = from.multiplexer.Open(static_cast<ChannelClass>(random.Below(kClassRules.size())));
        if (channel.has_value()) from.Start(*channel, random);
      }
      if (step < 200 && random.OneIn(4)) {
        from.messages_sent.emplace_back(random.Below(50'000), static_cast<char>(step));
        ASSERT_TRUE(from.multiplexer.Post(from.messages_sent.back()).has_value());
      }
      from.Push();
      for (std::uint64_t frames = random.Below(40); frames > 0; --frames) {
        const bool has_frame = from.multiplexer.HasFrame();
        ASSERT_EQ(from.multiplexer.NextFrame(from.wire), has_frame);
      }
      const std::size_t size = std::min<std::size_t>(from.wire.size(), random.Below(300'000));
      to.Take(Feed(to.multiplexer, std::string_view(from.wire).substr(0, size)), random);
      from.wire.erase(0, size);
      for (auto& [channel, bytes] : to.unread) {
        if (random.OneIn(2)) to.multiplexer.Consumed(channel, std::exchange(bytes, 0));
      }
      const bool is_done = step >= 200 && ends[0].multiplexer.channels() + ends[1].multiplexer.channels() == 0 &&
                           ends[0].wire.empty() && ends[1].wire.empty();
      idle = is_done ? idle + 1 : 0;
    }
    for (int i = 0; i < 2; ++i) {
      EXPECT_TRUE(ends[i].messages_sent == ends[1 - i].messages_received) << "seed " << seed;
      std::erase_if(ends[i].sent, [](const auto& row) { return row.second.empty(); });
      EXPECT_TRUE(ends[i].sent == ends[1 - i].received) << "seed " << seed;
    }
  }
}

}  // namespace
}  // namespace cluster::peer
