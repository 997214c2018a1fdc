#include "queue/own_mail.h"

#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "queue/queue_rig.h"

namespace queue {
namespace {

class OwnMailTest : public testing::Test {
 protected:
  ~OwnMailTest() override { rig_.Shut(false); }

  mail::Envelope Queue(OwnMail own) {
    const std::string text = own.text;
    Notice notice = async::RunTask(rig_.context, Originate(std::move(own), rig_.queue->NewNoticeBody())).value();
    const QueueId id =
        async::RunTask(rig_.context, rig_.queue->Enqueue(notice.envelope, std::move(notice.body))).value();
    EXPECT_EQ(async::RunTask(rig_.context, rig_.queue->ReadBody(id, 0, text.size())).value(), text);
    return rig_.queue->Show(id).value_or(QueuedMail()).envelope;
  }

  base::SimClock clock_;
  QueueRig rig_{&clock_, std::nullopt, {}};
};

TEST_F(OwnMailTest, AsksForOnlyTheExtensionsThatItNeeds) {
  const struct {
    std::string to;
    std::string text;
    bool smtputf8;
    mail::BodyType body;
  } rows[] = {{"ann@a.test", "Subject: a\r\n\r\nplain\r\n", false, mail::BodyType::k7Bit},
              {"ann@a.test", "Subject: a\r\n\r\ngrün\r\n", false, mail::BodyType::k8BitMime},
              {"ann@a.test", "To: <jörg@a.test>\r\n\r\nplain\r\n", true, mail::BodyType::k8BitMime},
              {"jörg@a.test", "Subject: a\r\n\r\nplain\r\n", true, mail::BodyType::k7Bit}};
  for (const auto& row : rows) {
    const mail::Envelope envelope = Queue({.recipients = {{.address = row.to}}, .text = row.text});
    EXPECT_EQ(envelope.smtputf8, row.smtputf8) << row.to << row.text;
    EXPECT_EQ(envelope.body, row.body) << row.to << row.text;
  }
}

TEST_F(OwnMailTest, OnlyANoticeThatFailsIsReported) {
  using enum mail::Origin;
  for (const mail::Origin origin : {kNotice, kPostmasterNotice, kRule, kRuleReport, kDmarcReport, kTlsReport}) {
    const int notify = origin == kNotice || origin == kPostmasterNotice ? 0 : mail::kNotifyNever;
    const mail::Envelope envelope =
        Queue({.origin = origin, .recipients = {{.address = "ann@a.test"}}, .text = "\r\n"});
    EXPECT_EQ(envelope.origin, origin);
    EXPECT_EQ(envelope.recipients.at(0).notify, notify) << mail::NameOf(origin);
    EXPECT_EQ(envelope.id.size(), 16u);
  }
}

}  // namespace
}  // namespace queue
