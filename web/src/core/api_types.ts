// The types of the HTTP API. `make docs` generates this file from the declarations in src/admin/operations.

export interface Account {
  address: string;
  mails: number;
  bytes: number;
  mails_max: number;
  bytes_max: number;
  percent: number;
  own_mails_max: boolean;
  own_bytes_max: boolean;
  scram: boolean;
  locked: boolean;
  offboarded?: boolean;
  password: "own" | "directory" | "none";
}

export interface AccountFile {
  accounts: NewAccount[];
  lines: number[];
  errors: LineError[];
  ignored_columns: string[];
  aliases?: AliasOfFile[];
  notes?: string[];
  invitees?: Invitee[];
}

export interface AccountForwarding {
  address: string;
  forwarding: ForwardTarget[];
}

export interface Accounts {
  accounts: Account[];
  next?: string;
}

export interface Acl {
  address: string;
  team: boolean;
  grants: Grant[];
  groups?: GroupGrant[];
}

export interface AddedTeam {
  address: string;
  actions?: StepAction[];
  dry_run?: boolean;
  warnings?: string[];
}

export interface Address {
  address: string;
}

export interface AdministratorLogin {
  time: string;
  administrator: string;
  protocol: string;
  client: string;
}

export interface Affected {
  address: string;
  effects: ("must_enrol" | "needs_app_password" | "loses_protocol" | "loses_network")[];
  enrol_by?: string;
}

export interface Alias {
  address: string;
  targets: string[];
  warnings?: string[];
  pattern?: boolean;
  removed?: boolean;
}

export interface AliasOfFile {
  address: string;
  targets: string[];
  line: number;
}

export interface Aliases {
  aliases: Alias[];
  next?: string;
}

export interface AppPassword {
  name: string;
  scope: ("imap" | "pop3" | "smtp" | "sieve" | "jmap" | "dav")[];
  created: string;
  other_accounts: boolean;
  last_used?: string;
  last_client?: string;
  password?: string;
}

export interface AppPasswords {
  app_passwords: AppPassword[];
}

export interface ArchiveReplacement {
  examined: number;
  changed: number;
  left: number;
  next?: string;
  missing?: number;
  warnings?: string[];
}

export interface AttachmentSearch {
  state: "current" | "reading" | "failing";
  error?: string;
  documents: number;
  waiting_documents: number;
  incomplete_documents: number;
  waiting_mailboxes: number;
  size_bytes: number;
}

export interface Attempt {
  address: string;
  state:
    | "waiting"
    | "claimed"
    | "held"
    | "delivered"
    | "bounced"
    | "discarded"
    | "removed"
    | "expired"
    | "expanded"
    | "unknown";
  relay?: string;
  tls?: string;
  answer?: string;
  next_attempt?: string;
  sender_told?: boolean;
  hold?:
    | "quarantine"
    | "outgoing"
    | "site_script"
    | "administrator"
    | "moderator"
    | "withdrawn"
    | "lost_ticket"
    | "failed_archive_copy"
    | "failed_copy"
    | "unbounceable";
  outcome?: Outcome;
  next_in_seconds?: number;
}

export interface Audit {
  entries: AuditEntry[];
  next?: string;
}

export interface AuditEntry {
  time: string;
  actor: string;
  source: string;
  action: string;
  target: string;
  details: string;
  summary?: string;
  time_us?: number;
  change?: string;
  error?: string;
}

export interface BackupAccount {
  id: string;
  address: string;
  mails: number;
  bytes: number;
  state: "present" | "removed" | "purged" | "erased" | "unknown";
  current_address?: string;
}

export interface BackupAccounts {
  run: string;
  accounts: BackupAccount[];
  damaged?: boolean;
  next?: string;
}

export interface BackupFolder {
  name: string;
  mails: number;
  bytes: number;
}

export interface BackupFolders {
  run: string;
  mailboxes: BackupFolder[];
}

export interface BackupJob {
  id: string;
  started: string;
  started_by: string;
  kind: "run" | "drill" | "restore";
  state: "running" | "ok" | "incomplete" | "failed" | "interrupted";
  progress?: BackupProgress;
  messages: string[];
  restored?: BackupRestored;
}

export interface BackupMessage {
  uid: number;
  bytes: number;
  date: string;
  from: string;
  subject: string;
  damaged?: boolean;
}

export interface BackupMessages {
  run: string;
  mailbox: string;
  messages: BackupMessage[];
  next?: string;
}

export interface BackupOutcome {
  kind: "run" | "verify" | "drill";
  result: "ok" | "incomplete" | "failed" | "interrupted";
  began: string;
  ended: string;
  run?: string;
  problem?: string;
  node?: number;
  bytes: number;
  seconds: number;
  bytes_added: number;
  accounts: number;
  messages: number;
  is_encrypted: boolean;
  is_of_other_target: boolean;
}

export interface BackupProblem {
  problem:
    | "no_backup"
    | "run_failed"
    | "run_overdue"
    | "drill_failed"
    | "drill_overdue"
    | "verify_failed"
    | "paused"
    | "wrong_node"
    | "damaged"
    | "target_lost";
  text: string;
  is_warning: boolean;
}

export interface BackupProgress {
  step: string;
  unit: "bytes" | "items";
  done: number;
  total: number;
}

export interface BackupRestored {
  run?: string;
  address?: string;
  error?: string;
  imported?: number;
  bytes?: number;
  were_there?: number;
  deleted?: number;
  failed?: number;
  repaired?: number;
  account_created?: boolean;
  account_undeleted?: boolean;
  warnings?: string[];
  needs?: "confirm_erased" | "force";
}

export interface BackupRuns {
  runs: string[];
}

export interface BackupState {
  target: string;
  schedule: string;
  drill_schedule: string;
  time_zone?: string;
  is_encrypted: boolean;
  is_paused: boolean;
  node?: number;
  last_backup?: string;
  last_drill?: string;
  next_backup?: string;
  next_drill?: string;
  job?: BackupJob;
  problems: BackupProblem[];
  history: BackupOutcome[];
}

export interface BackupTimes {
  last_backup?: string;
  last_drill?: string;
}

export interface BlockedMove {
  partition: number;
  why: string;
  obstacle: string;
}

export interface BulkChange {
  changed: number;
  skipped: number;
  offboarded?: string[];
  errors: BulkError[];
  warnings: string[];
}

export interface BulkError {
  address: string;
  error: string;
}

export interface BulkInvitation {
  changed: number;
  skipped: number;
  offboarded?: string[];
  errors: BulkError[];
  warnings: string[];
  invitations: Invitation[];
}

export interface ChangedKeys {
  changed: string[];
}

export interface ChangedPolicy {
  second_factor: string;
  guessable_passwords: string;
  temporary_passwords: string;
  password_reset: string;
  notices: string;
  forwarding: string;
  from_check: string;
  imap: string;
  pop3: string;
  smtp: string;
  sieve: string;
  jmap: string;
  dav: string;
  feeds: string;
  receiving: string;
  recipients: string;
  sent_copy: string;
  login_networks: string;
  footer_text: string;
  footer_html: string;
  signature_text: string;
  signature_html: string;
  outside_mark: string;
  hide_client_ip: string;
  password_length: number | string;
  mails_per_hour: number | string;
  recipients_per_hour: number | string;
  enrolment_days: number | string;
  effective: PolicyValues;
  settings: PolicySetting[];
  affected: Affected[];
  next?: string;
  warnings: string[];
  silent_nodes: number;
}

export interface ClientPort {
  protocol: "imap" | "pop3" | "smtp";
  port: number;
  implicit_tls: boolean;
}

export interface ClientSettings {
  host: string;
  login: string;
  ports: ClientPort[];
  jmap_url?: string;
  dav_url?: string;
}

export interface Cluster {
  health: "ok" | "warning" | "critical";
  summary: string;
  cluster: string;
  node: number;
  map_leader: number;
  map_index: number;
  map_changes_members: boolean;
  serves_clients: number;
  is_spread: boolean;
  has_one_copy: boolean;
  needs_restart: boolean;
  needs_force: boolean;
  broken_links: number[][];
  nodes: ClusterNode[];
  partitions?: PartitionCounts;
  failure?: string;
  backups?: BackupTimes;
  preferred_zone?: string;
  blocked?: string[];
  excluded?: string;
  findings: SiteFinding[];
  warnings: string[];
  critical: string[];
  notes: string[];
}

export interface ClusterCheck {
  survives: boolean;
  accounts: number;
  losses: LossForecast[];
  warnings: string[];
}

export interface ClusterMap {
  cluster: string;
  index: number;
  digest: string;
  nodes: MapNode[];
  partitions: PartitionRange[];
  loads: PartitionLoad[];
}

export interface ClusterNode {
  node: number;
  weight: number;
  addresses: string[];
  zone: string;
  state: "active" | "draining" | "removed";
  hostname: string;
  is_this_node: boolean;
  is_linked: boolean;
  leads_map: boolean;
  map: "votes" | "follows" | "";
  copies?: number;
  should_have?: number;
  votes?: number;
  leads?: number;
  silent_seconds?: number;
  clock_behind_milliseconds?: number;
  replaced_by?: number;
  version?: string;
  trouble?: string;
  maintenance_until?: string;
  load?: NodeLoad;
  space?: Space;
  config_differs: string[];
}

export interface ClusterPlan {
  moves: ReplicaMove[];
  blocked: BlockedMove[];
}

export interface Colleague {
  address: string;
  name: string;
}

export interface Colleagues {
  colleagues: Colleague[];
}

export interface Collection {
  name: string;
  kind: "calendar" | "contacts";
  title: string;
  owner: string;
  team: boolean;
  hidden: boolean;
  level: "read" | "write" | "admin" | "owner";
  grants: CollectionGrant[];
}

export interface CollectionGrant {
  user: string;
  level: "none" | "freebusy" | "read" | "write" | "admin";
}

export interface CollectionReport {
  kind: "calendar" | "contacts";
  skipped?: "shared" | "gone";
  name: string;
  source_items: number;
  copied_items: number;
  left_out: number;
  compared: boolean;
  trouble: string;
  left_out_items: string[];
}

export interface Collections {
  collections: Collection[];
}

export interface Condition {
  field: "from" | "to" | "subject" | "list" | "body";
  test: "contains" | "lacks" | "is";
  value: string;
}

export interface Content {
  base64: string;
}

export interface Conversion {
  nodes: NodeConversion[];
  silent_nodes: number;
  warnings?: string[];
}

export interface CreatedAccount {
  address: string;
  mails: number;
  bytes: number;
  mails_max: number;
  bytes_max: number;
  percent: number;
  own_mails_max: boolean;
  own_bytes_max: boolean;
  scram: boolean;
  bypassed?: boolean;
  warnings?: string[];
}

export interface Credentials {
  address: string;
  password: string;
  code?: string;
}

export interface Day {
  health: "ok" | "warning" | "critical";
  quarters: Quarter[];
}

export interface Deleted {
  items: DeletedItem[];
  mails: number;
  bytes: number;
  next?: string;
}

export interface DeletedItem {
  id: number;
  what: "expunged" | "in_deleted_folder" | "discarded" | "expired" | "staged" | "folder";
  deleted: string;
  folder: string;
  date?: string;
  from?: string;
  subject?: string;
  uid?: number;
  bytes?: number;
  flags?: string[];
}

export interface DnsCheck {
  domain: string;
  records: DnsRecord[];
  has_key: boolean;
}

export interface DnsListOffer {
  name: string;
  purpose: string;
  terms: string;
  terms_url: string;
  discloses: ("client_addresses" | "sender_domains" | "link_domains")[];
  accepted: boolean;
  zones: DnsListZone[];
}

export interface DnsListZone {
  zone: string;
  points: number[];
  configured: boolean;
  state: "off" | "untested" | "working" | "refused" | "no_answer" | "no_test_entry" | "lists_everything";
  warning?: string;
}

export interface DnsLists {
  offers: DnsListOffer[];
  others: DnsListZone[];
  warnings?: string[];
}

export interface DnsRecord {
  record: string;
  name: string;
  type: string;
  value: string;
  optional?: boolean;
  state: "ok" | "missing" | "other" | "unknown";
  found: string;
  advice: string;
  warnings?: string[];
}

export interface Domain {
  domain: string;
  source: "configuration" | "command";
  directory: boolean;
  id?: string;
  alias_of?: string;
  archive?: string;
  renamed_to?: string;
  quota_bytes: number;
  quota_mails: number;
  quota_bytes_max: number;
  accounts_max: number;
  aliases_max: number;
  accounts?: number;
}

export interface DomainDetails {
  domain: string;
  source: "configuration" | "command";
  directory: boolean;
  id?: string;
  alias_of?: string;
  archive?: string;
  renamed_to?: string;
  quota_bytes: number;
  quota_mails: number;
  quota_bytes_max: number;
  accounts_max: number;
  aliases_max: number;
  accounts: number;
}

export interface DomainRemoved {
  domain: string;
  warnings: string[];
}

export interface DomainRename {
  domain: string;
  to: string;
  state: "planned" | "running" | "done";
  accounts: number;
  accounts_left: number;
  aliases?: number;
  lists?: number;
  roles?: number;
  tokens?: number;
  obstacles: string[];
  has_key: boolean;
  configuration_keys: string[];
}

export interface Domains {
  domains: Domain[];
  next?: string;
}

export type Empty = Record<string, never>;

export interface Ended {
  address: string;
  sessions_ended: number;
  silent_nodes: number;
  warnings?: string[];
}

export interface ErasingNode {
  node: number;
  percent: number;
  trouble: string;
}

export interface Erasure {
  address: string;
  id: string;
  since: string;
  step: "removing" | "overwriting";
  waits_for: number[];
  warnings?: string[];
}

export interface Erasures {
  erasures: Erasure[];
  nodes: ErasingNode[];
}

export interface ExportPage {
  accounts_searched: number;
  accounts: number;
  warnings?: string[];
  next?: string;
  pieces: ExportPiece[];
  manifest: string;
}

export interface ExportPiece {
  file: string;
  base64: string;
  is_last: boolean;
}

export interface FactorChoices {
  totp: boolean;
  passkeys: string[];
  challenge: string;
}

export interface Feed {
  id: string;
  calendar: string;
  created: string;
}

export interface Feeds {
  feeds: Feed[];
}

export interface FilledFooter {
  text: string;
  html: string;
}

export interface FilterModel {
  spam: number;
  good: number;
  in_use?: SiteModel;
  previous?: SiteModel;
  paused: boolean;
  outcome: "too_few_labels" | "too_few_held_out" | "nothing_new" | "worse" | "paused" | "took_over";
  comparison?: ModelComparison;
  strangers?: StrangerThreshold;
}

export interface FindingDetail {
  text: string;
  nodes: number[];
}

export interface Flood {
  address: string;
  active: boolean;
  folder: string;
  began?: string;
  senders?: number;
}

export interface Folder {
  name: string;
  exists: boolean;
  subscribed: boolean;
  id?: string;
  use?: string;
  uid_validity?: number;
  uid_next?: number;
  mails?: number;
  bytes?: number;
  era?: number;
}

export interface FolderReport {
  source_mails: number;
  source_bytes: number;
  copied_mails: number;
  missing_mails: number;
  missing_bytes: number;
  left_out: number;
  folder: string;
  mailbox: string;
  skipped?: "shared" | "excluded" | "gone";
  view: boolean;
  compared: boolean;
  mails_here: number;
  trouble: string;
  left_out_mails: LeftOutMail[];
}

export interface Folders {
  mailboxes: Folder[];
  uidl_format: string;
  export_id: string;
  next?: string;
}

export interface ForgottenIds {
  domain: string;
  accounts: number;
}

export interface Forward {
  to: string[];
  keep: boolean;
}

export interface ForwardSettings {
  to?: string[];
  keep?: boolean;
}

export interface ForwardTarget {
  to: string;
  source: "console" | "script" | "alias" | "file" | "directory" | "bcc" | "reply_to";
  name: string;
  outside: boolean;
  by_administrator: boolean;
  state: "active" | "locked" | "forbidden" | "reassigned";
}

export interface FoundMail {
  state:
    | "delivered"
    | "filed"
    | "junk"
    | "trash"
    | "own"
    | "deleted"
    | "discarded"
    | "expired"
    | "quarantined"
    | "held"
    | "arriving"
    | "deferred"
    | "refused"
    | "removed"
    | "forwarded"
    | "gone"
    | "not_found"
    | "accepted"
    | "sending"
    | "sent"
    | "bounced"
    | "withdrawn"
    | "moderated"
    | "failed";
  time: string;
  from: string;
  subject: string;
  to?: string;
  folder?: string;
  rule?: string;
  detail?: string;
  next_attempt?: string;
  deleted?: string;
  queue_id?: string;
  uid?: number;
  deleted_id?: number;
  reasons?: string[];
  may_release?: boolean;
  warnings?: string[];
}

export interface FoundMails {
  mails: FoundMail[];
  more: boolean;
  incomplete: boolean;
}

export interface Grant {
  user: string;
  rights: string;
  folder?: string;
  folder_only?: boolean;
  groups?: string[];
}

export interface Granted {
  user: string;
  rights: string;
  folder?: string;
  folder_only?: boolean;
  groups?: string[];
  shown_as: string;
  except: string[];
}

export interface GroupGrant {
  group: string;
  rights?: string;
  members?: number;
  warnings?: string[];
}

export interface Handover {
  address: string;
  to: string;
  folder: string;
  mails: number;
  copied: number;
  total: number;
  over_quota: boolean;
  warnings?: string[];
  next?: string;
}

export interface Hold {
  name: string;
  id: string;
  kind: "account" | "removed_account" | "domain";
  reason: string;
  placed_by: string;
  placed_at: string;
  warnings?: string[];
}

export interface Holds {
  holds: Hold[];
  next?: string;
}

export interface ImportError {
  index: number;
  error: string;
}

export interface ImportedAccounts {
  created: number;
  existing: number;
  errors: ImportError[];
  offboarded?: string[];
  warnings?: string[];
}

export interface ImportedAliases {
  created: number;
  existing: number;
  errors: ImportError[];
  warnings?: string[];
  unknown_targets?: string[];
}

export interface Invitation {
  address: string;
  link: string;
  expires: string;
  sent_to?: string;
}

export interface Invitee {
  address: string;
  to?: string;
}

export interface JoinToken {
  token: string;
  addresses: string[];
}

export interface Key {
  domain: string;
  selector: string;
  type: "rsa" | "ed25519";
  state: "waiting" | "signing" | "old";
  made: string;
  record_name: string;
  record: string;
  dns: "ok" | "missing" | "other" | "unknown" | "not asked";
  signs_since?: string;
  record_can_go?: string;
  found?: string;
  configured?: boolean;
  new?: boolean;
  began?: boolean;
}

export interface KeyName {
  domain: string;
  selector: string;
}

export interface Keys {
  keys: Key[];
  without_key?: string[];
  warnings?: string[];
}

export interface LeftOut {
  folders: LeftOutFolder[];
}

export interface LeftOutFolder {
  folder: string;
  uids: string;
  error: string;
}

export interface LeftOutMail {
  uid: number;
  reason: string;
  bytes?: number;
  date?: string;
  from?: string;
  subject?: string;
}

export interface LineError {
  line: number;
  error: string;
}

export interface LinkToken {
  token: string;
}

export interface LinkUse {
  token: string;
  password: string;
  code?: string;
}

export interface LinkUsed {
  address: string;
  second_factor?: FactorChoices;
}

export interface List {
  address: string;
  members: string[];
  senders: string[];
  owners: string[];
  unsubscribed: string[];
  members_only: boolean;
  list_fields: boolean;
  moderation: "nobody" | "non-members" | "everybody";
  owner: string;
  name: string;
  external_id: string;
  warnings?: string[];
  removed?: boolean;
}

export interface ListedForward {
  to: string;
  source: "console" | "script" | "alias" | "file" | "directory" | "bcc" | "reply_to";
  name: string;
  outside: boolean;
  by_administrator: boolean;
  state: "active" | "locked" | "forbidden" | "reassigned";
  address: string;
}

export interface ListedForwards {
  forwarding: ListedForward[];
  next?: string;
}

export interface ListedPerson {
  address: string;
  name: string;
  locked: boolean;
  team: boolean;
  offboarded?: boolean;
  mails: number;
  bytes: number;
  percent: number;
  mails_max: number;
  bytes_max: number;
  role?: "user" | "helpdesk" | "domain-admin" | "admin";
  second_factor?: boolean;
  protects_mail?: boolean;
  enrol_by?: string;
  last_login?: string;
}

export interface ListedSender {
  sender: string;
  opinion?: "good" | "bad";
  user?: string;
}

export interface Lists {
  lists: List[];
  next?: string;
}

export interface Locked {
  address: string;
  sessions_ended: number;
  silent_nodes: number;
  warnings?: string[];
  locked: boolean;
  forwarding?: ForwardTarget[];
}

export interface LogStatus {
  entries_committed: number;
  proposals_pending: number;
  snapshots_written: number;
  snapshot_bytes_written: number;
  replayed_entries: number;
  damaged_entries: number;
  tail_entries: number;
  body_cache_bytes: number;
  bodies_from_memory: number;
  bodies_from_disk: number;
}

export interface Login {
  token: string;
  expires: string;
}

export interface Logins {
  logins: RecentLogin[];
  failed_logins: RecentLogin[];
  last_login?: string;
}

export interface LossForecast {
  zone?: string;
  nodes: number[];
  survives: boolean;
  accounts_stopped: number;
  partitions_stopped: number;
  stops_map: boolean;
  rebuild: "fits" | "no_room" | "no_node";
}

export interface MapNode {
  node: number;
  weight: number;
  addresses: string[];
  zone: string;
  state: "active" | "draining" | "removed";
}

export interface Me {
  name: string;
  role: "user" | "helpdesk" | "domain-admin" | "admin";
  domains: string[];
  address?: string;
  required_step?: "change_password" | "add_second_factor";
  enrol_by?: string;
}

export interface Membership {
  team: string;
  may_search: boolean;
  may_send: boolean;
}

export interface Memberships {
  teams: Membership[];
}

export interface MessageCopy {
  address: string;
  place: "folder" | "deleted" | "queue";
  mail_id: string;
  folder?: string;
  read?: boolean;
}

export interface Migration {
  address: string;
  login: string;
  state: "waiting" | "checking" | "checked" | "fetching" | "following" | "finishing" | "done" | "failed";
  mails: number;
  bytes: number;
  mails_total: number;
  bytes_total: number;
  left_out: number;
  trouble: string;
  first_login?: string;
  last_round?: string;
  paused_until?: string;
  fits?: boolean;
}

export interface MigrationReport {
  source_mails: number;
  source_bytes: number;
  copied_mails: number;
  missing_mails: number;
  missing_bytes: number;
  left_out: number;
  address: string;
  dry_run: boolean;
  outcome: "complete" | "left_out" | "unfinished";
  folders: FolderReport[];
  quota: QuotaFit;
  migration: Migration;
  collections?: CollectionReport[];
}

export interface MigrationRoom {
  room_bytes: number;
}

export interface MigrationSummary {
  site_login: boolean;
  states: Record<string, number>;
  stuck: number;
  mails: number;
  bytes: number;
  mails_total: number;
  bytes_total: number;
  left_out: number;
}

export interface Migrations {
  accounts: Migration[];
  next?: string;
}

export interface ModelComparison {
  time: string;
  good: number;
  spam: number;
  reference: number;
  doubtful: number;
  built_in: ModelErrors;
  in_use: ModelErrors;
  candidate: ModelErrors;
}

export interface ModelErrors {
  good_in_junk: number;
  spam_missed: number;
  reference_in_junk: number;
}

export interface Name {
  name: string;
}

export interface NewAccount {
  address: string;
  password?: string;
  password_hash?: string;
  name?: string;
  given_name?: string;
  family_name?: string;
  title?: string;
  department?: string;
  company?: string;
  phone?: string;
  mobile?: string;
  quota_bytes?: number;
  locked?: boolean;
}

export interface NewAppPassword {
  name: string;
  scope: ("imap" | "pop3" | "smtp" | "sieve" | "jmap" | "dav")[];
  created: string;
  other_accounts: boolean;
  last_used?: string;
  last_client?: string;
  password: string;
}

export interface NewFactor {
  address: string;
  secret?: string;
  recovery_codes?: string[];
}

export interface NewFeed {
  id: string;
  calendar: string;
  created: string;
  url: string;
}

export interface NewToken {
  name: string;
  role: "user" | "helpdesk" | "domain-admin" | "admin";
  domains: string[];
  created: string;
  origin: "account" | "command" | "login" | "unknown";
  creator?: string;
  parent?: string;
  account?: string;
  expires?: string;
  last_used?: string;
  last_client?: string;
  token: string;
}

export interface NextHop {
  hop: string;
  tls: string;
  username: string;
}

export interface NodeConversion {
  node: number;
  hostname: string;
  state: "not_started" | "running" | "stopped" | "done";
  total_bytes: number;
  done_bytes: number;
  converted: number;
  damaged: number;
  pending: number;
  obstacle?: string;
}

export interface NodeLoad {
  busy_percent: number;
  changes_per_second: number;
  connections: number;
  volume_used_bytes: number;
  volume_bytes: number;
}

export interface NodeStorage {
  hostname: string;
  backup: "recent" | "old" | "never" | "unknown";
  last_backup?: string;
  deleted_bytes: number;
  held_bytes: number;
}

export interface Note {
  key: string;
  note: string;
  critical?: boolean;
  elsewhere?: boolean;
}

export interface Offboarded {
  address: string;
  dry_run: boolean;
  actions: StepAction[];
  failed: boolean;
  warnings: string[];
  handover?: Handover;
  next?: string;
}

export interface OpenApiDocument {
  openapi: string;
}

export interface Outcome {
  text: string;
  status?: string;
  account?: string;
  remote?: boolean;
  cut?: boolean;
  hold?:
    | "quarantine"
    | "outgoing"
    | "site_script"
    | "administrator"
    | "moderator"
    | "withdrawn"
    | "lost_ticket"
    | "failed_archive_copy"
    | "failed_copy"
    | "unbounceable";
  filing?: "junk" | "discarded" | "inbox" | "actions";
  cause?: "script_limit" | "forged_sender" | "loop" | "automatic" | "spam" | "unverified" | "non_member" | "moderated";
  failed_copy?: "archive" | "sent_mail";
  actions?: OutcomeAction[];
  actions_left_out?: number;
}

export interface OutcomeAction {
  kind:
    | "keep"
    | "fileinto"
    | "redirect"
    | "discard"
    | "reject"
    | "vacation"
    | "notify"
    | "failure"
    | "text"
    | "warning"
    | "calendar";
  target?: string;
  detail?: string;
  rule?: string;
  place?: string;
  result?: string;
  refused?: boolean;
  of_site?: boolean;
}

export interface Overview {
  address: string;
  role: "user" | "helpdesk" | "domain-admin" | "admin";
  domains: string[];
  locked: boolean;
  second_factor: boolean;
  aliases: string[];
  shared_aliases: string[];
  configured_aliases: string[];
  lists: string[];
  reaches: ReachedFolder[];
  grants: Grant[];
  groups: GroupGrant[];
  send_as: string[];
  sent_as_by: string[];
  forwarding: ForwardTarget[];
  search_right?: boolean;
  offboarded?: boolean;
  owned_lists?: string[];
  app_passwords: AppPassword[];
  feeds: Feed[];
  sessions: Session[];
  console_logins: number;
  tokens: Token[];
  created_tokens: Token[];
  silent_nodes: number;
  warnings?: string[];
}

export interface OwnedLists {
  lists: List[];
}

export interface PartitionCounts {
  all: number;
  led_here: number;
  led: number;
  leaderless: number;
  here: number;
  safe: number;
  settled: number;
  replicas_min: number;
}

export interface PartitionLoad {
  partition: number;
  bytes: number;
  bytes_per_second: number;
}

export interface PartitionRange {
  kind: "mailboxes" | "queue";
  first: number;
  last: number;
  home: number;
  copies: number[];
  is_closing: boolean;
  is_unused?: boolean;
}

export interface Passkey {
  name: string;
  id: string;
  host: string;
  created: string;
  last_used?: string;
}

export interface PasswordLink {
  address: string;
  purpose: "invitation" | "reset" | "confirmation";
  password_length: number;
}

export interface PasswordSet {
  address: string;
  forwarding?: ForwardTarget[];
  warnings?: string[];
  sessions_ended?: number;
  silent_nodes?: number;
  app_passwords_revoked?: number;
}

export interface People {
  accounts: ListedPerson[];
  total: number;
  csv?: string;
  next?: string;
}

export interface Person {
  address: string;
  mails: number;
  bytes: number;
  mails_max: number;
  bytes_max: number;
  percent: number;
  own_mails_max: boolean;
  own_bytes_max: boolean;
  scram: boolean;
  locked: boolean;
  offboarded?: boolean;
  password: "own" | "directory" | "none";
  id?: string;
  name: string;
  given_name: string;
  family_name: string;
  external_id: string;
  title?: string;
  department?: string;
  company?: string;
  phone?: string;
  mobile?: string;
  user_name?: string;
  deprovisioned: boolean;
  role: "user" | "helpdesk" | "domain-admin" | "admin";
  domains: string[];
  former_addresses: string[];
  administrator_logins: AdministratorLogin[];
  forwarding?: ForwardTarget[];
}

export interface PersonDecided {
  address: string;
  warnings: string[];
}

export interface Policy {
  second_factor: string;
  guessable_passwords: string;
  temporary_passwords: string;
  password_reset: string;
  notices: string;
  forwarding: string;
  from_check: string;
  imap: string;
  pop3: string;
  smtp: string;
  sieve: string;
  jmap: string;
  dav: string;
  feeds: string;
  receiving: string;
  recipients: string;
  sent_copy: string;
  login_networks: string;
  footer_text: string;
  footer_html: string;
  signature_text: string;
  signature_html: string;
  outside_mark: string;
  hide_client_ip: string;
  password_length: number | string;
  mails_per_hour: number | string;
  recipients_per_hour: number | string;
  enrolment_days: number | string;
  effective: PolicyValues;
  settings: PolicySetting[];
}

export interface PolicySetting {
  name: string;
  source: "configuration" | "site" | "domain" | "account";
  inherited: number | string;
  loosest: number | string;
  exception: boolean;
}

export interface PolicyValues {
  second_factor: "nobody" | "enrolled" | "administrators" | "everybody";
  forwarding: "allowed" | "reported" | "forbidden";
  guessable_passwords: "allowed" | "forbidden";
  password_reset: "allowed" | "forbidden";
  imap: "allowed" | "forbidden";
  pop3: "allowed" | "forbidden";
  smtp: "allowed" | "forbidden";
  sieve: "allowed" | "forbidden";
  jmap: "allowed" | "forbidden";
  dav: "allowed" | "forbidden";
  feeds: "allowed" | "forbidden";
  receiving: "allowed" | "forbidden";
  temporary_passwords: "off" | "on";
  notices: "off" | "on";
  from_check: "off" | "on";
  hide_client_ip: "off" | "on";
  recipients: "anybody" | "colleagues";
  outside_mark: "off" | "webmail" | "subject";
  sent_copy: string;
  login_networks: string;
  footer_text: string;
  footer_html: string;
  signature_text: string;
  signature_html: string;
  enrolment_days: number;
  password_length: number;
  mails_per_hour: number;
  recipients_per_hour: number;
}

export interface Preference {
  health: "ok" | "warning" | "critical";
  summary: string;
  cluster: string;
  node: number;
  map_leader: number;
  map_index: number;
  map_changes_members: boolean;
  serves_clients: number;
  is_spread: boolean;
  has_one_copy: boolean;
  needs_restart: boolean;
  needs_force: boolean;
  broken_links: number[][];
  nodes: ClusterNode[];
  partitions?: PartitionCounts;
  failure?: string;
  backups?: BackupTimes;
  preferred_zone?: string;
  blocked?: string[];
  excluded?: string;
  findings: SiteFinding[];
  warnings: string[];
  critical: string[];
  notes: string[];
  risk?: string;
}

export interface Preview {
  from: string;
  to: string;
  subject: string;
  text: string;
  links: string[];
  attachments: string[];
}

export interface Problem {
  type: string;
  title: string;
  detail: string;
  code: string;
  status: number;
}

export interface Purged {
  address: string;
  id: string;
  warnings?: string[];
}

export interface Quarantine {
  mails: QuarantinedMail[];
  next?: string;
  missing?: number;
  warnings?: string[];
}

export interface QuarantinedMail {
  address: string;
  id: string;
  sender: string;
  queued_at: string;
  why: string;
  bytes: number;
  reasons: string[];
  may_release: boolean;
  from?: string;
  subject?: string;
}

export interface Quarter {
  time: string;
  received: number;
  sent: number;
  judged: number;
  spam: number;
  queue_age_seconds?: number;
  volume_permille?: number;
}

export interface Queue {
  mails: QueuedMail[];
  examined: number;
  next?: string;
  missing?: number;
  warnings?: string[];
}

export interface QueueChange {
  id?: string;
  examined?: number;
  changed?: number;
  left?: number;
  with_others?: number;
  pauses_ended?: number;
  under_hold?: number;
  warnings?: string[];
  waiting_posts?: number;
  quarantined?: number;
  kept_for_archive?: number;
  next?: string;
  missing?: number;
}

export interface QueueGroup {
  paused_seconds?: number;
  pause_reason?: string;
  key: string;
  last_answer: string;
  mails: number;
  bytes: number;
  waiting: number;
  claimed: number;
  held: number;
  mails_by_age: number[];
  oldest?: string;
  next_attempt?: string;
  oldest_seconds?: number;
  due_in_seconds?: number;
}

export interface QueueStatus {
  mails: number;
  bytes: number;
  recipients_waiting: number;
  recipients_claimed: number;
  recipients_held: number;
  destinations: number;
  destinations_paused: number;
  missing?: number;
  warnings?: string[];
}

export interface QueueSummary {
  by: "destination" | "sender" | "class" | "hold";
  ages: string[];
  total: QueueGroup;
  groups: QueueGroup[];
  group_count: number;
  rest?: QueueGroup;
  missing?: number;
  warnings?: string[];
}

export interface QueuedMail {
  id: string;
  mail_id: string;
  queued_at: string;
  sender: string;
  class: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
  age_seconds: number;
  bytes: number;
  waiting: number;
  claimed: number;
  held: number;
  delivered: number;
  bounced: number;
  holds: (
    | "quarantine"
    | "outgoing"
    | "site_script"
    | "administrator"
    | "moderator"
    | "withdrawn"
    | "lost_ticket"
    | "failed_archive_copy"
    | "failed_copy"
    | "unbounceable"
  )[];
  subject?: string;
  next_attempt?: string;
  due_in_seconds?: number;
  verdict?: Verdict;
  recipients: number;
  first_recipients: QueuedRecipient[];
  last_answer?: string;
}

export interface QueuedMailDetails {
  id: string;
  mail_id: string;
  queued_at: string;
  sender: string;
  class: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
  age_seconds: number;
  bytes: number;
  waiting: number;
  claimed: number;
  held: number;
  delivered: number;
  bounced: number;
  holds: (
    | "quarantine"
    | "outgoing"
    | "site_script"
    | "administrator"
    | "moderator"
    | "withdrawn"
    | "lost_ticket"
    | "failed_archive_copy"
    | "failed_copy"
    | "unbounceable"
  )[];
  subject?: string;
  next_attempt?: string;
  due_in_seconds?: number;
  verdict?: Verdict;
  received_at: string;
  client_ip: string;
  helo: string;
  account: string;
  protocol: string;
  origin?: string;
  owner?: string;
  recipients: QueuedRecipient[];
}

export interface QueuedRecipient {
  paused_seconds?: number;
  pause_reason?: string;
  address: string;
  destination: string;
  last_answer: string;
  state: "waiting" | "claimed" | "held" | "delivered" | "bounced";
  attempts: number;
  hold?:
    | "quarantine"
    | "outgoing"
    | "site_script"
    | "administrator"
    | "moderator"
    | "withdrawn"
    | "lost_ticket"
    | "failed_archive_copy"
    | "failed_copy"
    | "unbounceable";
  role?:
    | "addressee"
    | "list_post"
    | "list_rest"
    | "list_member"
    | "archive"
    | "addressed_archive"
    | "policy_copy"
    | "team_sent_copy"
    | "forwarded"
    | "returned";
  next_attempt?: string;
  due_in_seconds?: number;
}

export interface QuotaFit {
  mails: number;
  bytes: number;
  mails_max: number;
  bytes_max: number;
  fits: boolean;
}

export interface ReachedFolder {
  owner: string;
  rights: string;
  team: boolean;
  folder?: string;
  groups?: string[];
}

export interface Reason {
  name: string;
  weight: number;
  detail?: string;
}

export interface ReasonCount {
  name: string;
  mails: number;
  spam: number;
  false_positives: number;
  false_negatives: number;
}

export interface Reasons {
  total: ReasonCount;
  reasons: ReasonCount[];
}

export interface RecentLogin {
  time: string;
  protocol: string;
  client: string;
}

export interface Recovery {
  took_milliseconds: number;
  blocks_scanned: number;
  records_found: number;
  corruption_count: number;
  torn_tail: boolean;
  ambiguous_tail: boolean;
  corruptions: string[];
}

export interface RecoveryAddress {
  address: string;
  recovery_address: string;
  confirmed: boolean;
  invitation_expires?: string;
}

export interface Released {
  address: string;
  id: string;
}

export interface Reloaded {
  changed: string[];
  need_restart: string[];
  config_differs?: string[];
  warnings?: Warning[];
}

export interface Removed {
  address: string;
  sessions_ended: number;
  silent_nodes: number;
  warnings?: string[];
  aliases?: string[];
  alias_count?: number;
  id: string;
  kept_days: number;
}

export interface RemovedAccount {
  address: string;
  id: string;
  name: string;
  removed: string;
  expires?: string;
  replaced: boolean;
  address_taken: boolean;
  mails: number;
  bytes: number;
}

export interface RemovedAccounts {
  accounts: RemovedAccount[];
  keep_days: number;
  next?: string;
}

export interface RemovedFactor {
  address: string;
  warnings?: string[];
}

export interface Renamed {
  address: string;
  former_address: string;
  warnings?: string[];
  sessions_ended?: number;
  silent_nodes?: number;
}

export interface ReplicaMove {
  move: string;
  why: string;
  partition: number;
  from: number[];
  to: number[];
}

export interface ReportedSource {
  ip: string;
  dkim_domain: string;
  spf_domain: string;
  dkim: boolean;
  spf: boolean;
  mails: number;
  blocked: number;
}

export interface Reports {
  reports: number;
  other_mails: number;
  sources: ReportedSource[];
  tls: TlsResult[];
}

export interface ReturnedAccount {
  address: string;
  id: string;
  locked: boolean;
  mails: number;
  warnings?: string[];
}

export interface RevokedAppPassword {
  name: string;
  silent_nodes: number;
  warnings?: string[];
}

export interface RevokedGrant {
  user: string;
  rights?: string;
  folder?: string;
  warnings?: string[];
}

export interface RevokedToken {
  name: string;
  warnings?: string[];
}

export interface Role {
  address: string;
  role: "user" | "helpdesk" | "domain-admin" | "admin";
  domains: string[];
  warnings?: string[];
  sessions_ended?: number;
  silent_nodes?: number;
}

export interface Roles {
  roles: Role[];
  next?: string;
}

export interface Rule {
  name: string;
  target: string;
  match: "all" | "any";
  conditions: Condition[];
  action: "move" | "flag" | "read" | "forward" | "discard";
}

export interface RuleSettings {
  name?: string;
  target?: string;
  match: "all" | "any";
  conditions: Condition[];
  action: "move" | "flag" | "read" | "forward" | "discard";
}

export interface Rules {
  vacation?: Vacation;
  forward?: Forward;
  rules: Rule[];
  rules_version: string;
  suspended: boolean;
  included: boolean;
  own_script?: string;
  own_script_replies?: boolean;
}

export interface Safety {
  open: SafetyItem[];
  notes: SafetyItem[];
}

export interface SafetyItem {
  code: string;
  subject: string;
  problem: string;
  step: string;
  record?: SafetyRecord;
  commands: string[];
}

export interface SafetyRecord {
  name: string;
  type: string;
  value: string;
}

export interface ScheduledChange {
  id: string;
  account: string;
}

export interface ScheduledHold {
  address: string;
  held: number;
}

export interface ScheduledMail {
  id: string;
  account: string;
  sender: string;
  subject: string;
  created: string;
  send_at: string;
  state: "scheduled" | "sending" | "held";
  hold?: "locked" | "removed" | "sender" | "restored" | "refused" | "administrator";
  reason: string;
  first_recipients: string[];
  recipients: number;
  bytes: number;
}

export interface ScheduledMails {
  mails: ScheduledMail[];
  next?: string;
}

export interface SearchHit {
  address: string;
  folder: string;
  received: string;
  from: string;
  to: string;
  subject: string;
  bytes: number;
  is_deleted: boolean;
  is_of_removed_account: boolean;
}

export interface SearchHits {
  accounts_searched: number;
  accounts: number;
  warnings?: string[];
  next?: string;
  mails: SearchHit[];
}

export interface SearchRight {
  address: string;
  is_granted: boolean;
  domains: string[];
  granted_by?: string;
  granted_at?: string;
}

export interface SearchRights {
  rights: SearchRight[];
  next?: string;
}

export interface SecondFactor {
  totp: boolean;
  passkeys: Passkey[];
  recovery_codes_left: number;
  app_passwords_only: boolean;
  required: boolean;
  enrol_by?: string;
  app_passwords_by_policy: boolean;
  protects_mail: boolean;
}

export interface Secured {
  address: string;
  dry_run: boolean;
  actions: StepAction[];
  failed: boolean;
  warnings: string[];
  password?: string;
}

export interface SendAs {
  address: string;
  user: string;
}

export interface SendAsRights {
  rights: SendAs[];
}

export interface Sender {
  sender: string;
  opinion: "good" | "bad";
  user?: string;
}

export interface Senders {
  senders: Sender[];
}

export interface ServedCertificate {
  names: string[];
  until: string;
}

export interface Serving {
  domains: string[];
  relay_domains: string[];
  accounts?: number;
  has_more_accounts: boolean;
  awaits_join: boolean;
  certificate: string;
  certificate_until?: string;
  certificates: ServedCertificate[];
}

export interface Session {
  address: string;
  protocol: string;
  client: string;
  since: string;
  tls: boolean;
  node: string;
  administrator?: string;
}

export interface Sessions {
  sessions: Session[];
  silent_nodes: number;
  warnings?: string[];
  next?: string;
}

export interface Setting {
  key: string;
  values: string[];
}

export interface Settings {
  settings: Setting[];
  next_hops: NextHop[];
}

export interface SharedKey {
  key: string;
  text: string;
  files: string[];
  differs: boolean;
}

export interface SharedKeys {
  keys: SharedKey[];
}

export interface SiteFinding {
  code: string;
  subject: string;
  since: string;
  meaning: string;
  remedy: string;
  severity: "critical" | "warning" | "note";
  details: FindingDetail[];
}

export interface SiteModel {
  spam: number;
  good: number;
  number: number;
  trained_at: string;
}

export interface Space {
  mail_bytes?: number;
  deleted_bytes?: number;
  queued_bytes: number;
  used_bytes: number;
  saved_bytes?: number;
  capacity_bytes: number;
  limit_bytes: number;
  room_bytes: number;
  forecast: "unknown" | "steady" | "growing" | "full";
  measured_seconds: number;
  bytes_per_day?: number;
  full_in_seconds?: number;
  used_by_day: number[];
}

export interface Status {
  health: "ok" | "warning" | "critical";
  summary: string;
  version: string;
  hostname: string;
  uptime_seconds: number;
  sessions: Record<string, number>;
  volume: VolumeStatus;
  recovery: Recovery;
  log: LogStatus;
  queue: QueueStatus;
  serving?: Serving;
  cluster?: Cluster;
  space?: Space;
  backups?: BackupTimes;
  attachment_search?: AttachmentSearch;
  findings: SiteFinding[];
  warnings: Warning[];
  notes: Note[];
}

export interface StepAction {
  action:
    | "lock"
    | "password"
    | "sessions"
    | "console_logins"
    | "app_passwords"
    | "tokens"
    | "created_tokens"
    | "role"
    | "queue"
    | "second_factors"
    | "recovery_codes"
    | "recovery_address"
    | "rules"
    | "forwarding"
    | "lists"
    | "aliases"
    | "rights_held"
    | "rights_given"
    | "send_as"
    | "share"
    | "forward"
    | "reply"
    | "handover"
    | "remove"
    | "invitations"
    | "scheduled"
    | "identities"
    | "senders"
    | "convert"
    | "feeds"
    | "calendars_given"
    | "calendars_held"
    | "meetings"
    | "cancel_meetings"
    | "list_members";
  items: string[];
  count?: number;
  error?: string;
}

export interface StoppedForwarding {
  address: string;
  forwarding: ForwardTarget[];
  stopped: ForwardTarget[];
  warnings: string[];
}

export interface Storage {
  nodes: NodeStorage[];
  is_cluster: boolean;
  silent_nodes: number;
  warnings?: string[];
}

export interface StrangerThreshold {
  points: number;
  source: "usual" | "earned" | "configured";
  good: number;
  evidence: ThresholdEvidence[];
}

export interface Team {
  address: string;
  mails: number;
  bytes: number;
  members: string[];
}

export interface Teams {
  teams: Team[];
  next?: string;
}

export interface ThresholdEvidence {
  points: number;
  good_in_junk: number;
  spam_gained: number;
}

export interface TlsResult {
  reporter: string;
  failure: string;
  host: string;
  advice: string;
  sessions: number;
}

export interface Token {
  name: string;
  role: "user" | "helpdesk" | "domain-admin" | "admin";
  domains: string[];
  created: string;
  origin: "account" | "command" | "login" | "unknown";
  creator?: string;
  parent?: string;
  account?: string;
  expires?: string;
  last_used?: string;
  last_client?: string;
  token?: string;
}

export interface Tokens {
  tokens: Token[];
}

export interface TotpSecret {
  address: string;
  secret: string;
  recovery_codes?: string[];
}

export interface Trace {
  mails: TracedMail[];
  more: boolean;
  next?: string;
  scheduled?: ScheduledMail[];
  silent_nodes?: number[];
  warnings?: string[];
}

export interface TracedEvent {
  time: string;
  time_us: number;
  event:
    | "attempt"
    | "hold"
    | "release"
    | "release_by_user"
    | "requeue"
    | "reclass"
    | "judged"
    | "expire"
    | "remove"
    | "moved_to_junk"
    | "withdrawn"
    | "withdrawal_undone"
    | "approved"
    | "rejected";
  class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
  verdict?: Verdict;
  recipients?: Attempt[];
  notice?: string;
  mail_id?: string;
  reason?: string;
  withdrawal?: string;
  by?: string;
  accounts?: string[];
}

export interface TracedMail {
  time?: string;
  mail_id?: string;
  queue_id?: string;
  sender?: string;
  header_from?: string;
  subject?: string;
  client_ip?: string;
  helo?: string;
  account?: string;
  protocol?: string;
  notice_about?: string;
  footer?:
    | "added"
    | "present"
    | "signed"
    | "invitation"
    | "report"
    | "resent"
    | "no_text"
    | "too_large"
    | "malformed"
    | "restyled";
  rule_of?: string;
  time_us?: number;
  bytes?: number;
  path?: "direct" | "queue" | "retention";
  class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
  aliases?: string[];
  verdict?: Verdict;
  recipients: TracedRecipient[];
  events: TracedEvent[];
  more_events?: boolean;
}

export interface TracedRecipient {
  paused_seconds?: number;
  pause_reason?: string;
  address: string;
  attempts: number;
  now?:
    | "waiting"
    | "claimed"
    | "held"
    | "delivered"
    | "bounced"
    | "discarded"
    | "removed"
    | "expired"
    | "expanded"
    | "unknown";
  original?: string;
  answer?: string;
  ended?: string;
  destination?: string;
  next_attempt?: string;
  hold?:
    | "quarantine"
    | "outgoing"
    | "site_script"
    | "administrator"
    | "moderator"
    | "withdrawn"
    | "lost_ticket"
    | "failed_archive_copy"
    | "failed_copy"
    | "unbounceable";
  outcome?: Outcome;
  rejected?: boolean;
  replaced_by?: string;
  role?:
    | "addressee"
    | "list_post"
    | "list_rest"
    | "list_member"
    | "archive"
    | "addressed_archive"
    | "policy_copy"
    | "team_sent_copy"
    | "forwarded"
    | "returned";
  next_in_seconds?: number;
}

export interface Undeleted {
  address: string;
  folders: UndeletedFolder[];
  left: number;
}

export interface UndeletedFolder {
  folder: string;
  restored: number;
  moved_back: number;
  created: boolean;
}

export interface Unlocked {
  address: string;
  locked: boolean;
}

export interface Usage {
  address: string;
  mails: number;
  bytes: number;
  mails_max: number;
  bytes_max: number;
  percent: number;
  own_mails_max: boolean;
  own_bytes_max: boolean;
  scram: boolean;
}

export interface Vacation {
  enabled: boolean;
  subject: string;
  text: string;
  first_day: string;
  last_day: string;
  zone: string;
  html?: string;
  starts?: string;
  ends?: string;
}

export interface VacationSettings {
  enabled?: boolean;
  subject?: string;
  text?: string;
  first_day?: string;
  last_day?: string;
  zone?: string;
  html?: string;
  starts?: string;
  ends?: string;
}

export interface Verdict {
  score: number;
  class: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
  reasons: Reason[];
}

export interface VolumeStatus {
  capacity_bytes: number;
  live_bytes: number;
  segments: number;
  free_segments: number;
  durable_lsn: number;
  commits: number;
  records: number;
  bytes_written: number;
  segments_cleaned: number;
  corrupt_blocks: number;
  live_bytes_by_stream: Record<string, number>;
  space_level: string;
  read_only: boolean;
  read_only_reason?: string;
}

export interface WaitingAccount {
  address: string;
  reason: "reappeared" | "id_missing" | "two_accounts" | "blocked";
  since: string;
  detail: string;
}

export interface WaitingAccounts {
  accounts: WaitingAccount[];
  next?: string;
}

export interface WaitingPost {
  id: string;
  queued_at: string;
  from: string;
  subject: string;
  reason: "loop" | "automatic" | "spam" | "unverified" | "non_member" | "moderated";
}

export interface WaitingPosts {
  posts: WaitingPost[];
  next?: string;
  missing?: number;
  warnings?: string[];
}

export interface Warning {
  key: string;
  warning: string;
  critical?: boolean;
  elsewhere?: boolean;
}

export interface WithdrawableMessage {
  mail_id: string;
  time: string;
  sender: string;
  subject: string;
  recipients: number;
}

export interface Withdrawal {
  id: string;
  time: string;
  actor: string;
  reason: string;
  sender: string;
  subject: string;
  state: "withdrawing" | "withdrawn" | "undoing" | "undone" | "deleting" | "deleted";
  mail_id: string;
  messages: number;
  accounts: number;
  copies: number;
  queued: number;
  accounts_done?: number;
  trouble?: string;
  expires?: string;
  kept_for_hold?: number;
  warnings?: string[];
}

export interface WithdrawalPreview {
  messages: WithdrawableMessage[];
  copies: MessageCopy[];
  accounts: number;
  relayed: number;
  warnings?: string[];
  next?: string;
}

export interface Withdrawals {
  withdrawals: Withdrawal[];
  next?: string;
}

export interface WithdrawnFolder {
  address: string;
  folder: string;
  copies: number;
  is_of_removed_account?: boolean;
}

export interface WithdrawnFolders {
  folders: WithdrawnFolder[];
  next?: string;
}

export interface Routes {
  GET: {
    "/accounts": {
      arguments: {
        after?: string;
        limit?: number;
        text?: string;
        domains?: string[];
      };
      result: Accounts;
    };
    "/accounts/{address}": {
      arguments: {
        address: string;
      };
      result: Person;
    };
    "/accounts/{address}/acl": {
      arguments: {
        address: string;
      };
      result: Acl;
    };
    "/accounts/{address}/app-passwords": {
      arguments: {
        address: string;
      };
      result: AppPasswords;
    };
    "/accounts/{address}/client-settings": {
      arguments: {
        address: string;
      };
      result: ClientSettings;
    };
    "/accounts/{address}/colleagues": {
      arguments: {
        address: string;
        search: string;
      };
      result: Colleagues;
    };
    "/accounts/{address}/collections": {
      arguments: {
        address: string;
      };
      result: Collections;
    };
    "/accounts/{address}/deleted": {
      arguments: {
        address: string;
        folder?: string;
        since?: number;
        from?: string;
        subject?: string;
        text?: string;
        only_folders?: boolean;
        after?: string;
        limit?: number;
      };
      result: Deleted;
    };
    "/accounts/{address}/feeds": {
      arguments: {
        address: string;
      };
      result: Feeds;
    };
    "/accounts/{address}/flood": {
      arguments: {
        address: string;
      };
      result: Flood;
    };
    "/accounts/{address}/folders": {
      arguments: {
        address: string;
        after?: string;
        limit?: number;
      };
      result: Folders;
    };
    "/accounts/{address}/forwarding": {
      arguments: {
        address: string;
      };
      result: AccountForwarding;
    };
    "/accounts/{address}/lists": {
      arguments: {
        address: string;
      };
      result: OwnedLists;
    };
    "/accounts/{address}/logins": {
      arguments: {
        address: string;
      };
      result: Logins;
    };
    "/accounts/{address}/mail": {
      arguments: {
        address: string;
        text?: string;
        state?: "delivered" | "junk" | "quarantined" | "deleted" | "refused" | "sent";
      };
      result: FoundMails;
    };
    "/accounts/{address}/overview": {
      arguments: {
        address: string;
      };
      result: Overview;
    };
    "/accounts/{address}/policy": {
      arguments: {
        address: string;
      };
      result: Policy;
    };
    "/accounts/{address}/recovery": {
      arguments: {
        address: string;
      };
      result: RecoveryAddress;
    };
    "/accounts/{address}/rules": {
      arguments: {
        address: string;
      };
      result: Rules;
    };
    "/accounts/{address}/search-right": {
      arguments: {
        address: string;
      };
      result: SearchRight;
    };
    "/accounts/{address}/second-factor": {
      arguments: {
        address: string;
      };
      result: SecondFactor;
    };
    "/accounts/{address}/senders": {
      arguments: {
        address: string;
        user?: string;
        site_only?: boolean;
      };
      result: Senders;
    };
    "/accounts/{address}/sessions": {
      arguments: {
        address: string;
        after?: string;
        limit?: number;
      };
      result: Sessions;
    };
    "/accounts/{address}/teams": {
      arguments: {
        address: string;
      };
      result: Memberships;
    };
    "/accounts/{address}/tokens": {
      arguments: {
        address: string;
        creator?: string;
      };
      result: Tokens;
    };
    "/accounts/{address}/vacation": {
      arguments: {
        address: string;
      };
      result: Vacation;
    };
    "/aliases": {
      arguments: {
        after?: string;
        limit?: number;
        domains?: string[];
        text?: string;
      };
      result: Aliases;
    };
    "/aliases/{address}": {
      arguments: {
        address: string;
      };
      result: Alias;
    };
    "/audit": {
      arguments: {
        after?: string;
        limit?: number;
        text?: string;
        since?: number;
        until?: number;
        domains?: string[];
      };
      result: Audit;
    };
    "/backups": {
      arguments: Record<string, never>;
      result: BackupState;
    };
    "/backups/jobs/{job}": {
      arguments: {
        job: string;
      };
      result: BackupJob;
    };
    "/backups/runs": {
      arguments: Record<string, never>;
      result: BackupRuns;
    };
    "/backups/runs/{run}/accounts": {
      arguments: {
        run: string;
        search?: string;
        after?: string;
        limit?: number;
      };
      result: BackupAccounts;
    };
    "/backups/runs/{run}/accounts/{account}/folders": {
      arguments: {
        run: string;
        account: string;
      };
      result: BackupFolders;
    };
    "/cluster": {
      arguments: Record<string, never>;
      result: Cluster;
    };
    "/cluster/check": {
      arguments: Record<string, never>;
      result: ClusterCheck;
    };
    "/cluster/config": {
      arguments: {
        key?: string;
      };
      result: SharedKeys;
    };
    "/cluster/map": {
      arguments: Record<string, never>;
      result: ClusterMap;
    };
    "/cluster/plan": {
      arguments: Record<string, never>;
      result: ClusterPlan;
    };
    "/domains": {
      arguments: {
        after?: string;
        limit?: number;
        domains?: string[];
        text?: string;
      };
      result: Domains;
    };
    "/domains/{domain}": {
      arguments: {
        domain: string;
      };
      result: DomainDetails;
    };
    "/domains/{domain}/dns": {
      arguments: {
        domain: string;
      };
      result: DnsCheck;
    };
    "/domains/{domain}/keys": {
      arguments: {
        domain: string;
      };
      result: Keys;
    };
    "/domains/{domain}/policy": {
      arguments: {
        domain: string;
      };
      result: Policy;
    };
    "/domains/{domain}/rename": {
      arguments: {
        domain: string;
      };
      result: DomainRename;
    };
    "/domains/{domain}/reports": {
      arguments: {
        domain: string;
        days?: number;
      };
      result: Reports;
    };
    "/erasures": {
      arguments: {
        domains?: string[];
      };
      result: Erasures;
    };
    "/filter/dns-lists": {
      arguments: Record<string, never>;
      result: DnsLists;
    };
    "/filter/model": {
      arguments: Record<string, never>;
      result: FilterModel;
    };
    "/forwarding": {
      arguments: {
        outside?: boolean;
        domains?: string[];
        after?: string;
        limit?: number;
      };
      result: ListedForwards;
    };
    "/holds": {
      arguments: {
        after?: string;
        limit?: number;
        address?: string;
      };
      result: Holds;
    };
    "/keys": {
      arguments: {
        domain?: string;
      };
      result: Keys;
    };
    "/lists": {
      arguments: {
        after?: string;
        limit?: number;
        domains?: string[];
        text?: string;
      };
      result: Lists;
    };
    "/lists/{address}": {
      arguments: {
        address: string;
      };
      result: List;
    };
    "/lists/{address}/posts": {
      arguments: {
        address: string;
        after?: string;
        limit?: number;
      };
      result: WaitingPosts;
    };
    "/lists/{address}/posts/{id}": {
      arguments: {
        address: string;
        id: string;
      };
      result: Preview;
    };
    "/migration-room": {
      arguments: Record<string, never>;
      result: MigrationRoom;
    };
    "/migration-summary": {
      arguments: {
        domains?: string[];
      };
      result: MigrationSummary;
    };
    "/migrations": {
      arguments: {
        after?: string;
        limit?: number;
        domains?: string[];
      };
      result: Migrations;
    };
    "/migrations/{address}": {
      arguments: {
        address: string;
        viewer?: string[];
      };
      result: MigrationReport;
    };
    "/migrations/{address}/left-out": {
      arguments: {
        address: string;
      };
      result: LeftOut;
    };
    "/people": {
      arguments: {
        after?: string;
        limit?: number;
        text?: string;
        domains?: string[];
        search?: string;
        role?: "user" | "helpdesk" | "domain-admin" | "admin";
        locked?: boolean;
        offboarded?: boolean;
        no_second_factor?: boolean;
        never_logged_in?: boolean;
        inactive_days?: number;
        sort?: "name" | "address" | "match" | "last-login" | "size" | "quota-use";
        descending?: boolean;
        csv?: boolean;
        viewer?: string[];
      };
      result: People;
    };
    "/policy": {
      arguments: Record<string, never>;
      result: Policy;
    };
    "/quarantine": {
      arguments: {
        address?: string;
        domains?: string[];
        text?: string;
        viewer?: string[];
        after?: string;
        limit?: number;
      };
      result: Quarantine;
    };
    "/quarantine/{id}": {
      arguments: {
        id: string;
        address: string;
      };
      result: Preview;
    };
    "/queue": {
      arguments: {
        sender?: string;
        account?: string;
        recipient?: string;
        destination?: string;
        state?: "waiting" | "claimed" | "held";
        hold?:
          | "quarantine"
          | "outgoing"
          | "site_script"
          | "administrator"
          | "moderator"
          | "withdrawn"
          | "lost_ticket"
          | "failed_archive_copy"
          | "failed_copy"
          | "unbounceable";
        class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
        older_than_seconds?: number;
        newer_than_seconds?: number;
        after?: string;
        limit?: number;
        subjects?: boolean;
        oldest_first?: boolean;
      };
      result: Queue;
    };
    "/queue-summary": {
      arguments: {
        sender?: string;
        account?: string;
        recipient?: string;
        destination?: string;
        state?: "waiting" | "claimed" | "held";
        hold?:
          | "quarantine"
          | "outgoing"
          | "site_script"
          | "administrator"
          | "moderator"
          | "withdrawn"
          | "lost_ticket"
          | "failed_archive_copy"
          | "failed_copy"
          | "unbounceable";
        class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
        older_than_seconds?: number;
        newer_than_seconds?: number;
        by?: "destination" | "sender" | "class" | "hold";
        limit?: number;
      };
      result: QueueSummary;
    };
    "/queue/{id}": {
      arguments: {
        id: string;
      };
      result: QueuedMailDetails;
    };
    "/queue/{id}/content": {
      arguments: {
        id: string;
        offset?: number;
      };
      result: Content;
    };
    "/removed-accounts": {
      arguments: {
        after?: string;
        limit?: number;
        domains?: string[];
      };
      result: RemovedAccounts;
    };
    "/roles": {
      arguments: {
        after?: string;
        limit?: number;
      };
      result: Roles;
    };
    "/safety": {
      arguments: {
        domains?: string[];
        viewer?: string[];
      };
      result: Safety;
    };
    "/scheduled": {
      arguments: {
        address?: string;
        after?: string;
        limit?: number;
      };
      result: ScheduledMails;
    };
    "/search-rights": {
      arguments: {
        after?: string;
        limit?: number;
      };
      result: SearchRights;
    };
    "/send-as": {
      arguments: {
        address?: string;
        domains?: string[];
      };
      result: SendAsRights;
    };
    "/senders": {
      arguments: {
        address?: string;
        user?: string;
        site_only?: boolean;
      };
      result: Senders;
    };
    "/settings": {
      arguments: Record<string, never>;
      result: Settings;
    };
    "/statistics/day": {
      arguments: {
        domains?: string[];
      };
      result: Day;
    };
    "/statistics/reasons": {
      arguments: {
        domains?: string[];
        days?: number;
      };
      result: Reasons;
    };
    "/status": {
      arguments: Record<string, never>;
      result: Status;
    };
    "/storage": {
      arguments: {
        count?: boolean;
      };
      result: Storage;
    };
    "/teams": {
      arguments: {
        domains?: string[];
        after?: string;
        limit?: number;
      };
      result: Teams;
    };
    "/tokens": {
      arguments: {
        address?: string;
        creator?: string;
      };
      result: Tokens;
    };
    "/trace": {
      arguments: {
        id?: string;
        address?: string;
        from?: string;
        to?: string;
        subject?: string;
        since?: number;
        until?: number;
        before_us?: number;
        limit?: number;
      };
      result: Trace;
    };
    "/trace/queued": {
      arguments: {
        address?: string;
        after?: string;
        limit?: number;
      };
      result: Trace;
    };
    "/volume/conversion": {
      arguments: {
        node?: number;
      };
      result: Conversion;
    };
    "/waiting-accounts": {
      arguments: {
        after?: string;
        limit?: number;
        domains?: string[];
      };
      result: WaitingAccounts;
    };
    "/withdrawal-preview": {
      arguments: {
        mail_id: string;
        campaign?: boolean;
        viewer?: string[];
        after?: string;
      };
      result: WithdrawalPreview;
    };
    "/withdrawals": {
      arguments: {
        after?: string;
        limit?: number;
        viewer?: string[];
      };
      result: Withdrawals;
    };
    "/withdrawals/{id}": {
      arguments: {
        id: string;
        viewer?: string[];
      };
      result: Withdrawal;
    };
    "/withdrawals/{id}/copies": {
      arguments: {
        id: string;
        viewer?: string[];
        after?: string;
        limit?: number;
      };
      result: WithdrawnFolders;
    };
  };
  POST: {
    "/account-files": {
      arguments: {
        base64: string;
        domain?: string;
      };
      result: AccountFile;
    };
    "/account-imports": {
      arguments: {
        accounts: NewAccount[];
        dry_run?: boolean;
      };
      result: ImportedAccounts;
    };
    "/account-invitations": {
      arguments: {
        accounts: Invitee[];
        days?: number;
        only_new?: boolean;
      };
      result: BulkInvitation;
    };
    "/account-locks": {
      arguments: {
        accounts: Address[];
        unlock?: boolean;
      };
      result: BulkChange;
    };
    "/account-quotas": {
      arguments: {
        accounts: Address[];
        bytes_max: number | string;
        only_raise?: boolean;
      };
      result: BulkChange;
    };
    "/accounts": {
      arguments: {
        address: string;
        password?: string;
        no_password?: boolean;
        temporary?: boolean;
        name?: string;
      };
      result: CreatedAccount;
    };
    "/accounts/{address}/app-passwords": {
      arguments: {
        address: string;
        other_accounts?: boolean;
        name: string;
        scope?: ("imap" | "pop3" | "smtp" | "sieve" | "jmap" | "dav")[];
        current_password?: string;
      };
      result: NewAppPassword;
    };
    "/accounts/{address}/collections": {
      arguments: {
        address: string;
        title?: string;
        kind: "calendar" | "contacts";
        name: string;
      };
      result: Collection;
    };
    "/accounts/{address}/collections/{kind}/{name}/show": {
      arguments: {
        address: string;
        kind: "calendar" | "contacts";
        name: string;
      };
      result: Name;
    };
    "/accounts/{address}/compliance/export": {
      arguments: {
        address: string;
        after?: string;
        accounts?: string[];
        domains?: string[];
        from?: string;
        to?: string;
        subject?: string;
        text?: string;
        since?: string;
        until?: string;
        reason?: string;
      };
      result: ExportPage;
    };
    "/accounts/{address}/compliance/search": {
      arguments: {
        address: string;
        after?: string;
        accounts?: string[];
        domains?: string[];
        from?: string;
        to?: string;
        subject?: string;
        text?: string;
        since?: string;
        until?: string;
        reason?: string;
      };
      result: SearchHits;
    };
    "/accounts/{address}/erase": {
      arguments: {
        address: string;
        id?: string;
        removed?: boolean;
      };
      result: Erasure;
    };
    "/accounts/{address}/feeds": {
      arguments: {
        address: string;
        calendar: string;
      };
      result: NewFeed;
    };
    "/accounts/{address}/footer-preview": {
      arguments: {
        address: string;
        html?: string;
        signature?: boolean;
        text?: string;
      };
      result: FilledFooter;
    };
    "/accounts/{address}/forwarding": {
      arguments: {
        address: string;
        no_copy?: boolean;
        to: string[];
      };
      result: AccountForwarding;
    };
    "/accounts/{address}/handover": {
      arguments: {
        address: string;
        after?: string;
        to: string;
        folder?: string;
      };
      result: Handover;
    };
    "/accounts/{address}/invitation": {
      arguments: {
        address: string;
        days?: number;
        to?: string;
        current_password?: string;
      };
      result: Invitation;
    };
    "/accounts/{address}/lock": {
      arguments: {
        address: string;
        by_provider?: boolean;
      };
      result: Locked;
    };
    "/accounts/{address}/mail/move-to-inbox": {
      arguments: {
        address: string;
        uid: number;
        folder: string;
      };
      result: Address;
    };
    "/accounts/{address}/new-person": {
      arguments: {
        address: string;
      };
      result: PersonDecided;
    };
    "/accounts/{address}/offboard": {
      arguments: {
        address: string;
        after?: string;
        dry_run?: boolean;
        hand_over_to?: string;
        share_with?: string;
        forward_to?: string;
        reply?: string;
        meetings_to?: string;
        cancel_meetings?: boolean;
        remove?: boolean;
      };
      result: Offboarded;
    };
    "/accounts/{address}/rename": {
      arguments: {
        address: string;
        to: string;
      };
      result: Renamed;
    };
    "/accounts/{address}/same-person": {
      arguments: {
        address: string;
      };
      result: PersonDecided;
    };
    "/accounts/{address}/scheduled/hold": {
      arguments: {
        address: string;
        dry_run?: boolean;
      };
      result: ScheduledHold;
    };
    "/accounts/{address}/search-right": {
      arguments: {
        address: string;
        domains?: string[];
      };
      result: SearchRight;
    };
    "/accounts/{address}/second-factor/passkeys": {
      arguments: {
        address: string;
        public_key: string;
        name: string;
        host: string;
        id: string;
        current_password?: string;
      };
      result: NewFactor;
    };
    "/accounts/{address}/second-factor/recovery-codes": {
      arguments: {
        address: string;
        current_password?: string;
      };
      result: NewFactor;
    };
    "/accounts/{address}/second-factor/remove": {
      arguments: {
        address: string;
        name?: string;
        current_password?: string;
      };
      result: RemovedFactor;
    };
    "/accounts/{address}/second-factor/reset": {
      arguments: {
        address: string;
        current_password?: string;
      };
      result: RemovedFactor;
    };
    "/accounts/{address}/second-factor/totp": {
      arguments: {
        address: string;
        current_password?: string;
      };
      result: TotpSecret;
    };
    "/accounts/{address}/secure": {
      arguments: {
        address: string;
        keep_sharing?: boolean;
        dry_run?: boolean;
        days?: number;
        lock?: boolean;
      };
      result: Secured;
    };
    "/accounts/{address}/undelete": {
      arguments: {
        address: string;
        dry_run?: boolean;
        ids: number[];
        into?: string;
      };
      result: Undeleted;
    };
    "/accounts/{address}/undelete-folder": {
      arguments: {
        address: string;
        dry_run?: boolean;
        folder: string;
        since?: number;
        expunged?: boolean;
        into?: string;
      };
      result: Undeleted;
    };
    "/accounts/{address}/unlock": {
      arguments: {
        address: string;
        by_provider?: boolean;
      };
      result: Unlocked;
    };
    "/alias-imports": {
      arguments: {
        aliases: Alias[];
        keep_existing?: boolean;
        dry_run?: boolean;
      };
      result: ImportedAliases;
    };
    "/aliases": {
      arguments: {
        address: string;
        targets?: string[];
        pattern?: boolean;
        replace?: boolean;
        without?: string[];
        only_if_new?: boolean;
      };
      result: Alias;
    };
    "/aliases/{address}/convert": {
      arguments: {
        address: string;
      };
      result: Alias;
    };
    "/backups/jobs": {
      arguments: {
        drill?: boolean;
        resume?: boolean;
      };
      result: BackupJob;
    };
    "/backups/runs/{run}/accounts/{account}/messages": {
      arguments: {
        run: string;
        account: string;
        limit?: number;
        after?: string;
        folder: string;
      };
      result: BackupMessages;
    };
    "/backups/runs/{run}/accounts/{account}/restore": {
      arguments: {
        run: string;
        account: string;
        force?: boolean;
        confirm_erased?: boolean;
        folders?: string[];
        uids?: string[];
      };
      result: BackupJob;
    };
    "/cluster/force": {
      arguments: {
        begin_empty?: boolean;
      };
      result: Cluster;
    };
    "/cluster/nodes/{node}/drain": {
      arguments: {
        node: number;
        force?: boolean;
      };
      result: Cluster;
    };
    "/cluster/nodes/{node}/maintenance": {
      arguments: {
        node: number;
        seconds: number;
        force?: boolean;
      };
      result: Cluster;
    };
    "/cluster/nodes/{node}/resume": {
      arguments: {
        node: number;
      };
      result: Cluster;
    };
    "/cluster/nodes/{node}/undrain": {
      arguments: {
        node: number;
      };
      result: Cluster;
    };
    "/cluster/prefer": {
      arguments: {
        zone?: string;
        none?: boolean;
      };
      result: Preference;
    };
    "/cluster/share": {
      arguments: Record<string, never>;
      result: ChangedKeys;
    };
    "/cluster/token": {
      arguments: Record<string, never>;
      result: JoinToken;
    };
    "/domains": {
      arguments: {
        domain: string;
        quota_bytes?: number;
        quota_mails?: number;
        quota_bytes_max?: number;
        accounts_max?: number;
        aliases_max?: number;
        archive?: string;
        alias_of?: string;
      };
      result: Domain;
    };
    "/domains/{domain}/keys": {
      arguments: {
        domain: string;
        now?: boolean;
        selector?: string;
        key?: string;
        ed25519?: boolean;
      };
      result: Keys;
    };
    "/domains/{domain}/keys/check": {
      arguments: {
        domain: string;
      };
      result: Keys;
    };
    "/domains/{domain}/keys/roll": {
      arguments: {
        domain: string;
        now?: boolean;
      };
      result: Keys;
    };
    "/domains/{domain}/rename": {
      arguments: {
        domain: string;
        dry_run?: boolean;
        to: string;
      };
      result: DomainRename;
    };
    "/filter/dns-lists/disable": {
      arguments: {
        names: string[];
      };
      result: DnsLists;
    };
    "/filter/dns-lists/enable": {
      arguments: {
        names: string[];
      };
      result: DnsLists;
    };
    "/filter/model/promote": {
      arguments: Record<string, never>;
      result: FilterModel;
    };
    "/filter/model/rollback": {
      arguments: Record<string, never>;
      result: FilterModel;
    };
    "/holds": {
      arguments: {
        name: string;
        reason: string;
      };
      result: Hold;
    };
    "/holds/{name}/lift": {
      arguments: {
        name: string;
        reason: string;
      };
      result: Hold;
    };
    "/lists": {
      arguments: {
        address: string;
        members?: string[];
        members_only?: boolean;
        senders?: string[];
        owner?: string;
        owners?: string[];
        moderation?: "nobody" | "non-members" | "everybody";
        list_fields?: boolean;
        replace?: boolean;
        without?: string[];
        only_if_new?: boolean;
        name?: string;
        external_id?: string;
      };
      result: List;
    };
    "/lists/{address}/changes": {
      arguments: {
        address: string;
        moderation?: "nobody" | "non-members" | "everybody";
        add?: string[];
        resubscribe?: string[];
        remove?: string[];
      };
      result: List;
    };
    "/lists/{address}/posts/{id}/approve": {
      arguments: {
        address: string;
        id: string;
      };
      result: Released;
    };
    "/lists/{address}/posts/{id}/reject": {
      arguments: {
        address: string;
        id: string;
        reason?: string;
      };
      result: Released;
    };
    "/migrations": {
      arguments: {
        address: string;
        login?: string;
        restart?: boolean;
        dry_run?: boolean;
        viewer?: string[];
      };
      result: Migration;
    };
    "/migrations/{address}/finish": {
      arguments: {
        address: string;
      };
      result: Migration;
    };
    "/migrations/{address}/run": {
      arguments: {
        address: string;
      };
      result: Migration;
    };
    "/quarantine/{id}/release": {
      arguments: {
        id: string;
        address: string;
      };
      result: Released;
    };
    "/queue/hold": {
      arguments: {
        sender?: string;
        account?: string;
        recipient?: string;
        destination?: string;
        state?: "waiting" | "claimed" | "held";
        hold?:
          | "quarantine"
          | "outgoing"
          | "site_script"
          | "administrator"
          | "moderator"
          | "withdrawn"
          | "lost_ticket"
          | "failed_archive_copy"
          | "failed_copy"
          | "unbounceable";
        class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
        older_than_seconds?: number;
        newer_than_seconds?: number;
        id?: string;
        all?: boolean;
        after?: string;
        dry_run?: boolean;
      };
      result: QueueChange;
    };
    "/queue/release": {
      arguments: {
        sender?: string;
        account?: string;
        recipient?: string;
        destination?: string;
        state?: "waiting" | "claimed" | "held";
        hold?:
          | "quarantine"
          | "outgoing"
          | "site_script"
          | "administrator"
          | "moderator"
          | "withdrawn"
          | "lost_ticket"
          | "failed_archive_copy"
          | "failed_copy"
          | "unbounceable";
        class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
        older_than_seconds?: number;
        newer_than_seconds?: number;
        id?: string;
        all?: boolean;
        after?: string;
        dry_run?: boolean;
      };
      result: QueueChange;
    };
    "/queue/remove": {
      arguments: {
        sender?: string;
        account?: string;
        recipient?: string;
        destination?: string;
        state?: "waiting" | "claimed" | "held";
        hold?:
          | "quarantine"
          | "outgoing"
          | "site_script"
          | "administrator"
          | "moderator"
          | "withdrawn"
          | "lost_ticket"
          | "failed_archive_copy"
          | "failed_copy"
          | "unbounceable";
        class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
        older_than_seconds?: number;
        newer_than_seconds?: number;
        id?: string;
        all?: boolean;
        after?: string;
        dry_run?: boolean;
        whole_mail?: boolean;
      };
      result: QueueChange;
    };
    "/queue/replace-archive": {
      arguments: {
        archive: string;
        replacement: string;
        after?: string;
        dry_run?: boolean;
      };
      result: ArchiveReplacement;
    };
    "/queue/requeue": {
      arguments: {
        sender?: string;
        account?: string;
        recipient?: string;
        destination?: string;
        state?: "waiting" | "claimed" | "held";
        hold?:
          | "quarantine"
          | "outgoing"
          | "site_script"
          | "administrator"
          | "moderator"
          | "withdrawn"
          | "lost_ticket"
          | "failed_archive_copy"
          | "failed_copy"
          | "unbounceable";
        class?: "known" | "normal" | "unjudged" | "bulk" | "suspect" | "held";
        older_than_seconds?: number;
        newer_than_seconds?: number;
        id?: string;
        all?: boolean;
        after?: string;
        dry_run?: boolean;
      };
      result: QueueChange;
    };
    "/reload": {
      arguments: Record<string, never>;
      result: Reloaded;
    };
    "/removed-accounts/{account}/undelete": {
      arguments: {
        account: string;
        replace?: boolean;
        domains?: string[];
        to?: string;
      };
      result: ReturnedAccount;
    };
    "/scheduled/{id}/cancel": {
      arguments: {
        id: string;
        address?: string;
      };
      result: ScheduledChange;
    };
    "/scheduled/{id}/release": {
      arguments: {
        id: string;
        address?: string;
      };
      result: ScheduledChange;
    };
    "/teams": {
      arguments: {
        address: string;
        convert?: boolean;
        dry_run?: boolean;
      };
      result: AddedTeam;
    };
    "/tokens": {
      arguments: {
        address?: string;
        name: string;
        role: "user" | "helpdesk" | "domain-admin" | "admin";
        domains?: string[];
        days?: number;
        never_expires?: boolean;
      };
      result: NewToken;
    };
    "/volume/conversion": {
      arguments: {
        node?: number;
      };
      result: Conversion;
    };
    "/withdrawals": {
      arguments: {
        mail_id: string;
        campaign?: boolean;
        viewer?: string[];
        reason?: string;
        spam?: boolean;
      };
      result: Withdrawal;
    };
    "/withdrawals/{id}/undo": {
      arguments: {
        id: string;
        good?: boolean;
        viewer?: string[];
      };
      result: Withdrawal;
    };
  };
  PUT: {
    "/accounts/{address}/acl/{user}": {
      arguments: {
        address: string;
        user: string;
        folder_only?: boolean;
        rights: string;
        folder?: string;
      };
      result: Granted;
    };
    "/accounts/{address}/collections/{kind}/{name}/grants/{user}": {
      arguments: {
        address: string;
        kind: "calendar" | "contacts";
        name: string;
        user: string;
        level: "freebusy" | "read" | "write" | "admin";
      };
      result: CollectionGrant;
    };
    "/accounts/{address}/group-acl/{group}": {
      arguments: {
        address: string;
        group: string;
        rights: string;
      };
      result: GroupGrant;
    };
    "/accounts/{address}/password": {
      arguments: {
        address: string;
        chosen_by_user?: boolean;
        password: string;
        keep_sessions?: boolean;
        keep_app_passwords?: boolean;
        temporary?: boolean;
        current_password?: string;
      };
      result: PasswordSet;
    };
    "/accounts/{address}/quota": {
      arguments: {
        address: string;
        own_mails_max?: boolean;
        bytes_max?: number | string;
        mails_max?: number | string;
        own_bytes_max?: boolean;
      };
      result: Usage;
    };
    "/accounts/{address}/recovery": {
      arguments: {
        address: string;
        recovery_address: string;
        current_password?: string;
      };
      result: RecoveryAddress;
    };
    "/accounts/{address}/role": {
      arguments: {
        address: string;
        domains?: string[];
        role: "user" | "helpdesk" | "domain-admin" | "admin";
      };
      result: Role;
    };
    "/accounts/{address}/second-factor/totp": {
      arguments: {
        address: string;
        code: string;
      };
      result: NewFactor;
    };
    "/accounts/{address}/send-as/{user}": {
      arguments: {
        address: string;
        user: string;
      };
      result: SendAs;
    };
    "/accounts/{address}/senders": {
      arguments: {
        address: string;
        opinion: "good" | "bad";
        user?: string;
        sender: string;
      };
      result: Sender;
    };
    "/accounts/{address}/vacation": {
      arguments: {
        address: string;
        ends?: string;
        enabled?: boolean;
        text?: string;
        subject?: string;
        first_day?: string;
        last_day?: string;
        zone?: string;
        html?: string;
        starts?: string;
      };
      result: Vacation;
    };
    "/cluster/nodes/{node}/weight": {
      arguments: {
        node: number;
        weight: number;
        force?: boolean;
      };
      result: Cluster;
    };
    "/senders": {
      arguments: {
        address?: string;
        user?: string;
        sender: string;
        opinion: "good" | "bad";
      };
      result: Sender;
    };
  };
  PATCH: {
    "/accounts/{address}": {
      arguments: {
        address: string;
        deprovisioned?: boolean;
        name?: string;
        given_name?: string;
        family_name?: string;
        title?: string;
        department?: string;
        company?: string;
        phone?: string;
        mobile?: string;
        external_id?: string;
        user_name?: string;
      };
      result: Person;
    };
    "/accounts/{address}/policy": {
      arguments: {
        address: string;
        second_factor?: "inherit" | "nobody" | "enrolled" | "administrators" | "everybody";
        password_length?: number | string;
        guessable_passwords?: "inherit" | "allowed" | "forbidden";
        temporary_passwords?: "inherit" | "off" | "on";
        password_reset?: "inherit" | "allowed" | "forbidden";
        notices?: "inherit" | "off" | "on";
        forwarding?: "inherit" | "allowed" | "reported" | "forbidden";
        from_check?: "inherit" | "off" | "on";
        imap?: "inherit" | "allowed" | "forbidden";
        pop3?: "inherit" | "allowed" | "forbidden";
        smtp?: "inherit" | "allowed" | "forbidden";
        sieve?: "inherit" | "allowed" | "forbidden";
        mails_per_hour?: number | string;
        recipients_per_hour?: number | string;
        jmap?: "inherit" | "allowed" | "forbidden";
        dav?: "inherit" | "allowed" | "forbidden";
        feeds?: "inherit" | "allowed" | "forbidden";
        receiving?: "inherit" | "allowed" | "forbidden";
        recipients?: "inherit" | "anybody" | "colleagues";
        sent_copy?: string;
        login_networks?: string;
        enrolment_days?: number | string;
        footer_text?: string;
        footer_html?: string;
        signature_text?: string;
        signature_html?: string;
        outside_mark?: "inherit" | "off" | "webmail" | "subject";
        hide_client_ip?: "inherit" | "off" | "on";
        exception?: boolean;
        dry_run?: boolean;
        after?: string;
      };
      result: ChangedPolicy;
    };
    "/accounts/{address}/rules": {
      arguments: {
        address: string;
        include_own_script?: boolean;
        vacation?: VacationSettings;
        forward?: ForwardSettings;
        rules?: RuleSettings[];
        rules_version?: string;
      };
      result: Rules;
    };
    "/accounts/{address}/second-factor": {
      arguments: {
        address: string;
        app_passwords_only?: boolean;
        current_password?: string;
      };
      result: Address;
    };
    "/domains/{domain}": {
      arguments: {
        domain: string;
        archive?: string;
        quota_bytes?: number;
        quota_mails?: number;
        quota_bytes_max?: number;
        accounts_max?: number;
        aliases_max?: number;
      };
      result: Domain;
    };
    "/domains/{domain}/policy": {
      arguments: {
        domain: string;
        second_factor?: "inherit" | "nobody" | "enrolled" | "administrators" | "everybody";
        password_length?: number | string;
        guessable_passwords?: "inherit" | "allowed" | "forbidden";
        temporary_passwords?: "inherit" | "off" | "on";
        password_reset?: "inherit" | "allowed" | "forbidden";
        notices?: "inherit" | "off" | "on";
        forwarding?: "inherit" | "allowed" | "reported" | "forbidden";
        from_check?: "inherit" | "off" | "on";
        imap?: "inherit" | "allowed" | "forbidden";
        pop3?: "inherit" | "allowed" | "forbidden";
        smtp?: "inherit" | "allowed" | "forbidden";
        sieve?: "inherit" | "allowed" | "forbidden";
        mails_per_hour?: number | string;
        recipients_per_hour?: number | string;
        jmap?: "inherit" | "allowed" | "forbidden";
        dav?: "inherit" | "allowed" | "forbidden";
        feeds?: "inherit" | "allowed" | "forbidden";
        receiving?: "inherit" | "allowed" | "forbidden";
        recipients?: "inherit" | "anybody" | "colleagues";
        sent_copy?: string;
        login_networks?: string;
        enrolment_days?: number | string;
        footer_text?: string;
        footer_html?: string;
        signature_text?: string;
        signature_html?: string;
        outside_mark?: "inherit" | "off" | "webmail" | "subject";
        hide_client_ip?: "inherit" | "off" | "on";
        exception?: boolean;
        dry_run?: boolean;
        after?: string;
      };
      result: ChangedPolicy;
    };
    "/policy": {
      arguments: {
        second_factor?: "inherit" | "nobody" | "enrolled" | "administrators" | "everybody";
        password_length?: number | string;
        guessable_passwords?: "inherit" | "allowed" | "forbidden";
        temporary_passwords?: "inherit" | "off" | "on";
        password_reset?: "inherit" | "allowed" | "forbidden";
        notices?: "inherit" | "off" | "on";
        forwarding?: "inherit" | "allowed" | "reported" | "forbidden";
        from_check?: "inherit" | "off" | "on";
        imap?: "inherit" | "allowed" | "forbidden";
        pop3?: "inherit" | "allowed" | "forbidden";
        smtp?: "inherit" | "allowed" | "forbidden";
        sieve?: "inherit" | "allowed" | "forbidden";
        mails_per_hour?: number | string;
        recipients_per_hour?: number | string;
        jmap?: "inherit" | "allowed" | "forbidden";
        dav?: "inherit" | "allowed" | "forbidden";
        feeds?: "inherit" | "allowed" | "forbidden";
        receiving?: "inherit" | "allowed" | "forbidden";
        recipients?: "inherit" | "anybody" | "colleagues";
        sent_copy?: string;
        login_networks?: string;
        enrolment_days?: number | string;
        footer_text?: string;
        footer_html?: string;
        signature_text?: string;
        signature_html?: string;
        outside_mark?: "inherit" | "off" | "webmail" | "subject";
        hide_client_ip?: "inherit" | "off" | "on";
        exception?: boolean;
        dry_run?: boolean;
        after?: string;
      };
      result: ChangedPolicy;
    };
  };
  DELETE: {
    "/accounts/{address}": {
      arguments: {
        address: string;
        purge?: boolean;
      };
      result: Removed;
    };
    "/accounts/{address}/acl/{user}": {
      arguments: {
        address: string;
        user: string;
        folder?: string;
      };
      result: RevokedGrant;
    };
    "/accounts/{address}/app-passwords/{name}": {
      arguments: {
        address: string;
        name: string;
      };
      result: RevokedAppPassword;
    };
    "/accounts/{address}/collections/{kind}/{name}": {
      arguments: {
        address: string;
        kind: "calendar" | "contacts";
        name: string;
      };
      result: Name;
    };
    "/accounts/{address}/collections/{kind}/{name}/grants/{user}": {
      arguments: {
        address: string;
        kind: "calendar" | "contacts";
        name: string;
        user: string;
      };
      result: CollectionGrant;
    };
    "/accounts/{address}/feeds/{id}": {
      arguments: {
        address: string;
        id: string;
      };
      result: Feed;
    };
    "/accounts/{address}/flood": {
      arguments: {
        address: string;
      };
      result: Flood;
    };
    "/accounts/{address}/forwarding": {
      arguments: {
        address: string;
      };
      result: StoppedForwarding;
    };
    "/accounts/{address}/forwarding/rules": {
      arguments: {
        address: string;
      };
      result: StoppedForwarding;
    };
    "/accounts/{address}/group-acl/{group}": {
      arguments: {
        address: string;
        group: string;
      };
      result: GroupGrant;
    };
    "/accounts/{address}/search-right": {
      arguments: {
        address: string;
      };
      result: SearchRight;
    };
    "/accounts/{address}/send-as/{user}": {
      arguments: {
        address: string;
        user: string;
      };
      result: SendAs;
    };
    "/accounts/{address}/senders": {
      arguments: {
        address: string;
        user?: string;
        sender: string;
      };
      result: ListedSender;
    };
    "/accounts/{address}/sessions": {
      arguments: {
        address: string;
      };
      result: Ended;
    };
    "/accounts/{address}/tokens/{name}": {
      arguments: {
        address: string;
        name: string;
      };
      result: RevokedToken;
    };
    "/aliases/{address}": {
      arguments: {
        address: string;
        targets?: string[];
      };
      result: Alias;
    };
    "/cluster/nodes/{node}": {
      arguments: {
        node: number;
        force?: boolean;
      };
      result: Cluster;
    };
    "/domains/{domain}": {
      arguments: {
        domain: string;
      };
      result: DomainRemoved;
    };
    "/domains/{domain}/directory-ids": {
      arguments: {
        domain: string;
      };
      result: ForgottenIds;
    };
    "/domains/{domain}/keys/{selector}": {
      arguments: {
        domain: string;
        selector: string;
      };
      result: KeyName;
    };
    "/lists/{address}": {
      arguments: {
        address: string;
        members?: string[];
      };
      result: List;
    };
    "/migrations/{address}": {
      arguments: {
        address: string;
      };
      result: Migration;
    };
    "/quarantine/{id}": {
      arguments: {
        id: string;
        address: string;
        viewer?: string[];
      };
      result: Released;
    };
    "/removed-accounts/{account}": {
      arguments: {
        account: string;
        domains?: string[];
      };
      result: Purged;
    };
    "/senders": {
      arguments: {
        address?: string;
        user?: string;
        sender: string;
      };
      result: ListedSender;
    };
    "/tokens/{name}": {
      arguments: {
        address?: string;
        name: string;
      };
      result: RevokedToken;
    };
    "/volume/conversion": {
      arguments: {
        node?: number;
      };
      result: Conversion;
    };
    "/withdrawals/{id}": {
      arguments: {
        id: string;
        viewer?: string[];
      };
      result: Withdrawal;
    };
  };
}
