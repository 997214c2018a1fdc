#include "admin/api/openapi.h"

#include <array>
#include <cstddef>
#include <map>
#include <ranges>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/api/routes.h"
#include "mail/ascii.h"

namespace admin::api {
namespace {

namespace json = boost::json;

// The members of an object, as "name:type". A name that ends in '?' is optional, and a type that ends in "[]" is an
// array. A type is s (string), i (integer), b (boolean), or the name of another schema. An answer may have more
// members.
constexpr std::pair<std::string_view, std::string_view> kSchemas[] = {
    {"Object", ""},
    {"Problem", "type:s title:s status:i detail:s code:s"},
    {"Credentials", "address:s password:s code?:s"},
    {"Login", "token:s expires:s"},
    {"Me", "name:s role:s domains:s[] address?:s"},
    {"Address", "address:s"},
    {"Name", "name:s"},
    {"Id", "id:s"},
    {"DomainName", "domain:s"},
    {"Ended", "address:s sessions_ended:i silent_nodes:i"},
    {"Usage", "address:s mails:i bytes:i mails_max:i bytes_max:i percent:i scram:b"},
    {"Account", "address:s mails:i bytes:i mails_max:i bytes_max:i percent:i locked:b password:s"},
    {"Accounts", "accounts:Account[] next?:s"},
    {"Person",
     "address:s mails:i bytes:i mails_max:i bytes_max:i locked:b password:s name:s given_name:s family_name:s "
     "external_id:s deprovisioned:b role:s domains:s[] former_addresses:s[] administrator_logins:AdministratorLogin[]"},
    {"AdministratorLogin", "time:s administrator:s protocol:s client:s"},
    {"NewAccount", "address:s password?:s password_hash?:s name?:s quota_bytes?:i locked?:b"},
    {"Imported", "created:i existing:i errors:ImportError[]"},
    {"ImportError", "index:i error:s"},
    {"Handover", "address:s to:s folder:s mails:i copied:i total:i over_quota:b next?:s"},
    {"Erasure", "id:s address:s since:s step:s waits_for:i[]"},
    {"Erasures", "erasures:Erasure[]"},
    {"Session", "address:s protocol:s client:s tls:b since:s node:s"},
    {"Sessions", "sessions:Session[] silent_nodes:i next?:s"},
    {"AppPassword", "name:s scope:s[] created:s last_used?:s last_client?:s password?:s"},
    {"AppPasswords", "app_passwords:AppPassword[]"},
    {"AccountFile", "accounts:NewAccount[] lines:i[] errors:LineError[] ignored_columns:s[]"},
    {"LineError", "line:i error:s"},
    {"RecentLogin", "time:s protocol:s client:s"},
    {"Logins", "logins:RecentLogin[]"},
    {"Passkey", "name:s id:s host:s created:s last_used?:s"},
    {"SecondFactor", "totp:b passkeys:Passkey[] recovery_codes_left:i app_passwords_only:b"},
    {"NewFactor", "address:s secret?:s recovery_codes?:s[]"},
    {"FoundMail",
     "state:s time:s from:s subject:s to?:s folder?:s uid?:i rule?:s reasons?:s[] detail?:s next_attempt?:s deleted?:s deleted_id?:i queue_id?:s may_release?:b"},
    {"FoundMails", "mails:FoundMail[] more:b incomplete:b"},
    {"Folder", "name:s exists:b subscribed:b use?:s mails?:i bytes?:i"},
    {"Folders", "mailboxes:Folder[] next?:s"},
    {"DeletedItem", "id:i what:s deleted:s folder:s date?:s bytes?:i from?:s subject?:s"},
    {"Deleted", "items:DeletedItem[] mails:i bytes:i next?:s"},
    {"Undeleted", "address:s folders:Object[] left:i"},
    {"Vacation", "enabled?:b subject?:s text?:s first_day?:s last_day?:s zone?:s"},
    {"Forward", "to?:s[] keep?:b"},
    {"Condition", "field:s test:s value:s"},
    {"Rule", "name?:s match:s conditions:Condition[] action:s target?:s"},
    {"Rules", "vacation?:Vacation forward?:Forward rules:Rule[] rules_version:s suspended:b included:b own_script?:s"},
    {"Sender", "sender:s opinion?:s user?:s"},
    {"Senders", "senders:Sender[]"},
    {"ClientPort", "protocol:s port:i implicit_tls:b"},
    {"ClientSettings", "host:s login:s ports:ClientPort[]"},
    {"DnsRecord", "record:s name:s type:s value:s optional?:b state:s found:s advice:s"},
    {"DnsCheck", "domain:s records:DnsRecord[] has_key:b"},
    {"ReportedSource", "ip:s dkim_domain:s spf_domain:s dkim:b spf:b mails:i blocked:i"},
    {"TlsResult", "reporter:s failure:s host:s sessions:i advice:s"},
    {"Reports", "reports:i sources:ReportedSource[] other_mails:i tls:TlsResult[]"},
    {"Preview", "from:s to:s subject:s text:s links:s[] attachments:s[]"},
    {"Quarter", "time:s received:i sent:i judged:i spam:i queue_age_seconds?:i volume_permille?:i"},
    {"Day", "health:s quarters:Quarter[]"},
    {"ReasonCount", "name:s mails:i spam:i false_positives:i false_negatives:i"},
    {"Reasons", "total:ReasonCount reasons:ReasonCount[]"},
    {"Role", "address:s role:s domains:s[]"},
    {"Roles", "roles:Role[] next?:s"},
    {"Team", "address:s mails:i bytes:i members:s[]"},
    {"Teams", "teams:Team[] next?:s"},
    {"Grant", "user:s rights?:s folder?:s"},
    {"GroupGrant", "group:s rights?:s members?:i"},
    {"Acl", "address:s team:b grants:Grant[] groups?:GroupGrant[]"},
    {"Migration", "address:s login:s state:s mails:i left_out:i trouble:s first_login?:s last_round?:s"},
    {"Migrations", "accounts:Migration[] next?:s"},
    {"Domain",
     "domain:s source:s directory:b alias_of?:s archive?:s quota_bytes:i quota_mails:i quota_bytes_max:i "
     "accounts_max:i aliases_max:i accounts?:i"},
    {"Domains", "domains:Domain[] next?:s"},
    {"Key", "domain:s selector:s type:s state:s made:s record_name:s record:s dns:s"},
    {"Keys", "keys:Key[]"},
    {"Alias", "address:s targets:s[] warnings?:s[] removed?:b"},
    {"Aliases", "aliases:Alias[] next?:s"},
    {"List", "address:s members:s[] members_only:b senders:s[] owner:s name:s external_id:s warnings?:s[] removed?:b"},
    {"Lists", "lists:List[] next?:s"},
    {"QuarantinedMail",
     "id:s address:s sender:s queued_at:s bytes:i why:s reasons:s[] may_release:b from?:s subject?:s"},
    {"Quarantine", "mails:QuarantinedMail[] next?:s missing?:i"},
    {"TracedRecipient", "address:s attempts:i now?:s answer?:s"},
    {"TracedMail", "time?:s mail_id?:s queue_id?:s sender?:s subject?:s recipients:TracedRecipient[] events:Object[]"},
    {"Trace", "mails:TracedMail[] more:b next?:s"},
    {"QueuedMail", "id:s mail_id:s class:s queued_at:s age_seconds:i bytes:i sender:s subject?:s"},
    {"Queue", "mails:QueuedMail[] examined:i next?:s"},
    {"QueueSummary", "by:s total:Object groups:Object[] group_count:i"},
    {"QueueChange", "id?:s examined?:i changed?:i next?:s"},
    {"Content", "base64:s"},
    {"Reloaded", "changed:s[] need_restart:s[]"},
    {"Token", "name:s role:s domains:s[] created:s expires?:s token?:s"},
    {"Tokens", "tokens:Token[]"},
    {"AuditEntry", "time:s actor:s source:s action:s target:s details:s error?:s"},
    {"Audit", "entries:AuditEntry[] next?:s"},
};

json::object SchemaOfType(std::string_view type) {
  if (type.ends_with("[]")) return {{"type", "array"}, {"items", SchemaOfType(type.substr(0, type.size() - 2))}};
  if (type == "s") return {{"type", "string"}};
  if (type == "i") return {{"type", "integer"}};
  if (type == "b") return {{"type", "boolean"}};
  return {{"$ref", fmt::format("#/components/schemas/{}", type)}};
}

json::object SchemaOfMembers(std::string_view members) {
  json::object properties;
  json::array required;
  for (const auto piece : std::views::split(members, ' ')) {
    const std::string_view member(piece.begin(), piece.end());
    std::string_view name = member.substr(0, member.find(':'));
    const std::string_view type = member.substr(name.size() + 1);
    if (name.ends_with('?')) {
      name.remove_suffix(1);
    } else {
      required.emplace_back(name);
    }
    properties[name] = SchemaOfType(type);
  }
  json::object schema{{"type", "object"}, {"properties", std::move(properties)}};
  if (!required.empty()) schema["required"] = std::move(required);
  return schema;
}

json::object SchemaOfArgument(std::string_view name) {
  constexpr std::array<std::string_view, 5> kTypes = {"s", "i", "b", "s[]", "i[]"};
  const std::map<std::string_view, std::string_view> objects{{"accounts", "NewAccount[]"},
                                                             {"aliases", "Alias[]"},
                                                             {"rules", "Rule[]"},
                                                             {"vacation", "Vacation"},
                                                             {"forward", "Forward"}};
  const ArgumentType type = TypeOfArgument(name);
  return SchemaOfType(type >= ArgumentType::kObject ? objects.at(name) : kTypes.at(static_cast<std::size_t>(type)));
}

json::object ContentOf(std::string_view media_type, json::object schema) {
  json::object content;
  content[media_type].emplace_object()["schema"] = std::move(schema);
  return content;
}

json::object Operation(std::string_view summary, std::string_view answer) {
  json::object responses;
  responses["200"] = {{"description", "Done"}, {"content", ContentOf("application/json", SchemaOfType(answer))}};
  responses["default"] = {{"description", "An error (RFC 9457)"},
                          {"content", ContentOf("application/problem+json", SchemaOfType("Problem"))}};
  return {{"summary", summary}, {"responses", std::move(responses)}};
}

json::object OperationOf(const Route& route, const Command& command) {
  json::object operation = Operation(route.summary, route.answer);
  operation["x-command"] = route.command;
  operation["x-role"] = accounts::kLevelNames.at(static_cast<std::size_t>(route.level));
  operation["x-own-account"] = route.is_for_own_account;
  const bool has_body = route.method != "GET" && route.method != "DELETE";
  json::array parameters;
  json::object properties;
  for (const std::string_view name : command.arguments) {
    const bool is_in_path = route.path.contains(fmt::format("{{{}}}", name));
    if (has_body && !is_in_path) {
      properties[name] = SchemaOfArgument(name);
    } else {
      parameters.push_back(json::object{{"name", name},
                                        {"in", is_in_path ? "path" : "query"},
                                        {"required", is_in_path},
                                        {"schema", SchemaOfArgument(name)}});
    }
  }
  if (route.NeedsCurrentPassword()) properties["current_password"] = SchemaOfType("s");
  operation["parameters"] = std::move(parameters);
  if (properties.empty()) return operation;
  json::object schema{{"type", "object"}, {"properties", std::move(properties)}, {"additionalProperties", false}};
  operation["requestBody"].emplace_object()["content"] = ContentOf("application/json", std::move(schema));
  return operation;
}

json::object SessionPaths() {
  json::object login = Operation("Get a token for 12 hours, with the role of the account", "Login");
  login["security"].emplace_array();
  login["requestBody"].emplace_object()["content"] = ContentOf("application/json", SchemaOfType("Credentials"));
  json::object document = Operation("This document", "Object");
  document["security"].emplace_array();
  json::object paths;
  paths["/login"].emplace_object()["post"] = std::move(login);
  paths["/logout"].emplace_object()["post"] = Operation("End the token of a login", "Object");
  paths["/me"].emplace_object()["get"] = Operation("Show whose token this is", "Me");
  paths["/openapi.json"].emplace_object()["get"] = std::move(document);
  return paths;
}

}  // namespace

json::object OpenApiDocument(const CommandTable& table, std::string_view version) {
  json::object paths = SessionPaths();
  for (const Route& route : Routes()) {
    const Command* const command = table.Find(route.command);
    if (command == nullptr) continue;
    if (!paths.contains(route.path)) paths[route.path].emplace_object();
    paths[route.path].get_object()[mail::LowerAscii(route.method)] = OperationOf(route, *command);
  }
  json::object schemas;
  for (const auto& [name, members] : kSchemas) schemas[name] = SchemaOfMembers(members);
  json::object components{{"schemas", std::move(schemas)}};
  components["securitySchemes"].emplace_object()["token"] = {{"type", "http"}, {"scheme", "bearer"}};
  json::object document{{"openapi", "3.0.3"}, {"paths", std::move(paths)}, {"components", std::move(components)}};
  document["info"] = {{"title", "Posthorn"}, {"version", version}};
  document["servers"].emplace_array().push_back(json::object{{"url", kApiPrefix}});
  document["security"].emplace_array().push_back(json::object{{"token", json::array()}});
  return document;
}

}  // namespace admin::api
