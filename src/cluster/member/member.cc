#include "cluster/member/member.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/bytes.h"
#include "base/checked_clock.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/random.h"
#include "cluster/map/change_checks.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::NodeId;

namespace {

constexpr std::chrono::seconds kPulse{1};
constexpr std::chrono::milliseconds kBetweenSteps{300};  // Of the map's group, one change after the other.
constexpr std::chrono::seconds kChangeMax{10};
constexpr std::chrono::milliseconds kLeaderSoon{200};  // After a refusal: who leads may just have changed.
constexpr std::chrono::seconds kLastNoteMax{2};
constexpr std::chrono::seconds kMapComesMax{2};
constexpr std::uint64_t kInStepEntries = 64;
constexpr std::chrono::hours kTokenLives{24};

map::UnixSeconds Seconds(base::WallTime now) {
  return static_cast<map::UnixSeconds>(base::SecondsOf(now));
}

// The node that has all mailboxes, if that is another one.
std::optional<NodeId> WhoServesClientsOf(NodeId self, const map::UserMap& map) {
  NodeId home;
  for (const auto& [id, partition] : map.partitions) {
    if (id.value() >= map::kFirstQueuePartition || partition.copies.empty()) continue;
    const NodeId first = partition.copies.front();
    if (first == self || (home != NodeId() && home != first)) return std::nullopt;
    home = first;
  }
  return home;
}

// The map alone cannot tell, because its versions are stale after all nodes have stopped and begun with a new program.
bool IsTooOld(const map::UserMap& map, NodeId node, const peer::Hello& hello) {
  const auto row = map.nodes.find(node);
  return hello.version < peer::kStreamVersionOfCluster6 && row != map.nodes.end() &&
         row->second.version < map::kOldestVersion;
}

}  // namespace

Member::Member(MemberWorld world, std::unique_ptr<Journal> journal)
    : world_(std::move(world)),
      started_at_(world_.clock->SteadyNow()),
      journal_(std::move(journal)),
      starts_(journal_->memory().identity.volume, journal_->memory().starts, journal_->memory().noted),
      rpc_(
          world_.executor, [this](NodeId node) { return links_->Converse(node, peer::ChannelClass::kRpc); },
          world_.hosting.mailboxes.answer),
      tasks_(world_.executor, "cluster member") {}

Member::~Member() = default;

Task<Result<std::unique_ptr<Member>>> Member::Start(MemberWorld world) {
  ASSIGN_OR_CO_RETURN(std::unique_ptr<Journal> journal, co_await Journal::Open(world.executor, world.file));
  auto member = std::unique_ptr<Member>(new Member(std::move(world), std::move(journal)));
  Result<> opened = co_await member->Open();
  if (opened) co_return member;
  co_await member->Stop();
  co_return std::move(opened).error();
}

Task<Result<>> Member::Open() {
  const Identity& identity = journal_->memory().identity;
  ASSIGN_OR_CO_RETURN(std::unique_ptr<raft::Core> core, raft::Core::Load(world_.engine, {}));
  ASSIGN_OR_CO_RETURN(std::unique_ptr<peer::Credentials> credentials, peer::Credentials::OfNode(identity.keys));
  if (world_.hosting.replicas != nullptr) co_await CheckMailVolume();
  // Before anybody hears of this life.
  starts_.Begin(base::SecureRandom64(), journal_->written());
  CO_RETURN_IF_ERROR(co_await journal_->AddAndWait({starts_.starts().back()}));
  links_ = std::make_unique<PeerLinks>(world_.executor, world_.sweep, identity.node, std::move(credentials),
                                       static_cast<LinksUser*>(this), world_.hosting.replicas);
  map_ = std::make_unique<MapGroup>(world_.executor, std::move(core), journal_.get(), static_cast<MapPeers*>(this));
  CO_RETURN_IF_ERROR(map_->Start());
  if (world_.hosting.replicas != nullptr) {
    copies_ = std::make_unique<Copies>(world_.executor, world_.clock, identity.node, &world_.hosting,
                                       static_cast<CopyPeers*>(this));
    copies_->Start();
  }
  FollowMap();
  tasks_.Spawn(Beat());
  tasks_.Spawn(Tend());
  tasks_.Spawn(KeepMeasuringZones());
  if (copies_) tasks_.Spawn(KeepForecasting());
  base::LogInfo("cluster_member", {{"node", identity.node.value()}});
  co_return Result<>();
}

Task<void> Member::Withdraw() {
  if (copies_) co_await copies_->Withdraw();
}

Task<void> Member::Stop() {
  co_await tasks_.Stop();
  if (copies_) co_await copies_->Stop();
  if (copies_) {
    NoteMailVolume();
    base::Ignore(co_await async::WithDeadline(journal_->AddAndWait({}), kLastNoteMax));  // It costs a second at most.
  }
  co_await rpc_.Stop();
  if (links_) co_await links_->Stop();
  if (map_) co_await map_->Stop();
  co_await journal_->Stop();
}

// --- Who may talk to this node ---

peer::Hello Member::OurHello() {
  return {.cluster = cluster(), .greeting = starts_.Greet(journal_->written())};
}

// A node that has yet to get the map believes the certificate.
std::string Member::WhyNotWelcome(NodeId node) const {
  const std::string name = "node " + std::to_string(node.value());
  const map::UserMap& map = map_->map();
  const auto found = map.nodes.find(node);
  if (!journal_->failure().empty()) return "this node's cluster state file (cluster-memory) has failed";
  if (map.cluster == 0) return "";
  // One that is being removed has to hand over what it has, and is refused once it is forgotten.
  if (found != map.nodes.end()) return "";
  return node <= map.last_node ? peer::RefusalOfRemoved(node) : name + " is not in this node's cluster map";
}

// A node that was forced by mistake calls all others removed, although they still have their quorum.
std::string Member::WhyExcluded() const {
  return links_->is_clone() || Home() == NodeId() ? links_->WhyExcluded() : std::string();
}

Task<peer::Verdict> Member::Meet(NodeId node, peer::Hello hello) {
  peer::Verdict verdict{.refusal = WhyNotWelcome(node)};
  if (!verdict.refusal.empty()) co_return verdict;
  if (IsTooOld(map_->map(), node, hello)) {
    if (too_old_.insert(node).second)
      base::LogError("cluster_node_too_old", {{"node", node.value()}, {"do", kRemedyForOldNode}});
    co_return peer::Verdict{.refusal = fmt::format("node {} runs a release that is too old for node {}; {}",
                                                   node.value(), self().value(), kRemedyForOldNode)};
  }
  too_old_.erase(node);
  switch (starts_.Meet(hello.greeting)) {
    case raft::StartList::Meeting::kTheyWereSetBack:
      co_return peer::Verdict{.refusal = "your data folder was rolled back to an older state", .was_set_back = true};
    case raft::StartList::Meeting::kWeWereSetBack:
      co_await BeginAnew();
      co_return peer::Verdict{.refusal = "this node's data folder was rolled back; it starts over"};
    case raft::StartList::Meeting::kWelcome:
      break;
  }
  const Result<> noted = co_await NoteVolumes();
  if (!noted) co_return peer::Verdict{.refusal = noted.error().message()};
  volumes_[node] = hello.greeting.volume;
  co_return verdict;
}

// Returns when all notes are durable, also those that the meeting with another node has added just before: memory() has
// them sooner.
Task<Result<>> Member::NoteVolumes() {
  std::vector<Record> records;
  const auto& durable = journal_->memory().noted;
  for (const auto& [volume, note] : starts_.noted()) {
    const auto known = durable.find(volume);
    if (known == durable.end() || known->second != note) records.emplace_back(NotedVolume{volume, note});
  }
  co_return co_await journal_->AddAndWait(std::move(records));
}

// The memory lies beside the volume, and knows how far that had come a second before the end at most.
Task<void> Member::CheckMailVolume() {
  const auto note = starts_.noted().find(MailVolume());
  if (note == starts_.noted().end() || world_.hosting.replicas->progress().found >= note->second.written) co_return;
  co_await world_.hosting.replicas->Renew();
}

void Member::NoteMailVolume() {
  starts_.NoteOwn(MailVolume(), world_.hosting.replicas->progress().lasting);
  const raft::StartNote& note = starts_.noted().at(MailVolume());
  const auto known = journal_->memory().noted.find(MailVolume());
  if (known == journal_->memory().noted.end() || known->second != note) {
    journal_->Add({NotedVolume{MailVolume(), note}});
  }
}

// What it acknowledged and whom it voted for is forgotten: its copy of the map is given up, and another one will be
// given to it under a new life.
Task<void> Member::BeginAnew() {
  base::LogError(
      "cluster_memory_set_back",
      {{"do",
        "nothing, if you restored data_folder from a copy: this node gets the cluster map from the other nodes"}});
  if (world_.hosting.replicas != nullptr) {
    world_.hosting.replicas->FallSilent();
    base::LogError("cluster_copies_set_back",
                   {{"do",
                     "start this node with an empty data_folder and join it again: its replicas lack mail that it had "
                     "acknowledged, and the other nodes have that mail"}});
  }
  Identity identity = journal_->memory().identity;
  identity.volume = raft::VolumeId(base::SecureRandom64());
  starts_ = raft::StartList(identity.volume, starts_.starts(), starts_.noted());
  // In one write: under the new name nobody would know of a copy that was left that it has forgotten anything.
  journal_->Add({std::move(identity), MapCopy{}});
  base::Ignore(co_await map_->Join({}));  // A memory that fails is told by failure().
}

// A stranger with a token: the map's leader decides, at whatever node it knocks.
Task<peer::JoinAnswer> Member::Admit(peer::JoinRequest request) {
  const map::UserMap& map = map_->map();
  const auto key = map.settings.find(kAuthorityKeySetting);
  if (key == map.settings.end()) {
    co_return peer::JoinAnswer{.refusal =
                                   "this node has not received the cluster map yet; try again, or use another node"};
  }
  const std::string& certificate = journal_->memory().identity.keys.authority;
  const auto authority = peer::Authority::Load(certificate, key->second);
  if (!authority) co_return peer::JoinAnswer{.refusal = authority.error().message()};
  const peer::JoinToken token{.secret = request.secret, .authority = {}};
  // Only the holder of a token may learn how much mail the cluster has.
  if (copies_ != nullptr && request.volume_bytes > 0 && map.tokens.contains(token.Digest())) {
    const Result<> fits = map::CheckJoin(map, Report(), request.volume_bytes);
    if (!fits) co_return peer::JoinAnswer{.refusal = fits.error().message()};
  }
  const Result<Outcome> outcome = co_await Change(map::Join{
      .token = token.Digest(),
      .now = Seconds(world_.clock->WallNow()),
      .node = {
          .addresses = std::move(request.addresses), .zone = std::move(request.zone), .version = request.map_version}});
  if (!outcome) co_return peer::JoinAnswer{.refusal = outcome.error().message()};
  if (!outcome->done) co_return peer::JoinAnswer{.refusal = outcome->done.error().message()};
  auto certified = authority->Certify(request.certificate_request, outcome->last_node);
  if (!certified) co_return peer::JoinAnswer{.refusal = certified.error().message()};
  base::LogInfo("cluster_node_joined", {{"node", outcome->last_node.value()}});
  co_return peer::JoinAnswer{.cluster = cluster(),
                             .node = outcome->last_node,
                             .certificate = *std::move(certified),
                             .authority = certificate,
                             .mailbox_partitions = map_->map().MailboxPartitions()};
}

void Member::LinkOpened(NodeId node) {
  SendClocks(node);
  link_monitor_.LinkOpened(node, world_.clock->SteadyNow());
  FollowLinks();
  Say(node, Word::kPulse, Encode(OwnPulse()));
  if (const Leads* const own = copies_ ? copies_->reports().Of(self()) : nullptr) Say(node, Word::kLeads, Encode(*own));
}

void Member::LinkClosed(NodeId node) {
  map_->PeerClosed(node);
  if (copies_) copies_->LinkClosed(node);
  if (const auto heard = heard_.find(node); heard != heard_.end()) heard->second.pulse.serves = {};
  link_monitor_.LinkClosed(node);
  FollowLinks();
  world_.clients_go_to(Home());
}

// --- Broken links ---

std::vector<NodeId> Member::UnlinkedNodes() const {
  const auto nodes = std::views::keys(map_->map().nodes);
  return link_monitor_.Unlinked({nodes.begin(), nodes.end()}, world_.clock->SteadyNow());
}

bool Member::HasBrokenLink(NodeId node) const {
  return std::ranges::any_of(broken_links_, [node](BrokenLink link) { return link.EndsAt(node); });
}

void Member::FollowLinks() {
  const std::set<BrokenLink> before = std::exchange(broken_links_, link_monitor_.Broken());
  for (const BrokenLink link : broken_links_) {
    if (before.contains(link) || !link.EndsAt(self())) continue;
    base::LogWarning("cluster_link_broken",
                     {{"node", (link.low == self() ? link.high : link.low).value()},
                      {"note", "that node runs, and others reach it"},
                      {"do", "check firewalls and routes between the two nodes, in both directions"}});
  }
  if (copies_) copies_->SetHasBrokenLink(HasBrokenLink(self()));
  // Clients wait until the leads have moved, so a change does not wait for the next regular pulse.
  const std::pair links(UnlinkedNodes(), link_monitor_.Witnessed());
  if (std::exchange(told_links_, links) != links && !links_->open().empty()) {
    SayToAll(Word::kPulse, Encode(OwnPulse()));
  }
}

// --- What they say ---

void Member::Say(NodeId to, Word word, std::string_view fields) {
  std::string bytes = Begin(word);
  base::Encoder(bytes).Varint(journal_->written());
  bytes += fields;
  links_->Post(to, std::move(bytes));
}

void Member::SayToAll(Word word, std::string_view fields) {
  for (const NodeId node : links_->open()) Say(node, word, fields);
}

// A clock that the peer has never heard may have stamped data that the peer has to expire as soon as it leads.
void Member::SendClocks(NodeId to) {
  if (const Clocks clocks = base::OtherClocks(*world_.clock); !clocks.empty()) Say(to, Word::kClocks, Encode(clocks));
}

void Member::Post(NodeId to, std::string message) {
  Say(to, Word::kMap, message);
}

Pulse Member::OwnPulse() const {
  const bool is_coordinator = copies_ && copies_->serves() != raft::Term();
  return {.map_life = map_->self().life,
          .map_applied = map_->applied(),
          .now = world_.clock->WallNow(),
          .version = world_.version,
          .hosts = copies_ != nullptr,
          .serves = copies_ ? copies_->serves() : raft::Term(),
          .attempts = copies_ ? world_.hosting.count_attempts() : 0,
          .load = copies_ ? world_.hosting.load() : Load(),
          .shuns_leads = copies_ && copies_->shuns_leads(),
          .disk = disk_judge_.pace(),
          .gives_up_copies = copies_ && copies_->GivesUpCopies(),
          .shuns_queues = copies_ && world_.hosting.queues.shuns(),
          .unlinked = UnlinkedNodes(),
          .witnessed = link_monitor_.Witnessed(),
          .why_not_ready = is_coordinator ? world_.hosting.why_not_ready() : std::string(),
          .round_trips = distances_.round_trips()};
}

Result<> Member::TakeMessage(NodeId from, std::string_view message) {
  base::Decoder decoder(message);
  const auto word = static_cast<Word>(decoder.U8());
  const std::uint64_t written = decoder.Varint();
  if (!decoder.ok()) return Error(Errc::kCorrupt, "it ends too early");
  starts_.Hear(volumes_[from], written);
  if (word == Word::kMap) return map_->Receive(from, decoder.Rest());
  if (word == Word::kLeads && copies_) {
    ASSIGN_OR_RETURN(Leads leads, DecodeLeads(decoder.Rest()));
    copies_->Hear(from, std::move(leads));
  }
  if (word == Word::kClocks) {
    ASSIGN_OR_RETURN(const Clocks clocks, DecodeClocks(decoder.Rest()));
    for (const base::OtherClock& other : clocks) base::NoteOtherClock(*world_.clock, other);
  }
  if (word != Word::kPulse) return {};  // Of a newer version, which does without an answer.
  ASSIGN_OR_RETURN(Pulse pulse, DecodePulse(decoder.Rest()));
  const auto ahead = std::chrono::duration_cast<std::chrono::milliseconds>(world_.clock->WallNow() - pulse.now);
  base::NotePeerTime(*world_.clock, pulse.now);
  link_monitor_.Hear(from, pulse);
  heard_[from] = {.pulse = std::move(pulse), .at = world_.clock->SteadyNow(), .clock_ahead = ahead};
  FollowLinks();
  world_.clients_go_to(Home());
  return {};
}

Task<Result<std::string>> Member::FetchMap(NodeId from, raft::Index index) {
  std::string question = Begin(Word::kFetchMap);
  base::Encoder(question).Varint(index.value());
  return links_->Ask(from, std::move(question));
}

Task<Result<std::string>> Member::Answer(NodeId /*from*/, std::string question) {
  base::Decoder decoder(question);
  switch (static_cast<Word>(decoder.U8())) {
    case Word::kPing:
      co_return std::string();
    case Word::kFetchMap:
      co_return map_->MapAt(raft::Index(decoder.Varint()));
    case Word::kChange: {
      ASSIGN_OR_CO_RETURN(map::Entry entry, map::DecodeEntry(decoder.Rest()));
      ASSIGN_OR_CO_RETURN(const Outcome outcome, co_await map_->Propose(std::move(entry)));
      co_return Encode(outcome);
    }
    case Word::kInvitation: {
      ASSIGN_OR_CO_RETURN(const Invitation invitation, DecodeInvitation(decoder.Rest()));
      co_return co_await TakeInvitation(invitation);
    }
    case Word::kOpenCopy:
    case Word::kCountCopies:
    case Word::kLateEntry:
    case Word::kAttempt:
    case Word::kSurvey:
    case Word::kGoOnAlone:
    case Word::kLeaveCopy:
    case Word::kTrace:
    case Word::kCommand:
      if (copies_ == nullptr) co_return Error(Errc::kBusy, "this node has no replicas");
      co_return co_await AnswerOfCopies(static_cast<Word>(question.front()), question.substr(1));
    default:
      co_return Error(Errc::kUnsupported, "this node's version of Posthorn does not know that request");
  }
}

// --- Who serves ---

Task<Result<>> Member::Enter(map::Entry entry) {
  ASSIGN_OR_CO_RETURN(const Outcome outcome, co_await Change(std::move(entry)));
  co_return outcome.done;
}

void Member::ServiceChanged() {
  SayToAll(Word::kPulse, Encode(OwnPulse()));
  world_.clients_go_to(Home());
}

// Who says so himself. Of two who do the one with the older term has not heard yet that it is over.
std::optional<NodeId> Member::Home() const {
  NodeId home;
  raft::Term newest = copies_ ? copies_->serves() : raft::Term();
  const bool is_here = newest != raft::Term();
  for (const auto& [node, heard] : heard_) {
    if (heard.pulse.serves <= newest || !links_->IsOpen(node)) continue;
    newest = heard.pulse.serves;
    home = node;
  }
  if (home != NodeId()) return home;
  if (is_here) return std::nullopt;
  // Without copies the map knows.
  return copies_ ? NodeId() : WhoServesClientsOf(self(), map_->map());
}

// --- Clients that came to one node and are served by another ---

Task<void> Member::Host(NodeId from, peer::ChannelClass kind, std::shared_ptr<PeerSession> session) {
  if (kind == peer::ChannelClass::kSession) co_return co_await HostClient(from, std::move(session));
  if (copies_ == nullptr) co_return session->Close();
  co_await rpc_.Serve(std::move(session));
}

Task<void> Member::HostClient(NodeId from, std::shared_ptr<PeerSession> session) {
  const Result<PassedClient> client = co_await HearOfClient(session.get());
  if (!client) co_return session->Close();
  const auto talker = world_.talkers.find(client->protocol);
  const bool is_for_coordinator =
      talker == world_.talkers.end() || client->protocol == kCommandProtocol || client->protocol == kFrontProtocol;
  // The other node waits for who serves next.
  if (is_for_coordinator && Home().has_value()) co_return session->Close();
  if (talker != world_.talkers.end()) {
    if (co_await SayThatItIsTaken(session.get())) co_await talker->second(session);
    co_return session->Close();
  }
  auto connection = world_.serve_client(*client);
  if (!connection) {
    base::LogWarning("cluster_client_not_served",
                     {{"node", from.value()}, {"protocol", client->protocol}, {"why", connection.error().message()}});
  } else if (co_await SayThatItIsTaken(session.get())) {
    co_return co_await Carry(*std::move(connection), session);
  }
  session->Close();
}

// --- Changes of the map ---

Task<Result<Outcome>> Member::Change(map::Entry entry) {
  const base::SteadyTime end = world_.clock->SteadyNow() + kChangeMax;
  while (world_.clock->SteadyNow() < end) {
    Result<Outcome> outcome = Error(Errc::kBusy, "");
    if (map_->Leads()) {
      outcome = co_await map_->Propose(entry);
    } else if (const NodeId leader = map_->leader().node; leader != NodeId() && links_->IsOpen(leader)) {
      const Result<std::string> answer = co_await links_->Ask(leader, Begin(Word::kChange) + map::Encode(entry));
      outcome = answer ? DecodeOutcome(*answer) : Error(answer.error());
    }
    // Whoever does not lead has done nothing.
    if (outcome || outcome.error().code() != Errc::kBusy) co_return outcome;
    co_await map_->WaitFor(kLeaderSoon);
  }
  co_return Error(Errc::kBusy,
                  "the cluster map has no leader: a quorum of its nodes must be running and able to reach each other; "
                  "see `posthorn cluster status`. Nothing was changed");
}

Task<Result<>> Member::Set(map::Set setting) {
  CO_RETURN_IF_ERROR(co_await Enter(setting));
  const auto is_so = [&] {
    const auto found = map_->map().settings.find(setting.name);
    return found == map_->map().settings.end() ? setting.value.empty() : found->second == setting.value;
  };
  const base::SteadyTime end = world_.clock->SteadyNow() + kMapComesMax;
  while (!is_so() && world_.clock->SteadyNow() < end) co_await map_->WaitFor(kLeaderSoon);
  co_return is_so() ? Result<>() : Error(Errc::kTimeout, "this node's cluster map does not show the change; try again");
}

Task<void> Member::AwaitNewestMap() {
  const auto is_ahead = [this](const auto& row) {
    return links_->IsOpen(row.first) && row.second.pulse.map_applied > map_->applied();
  };
  const base::SteadyTime end = world_.clock->SteadyNow() + kMapComesMax;
  while (std::ranges::any_of(heard_, is_ahead) && world_.clock->SteadyNow() < end) co_await map_->WaitFor(kLeaderSoon);
}

// An entry that changes nothing, behind all that was decided.
Task<Result<>> Member::ConfirmMap() {
  CO_RETURN_IF_ERROR(co_await Enter(map::Set{.name = "nothing", .value = {}}));
  co_await AwaitNewestMap();
  co_return Result<>();
}

Task<Result<peer::JoinToken>> Member::MakeToken() {
  ASSIGN_OR_CO_RETURN(peer::JoinToken token, peer::JoinToken::Make(journal_->memory().identity.keys.authority));
  const map::UnixSeconds now = Seconds(world_.clock->WallNow());
  const auto lives = static_cast<map::UnixSeconds>(std::chrono::seconds(kTokenLives).count());
  ASSIGN_OR_CO_RETURN(const Outcome outcome,
                      co_await Change(map::AddToken{.token = token.Digest(), .now = now, .until = now + lives}));
  CO_RETURN_IF_ERROR(outcome.done);
  co_return token;
}

// --- What is done all the time ---

// Waits for nobody: without these words the other nodes would take this one for gone.
Task<void> Member::Beat() {
  base::SteadyTime next{};
  raft::Index told;
  for (;;) {
    FollowMap();
    const bool is_due = world_.clock->SteadyNow() >= next;
    if (is_due) {
      next = world_.clock->SteadyNow() + kPulse;
      for (const NodeId node : links_->open()) SendClocks(node);
    }
    if (is_due && copies_) {
      JudgeDisk();
      NoteMailVolume();
      // A message may be lost.
      const Leads* const own = copies_->reports().Of(self());
      if (own != nullptr) SayToAll(Word::kLeads, Encode(*own));
    }
    // The map's leader gives votes, too, by how far each node has come.
    if (std::exchange(told, map_->applied()) != told || is_due) {
      SayToAll(Word::kPulse, Encode(OwnPulse()));
    }
    co_await map_->WaitFor(next - world_.clock->SteadyNow());
  }
}

Task<void> Member::Tend() {
  for (;;) {
    co_await async::Sleep(kBetweenSteps);
    co_await Describe();
    co_await PublishHostName();
    if (map_->Leads()) co_await Guide();
    if (copies_ == nullptr || copies_->serves() == raft::Term()) continue;
    co_await GiveAndEndQueues();
    co_await Spread();
    co_await ForgetRemoved();
  }
}

void Member::FollowMap() {
  const map::UserMap& map = map_->map();
  world_.clients_go_to(Home());
  if (map.cluster == 0) return;
  NoteEndsOfMaintenance();
  std::map<NodeId, std::vector<std::string>> others;
  for (const auto& [id, node] : map.nodes) {
    if (id != self()) others[id] = node.addresses;
  }
  links_->SetPeers(std::move(others));
}

// The configuration may have changed since the last start, and so may the program.
Task<void> Member::Describe() {
  const auto found = map_->map().nodes.find(self());
  if (found == map_->map().nodes.end() || found->second.state == map::Node::State::kRemoved) co_return;
  const map::Node& known = found->second;
  const map::Node& real = world_.self;
  if (known.addresses == real.addresses && known.zone == real.zone && known.version == real.version) co_return;
  const Result<Outcome> told = co_await Change(
      map::Describe{.node = self(), .addresses = real.addresses, .zone = real.zone, .version = real.version});
  if (told && !told->done && std::exchange(told_, told->done.error().message()) != told_) {
    base::LogError("cluster_node_not_described", {{"why", told->done.error().message()}});
  }
}

NodeFacts Member::FactsOf(NodeId node) const {
  if (node == self()) return {.is_linked = true, .trouble = {}, .pulse = OwnPulse()};
  NodeFacts facts{.is_linked = links_->IsOpen(node), .trouble = {}, .pulse = {}};
  facts.is_too_old = too_old_.contains(node);
  if (const std::optional<Error> trouble = links_->TroubleWith(node)) {
    facts.trouble = trouble->message();
    facts.is_refused = trouble->code() == Errc::kDenied;
  }
  const auto heard = heard_.find(node);
  const base::SteadyTime last = heard == heard_.end() ? started_at_ : heard->second.at;
  facts.silent_for = std::chrono::duration_cast<std::chrono::seconds>(world_.clock->SteadyNow() - last);
  if (heard == heard_.end()) return facts;
  facts.pulse = heard->second.pulse;
  facts.clock_ahead = heard->second.clock_ahead;
  return facts;
}

// As the leader of the map's group: one step, so that its members come to be who they should be.
Task<void> Member::Guide() {
  std::map<NodeId, MapNode> nodes;
  const CopyCounts counts = copies_ == nullptr ? CopyCounts() : copies_->Count();
  for (const auto& [id, described] : map_->map().nodes) {
    const NodeFacts facts = FactsOf(id);
    MapNode& node = nodes[id];
    node.is_lost = IsSilentForGood(id);
    node.has_broken_link = HasBrokenLink(id);
    if (!facts.pulse || !facts.is_linked) continue;
    node.is_linked = true;
    node.has_copies = counts.MayHaveCopies(id);
    node.life = facts.pulse->map_life;
    const std::uint64_t applied = facts.pulse->map_applied.value();
    node.is_in_step = applied > 0 && applied + kInStepEntries >= map_->applied().value();
  }
  // Each change of members is an entry, so no life is given twice.
  const auto next_life = static_cast<std::uint32_t>(map_->applied().value() + 1);
  const auto step = NextMapStep(map_->map(), map_->members(), map_->self(), nodes, next_life);
  if (!step) co_return;
  if (const auto* const invitation = std::get_if<Invitation>(&*step)) co_return co_await Invite(*invitation);
  if (const auto* const change = std::get_if<ChangeMap>(&*step)) co_return map_->Change(change->changes);
  map_->HandOver(std::get<HandOverMap>(*step).heir);
}

Task<void> Member::Invite(Invitation invitation) {
  const NodeId guest = invitation.member.node;
  const auto taken = co_await links_->Ask(guest, Begin(Word::kInvitation) + Encode(invitation));
  if (!taken) {
    if (std::exchange(told_, taken.error().message()) != told_) {
      base::LogWarning("cluster_invitation_refused", {{"node", guest.value()}, {"why", told_}});
    }
    co_return;
  }
  heard_[guest].pulse.map_life = invitation.member.life;  // Its next pulse will say so.
  map_->Change({{raft::MemberChange::Kind::kLearner, invitation.member}});
}

Task<Result<std::string>> Member::TakeInvitation(Invitation invitation) {
  if (invitation.member.node != self() || invitation.life_now != map_->self().life) {
    co_return Error(Errc::kExists, "this node has a different replica of the cluster map by now");
  }
  // The leader of the group that this node has left by force leads on for a moment, and takes the new member for a lost
  // one. The forced map is nowhere else.
  const raft::Snapshot& begun = journal_->memory().copy.snapshot;
  if ((map_->applied() < begun.index ? begun.members : map_->members()).voters == std::vector{map_->self()}) {
    co_return Error(Errc::kExists, "this node is the only voter of the cluster map");
  }
  CO_RETURN_IF_ERROR(co_await map_->Join(invitation.member));
  co_return std::string();
}

}  // namespace cluster::member
