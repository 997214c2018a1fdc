"""Mailbox/*, Thread/* and Email/changes against what IMAP does and shows, for an owner and for colleagues."""

import os
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ClusterCase, run_cluster_tests
from fixtures.jmap_client import MAIL, Json, result_of
from fixtures.posthorn_node import free_port, message
from jmap.writing_case import Writer, WritingCase

# tools/ is on the path by posthorn_node.
from cluster_nodes import UNRESTRICTED_POLICY, await_fronts, form

COUNTS = ["totalEmails", "unreadEmails", "totalThreads", "unreadThreads"]


def by_path(user: Writer) -> dict[str, Json]:
    by_id = {mailbox["id"]: mailbox for mailbox in user.call("Mailbox/get")["list"]}

    def path(mailbox: Json) -> str:
        return (path(by_id[mailbox["parentId"]]) + "/" if mailbox["parentId"] else "") + str(mailbox["name"])
    return {path(mailbox): mailbox for mailbox in by_id.values()}


def imap(user: Writer, *commands: str, folder: str = "INBOX") -> list[str]:
    """The LIST responses of the commands, each of which must succeed."""
    with user.imap(folder) as client:
        for command in commands:
            status, text = client.xatom(*command.split(" ", 1))
            assert status == "OK", (command, text)
        lines: list[Any] = client.response("LIST")[1]
    return [line.decode() for line in lines if line]


def append(user: Writer, folder: str, subject: str, flags: str = "()") -> None:
    with user.imap() as client:
        assert client.append(folder, flags, "", message(subject, headers=f"References: <{subject}@example.test>\r\n").encode())[0] == "OK"


def refusals(user: Writer, **arguments: Any) -> dict[str, str]:
    """The SetErrors of a Mailbox/set by id: the type, or for invalidProperties the properties."""
    answer = user.call("Mailbox/set", **arguments)
    errors = (answer["notCreated"] or {}) | (answer["notUpdated"] or {}) | (answer["notDestroyed"] or {})
    return {key: " ".join(sorted(error.get("properties", [error["type"]]))) for key, error in errors.items()}


def states(user: Writer) -> dict[str, str]:
    return {kind: user.call(f"{kind}/get", ids=[])["state"] for kind in ("Mailbox", "Thread", "Email")}


def changes(user: Writer, kind: str, since: dict[str, str]) -> tuple[set[str], ...]:
    """Created, updated and destroyed, asked for one at a time."""
    found: tuple[set[str], ...] = set(), set(), set()
    answer: Json = {"newState": since[kind], "hasMoreChanges": True}
    while answer["hasMoreChanges"]:
        answer = user.call(f"{kind}/changes", sinceState=answer["newState"], maxChanges=1)
        assert len(answer["created"] + answer["updated"] + answer["destroyed"]) <= 1, answer
        for ids, name in zip(found, ("created", "updated", "destroyed")):
            ids.update(answer[name])
    assert answer["newState"] == states(user)[kind]
    return found


class OwnMailboxes(WritingCase):
    def create(self, *paths: str) -> list[str]:
        imap(self.user, *(f"CREATE {path}" for path in paths))
        return [by_path(self.user)[path]["id"] for path in paths]

    def test_changes_without_a_limit_fit_into_one_get(self) -> None:
        before, draft = states(self.user), {"mailboxIds": self.user.ids("Drafts")}
        for count in (1000, 1):
            self.user.call("Email/set", create={f"c{n}": draft for n in range(count)})
        (_, changed, _), (name, _, _) = self.user.request(("Email/changes", {"sinceState": before["Email"]}), ("Email/get", {
            "#ids": result_of(0, "Email/changes", "/created"), "properties": ["id"]}))
        self.assertEqual((changed["hasMoreChanges"], name), (True, "Email/get"))

    def test_a_new_account_has_the_usual_roles(self) -> None:
        mailboxes = by_path(self.user)
        self.assertEqual({path: mailbox["role"] for path, mailbox in mailboxes.items()},
                         {name: name.lower() for name in ("Inbox", "Drafts", "Sent", "Junk", "Trash", "Archive")})
        self.assertEqual([right for right, has in mailboxes["Inbox"]["myRights"].items() if not has], ["mayRename", "mayDelete"])
        trash = mailboxes["Trash"]["id"]
        answer = self.user.call("Mailbox/get", ids=[trash, "nothing", trash], properties=["role"])
        self.assertEqual((answer["list"], answer["notFound"]), ([{"id": trash, "role": "trash"}], ["nothing"]))

    def test_counts_and_threads_follow_imap(self) -> None:
        for flags in ("(\\Seen)", "()", "(\\Deleted)"):
            append(self.user, "INBOX", "one", flags)
        append(self.user, "INBOX", "two", "(\\Draft)")
        self.assertEqual([by_path(self.user)["Inbox"][count] for count in COUNTS], [3, 1, 2, 1])
        threads = sorted(self.user.call("Thread/get")["list"], key=lambda thread: len(thread["emailIds"]))
        self.assertEqual([len(thread["emailIds"]) for thread in threads], [1, 2])
        unread = next(email for email in threads[1]["emailIds"] if not self.user.get(email, "keywords"))
        before, ids = states(self.user), self.user.mailboxes()
        imap(self.user, "UID MOVE 2 Trash")
        _, (_, counted, _) = self.user.request(("Mailbox/changes", {"sinceState": before["Mailbox"]}), ("Mailbox/get", {
            "#ids": result_of(0, "Mailbox/changes", "/updated"), "#properties": result_of(0, "Mailbox/changes", "/updatedProperties")}))
        self.assertCountEqual(counted["list"], [{"id": ids[name]} | dict(zip(COUNTS, counts))
                                                for name, counts in (("INBOX", (2, 0, 2, 0)), ("Trash", (1, 1, 1, 1)))])
        self.assertEqual((changes(self.user, "Email", before), changes(self.user, "Thread", before)),
                         ((set(), {unread}, set()), (set(), set(), set())))
        append(self.user, "INBOX", "brief", "()")
        states(self.user)
        imap(self.user, "UID STORE 1,4,5 +FLAGS (\\Deleted)", "EXPUNGE")
        self.assertEqual(changes(self.user, "Thread", before), (set(), {threads[1]["id"]}, {threads[0]["id"]}))
        self.assertEqual(changes(self.user, "Email", before),
                         (set(), {unread}, {*threads[0]["emailIds"], *threads[1]["emailIds"]} - {unread}))
        self.assertEqual(self.user.error("Email/changes", sinceState=before["Thread"]), "cannotCalculateChanges")

    def test_folders_that_imap_changes_are_reported(self) -> None:
        kept, gone = self.create("Kept", "Gone")
        before = states(self.user)
        imap(self.user, "RENAME Kept New/Kept", "DELETE Gone", "CREATE Brief", "DELETE Brief")
        self.assertEqual(changes(self.user, "Mailbox", before), ({by_path(self.user)["New"]["id"]}, {kept}, {gone}))
        self.assertIsNone(self.user.call("Mailbox/changes", sinceState=before["Mailbox"])["updatedProperties"])
        self.assertEqual(states(self.user)["Email"], before["Email"])

    def test_creations_may_refer_to_each_other_in_any_order(self) -> None:
        answer = self.user.call("Mailbox/set", update={"#c": {"sortOrder": 7}}, destroy=["#brief"], create={
            "c": {"name": "C", "parentId": "#b", "isSubscribed": False}, "b": {"name": "Cafe\u0301", "parentId": "#a"}, "a": {"name": "A"},
            "brief": {"name": "Brief"}, "x": {"name": "X", "parentId": "#y"}, "y": {"name": "Y", "parentId": "#x"}})
        mailboxes = by_path(self.user)
        self.assertEqual((mailboxes["A/Café/C"]["sortOrder"], answer["created"]["b"]["name"]), (7, "Café"))
        self.assertEqual(answer["created"]["a"] | {"name": "A"}, mailboxes["A"])
        self.assertEqual((set(answer["notCreated"]), answer["destroyed"]), ({"x", "y"}, [answer["created"]["brief"]["id"]]))
        self.assertEqual(answer["newState"], states(self.user)["Mailbox"])
        self.assertEqual([line.split()[-1].strip('"') for line in imap(self.user, 'LIST (SUBSCRIBED) "" (A A/* B*)')], ["A", "A/Caf&AOk-"])

    def test_an_update_is_what_imap_shows_and_survives_a_restart(self) -> None:
        parent, _, other = self.create("Parent", "Parent/Child", "Other")
        imap(self.user, "SUBSCRIBE Parent/Child")
        update = {parent: {"name": "Bin", "parentId": other, "role": "trash", "sortOrder": 2**31 - 1},
                  self.user.mailboxes()["Trash"]: {"role": None}}
        self.assertEqual(refusals(self.user, update=update), {})
        before = by_path(self.user)
        self.assertEqual((before["Other/Bin"]["id"], before["Other/Bin/Child"]["isSubscribed"]), (parent, True))
        self.assertRegex("\n".join(imap(self.user, 'LIST "" *')), r'\\Trash.*Other/Bin"?\n')
        self.assertEqual(imap(self.user, 'LIST (SUBSCRIBED) "" Parent*'), [])
        self.assertEqual(self.user.call("Mailbox/set", update={mailbox["id"]: mailbox for mailbox in before.values()})["notUpdated"], None)
        state = states(self.user)
        self.node.stop()
        self.node.start()
        again = self.connect(self.user.address)
        self.assertEqual((by_path(again), states(again)), (before, state))

    def test_only_the_final_state_must_be_valid(self) -> None:
        upper, lower, _ = self.create("Upper", "Upper/Lower", "Sent/Old")
        ids = self.user.mailboxes()
        self.assertEqual(refusals(self.user, create={"new": {"name": "Archive"}}, destroy=[ids["Archive"]], update={
            upper: {"parentId": lower}, lower: {"parentId": None},
            ids["Sent"]: {"name": "Drafts", "role": "drafts"}, ids["Drafts"]: {"name": "Sent", "role": "sent"}}), {})
        mailboxes = by_path(self.user)
        self.assertEqual(set(mailboxes), {"Inbox", "Archive", "Junk", "Trash", "Sent", "Drafts", "Drafts/Old", "Lower", "Lower/Upper"})
        self.assertEqual([(mailboxes[name]["id"], mailboxes[name]["role"]) for name in ("Sent", "Drafts")],
                         [(ids["Drafts"], "sent"), (ids["Sent"], "drafts")])

    def test_changes_of_one_call_that_depend_on_each_other(self) -> None:
        a, b, c, d = self.create("A", "B", "C", "D")
        answer = self.user.call("Mailbox/set", destroy=[d], create={
            "first": {"name": "Twin"}, "second": {"name": "Twin"}, "child": {"name": "Child", "parentId": a},
            "late": {"name": "Late", "parentId": d}, "one": {"name": "One", "role": "snoozed"}, "two": {"name": "Two", "role": "snoozed"}},
            update={a: {"name": "Renamed"}, b: {"parentId": c}, c: {"parentId": b}})
        mailboxes = by_path(self.user)
        self.assertEqual({path for path, mailbox in mailboxes.items() if not mailbox["role"]},
                         {"Twin", "Renamed", "Renamed/Child", "C", "C/B", "D", "D/Late"})
        self.assertEqual(answer["created"]["child"]["id"], mailboxes["Renamed/Child"]["id"])
        self.assertEqual([answer["notCreated"]["second"][key] for key in ("type", "existingId")],
                         ["alreadyExists", mailboxes["Twin"]["id"]])
        self.assertEqual([answer["notCreated"]["two"]["properties"], answer["notUpdated"][c]["properties"],
                          answer["notDestroyed"][d]["type"]], [["role"], ["parentId"], "mailboxHasChild"])

    def test_one_mailbox_can_be_the_important_one(self) -> None:
        def shown(*ids: str) -> list[tuple[str | None, int]]:
            return [(one["role"], one["sortOrder"]) for one in self.user.call("Mailbox/get", ids=ids)["list"]]
        first = self.user.call("Mailbox/set", create={"new": {"name": "First", "role": "important"}})["created"]["new"]["id"]
        archive, before = self.user.mailboxes()["Archive"], states(self.user)
        self.assertEqual(refusals(self.user, create={"new": {"name": "Second", "role": "important"}},
                                  update={first: {"name": "Top", "sortOrder": 2**31 - 1}}), {"new": "role"})
        self.assertEqual(shown(first), [("important", 2**31 - 1)])
        guest = self.guest(Top="lrx", Sent="lrk")
        self.assertEqual(refusals(guest, update={first: {"sortOrder": 4}}), {})
        self.assertEqual(refusals(guest, update={first: {"role": None}}), {first: "forbidden"})
        self.assertEqual(refusals(self.user, update={first: {"role": "archive"}, archive: {"role": "important"}}), {})
        self.assertEqual(shown(first, archive), [("archive", 4), ("important", 0)])
        self.assertEqual(refusals(guest, create={"new": {"name": "New", "parentId": guest.mailboxes()["Sent"], "role": "important"}}),
                         {"new": "forbidden"})
        self.assertEqual(changes(self.user, "Mailbox", before)[1], {first, archive})
        self.assertEqual(self.user.call("Mailbox/query", filter={"role": "important"})["ids"], [archive])
        self.assertEqual(self.user.call("Mailbox/query", sort=[{"property": "sortOrder"}])["ids"][-1], first)

    def test_an_undeleted_mailbox_has_its_role_and_sort_order(self) -> None:
        self.user.call("Mailbox/set", create={"new": {"name": "Top", "role": "important", "sortOrder": 7}})
        imap(self.user, "RENAME Archive Old", "DELETE Old", "DELETE Top")
        for name in ("Top", "Old"):
            self.node.run("undelete", "folder", self.user.address, name)
        now = by_path(self.user)
        self.assertEqual([(now[name]["role"], now[name]["sortOrder"]) for name in ("Top", "Old")], [("important", 7), ("archive", 0)])

    def test_a_translated_prefix_splits_no_thread_but_counts_for_imap(self) -> None:
        for subject in ("Plan", "AW: Plan", "Re: SV: Plan"):
            self.user.try_import(message(subject, headers="References: <plan@example.test>\r\n"))
        self.assertEqual(by_path(self.user)["Inbox"]["totalThreads"], 1)
        with self.user.imap() as client:
            self.assertEqual(client.sort("(SUBJECT)", "UTF-8", "ALL")[1], [b"2 1 3"])

    def test_refusals_change_nothing(self) -> None:
        parent, child, shared, deep = self.create("Parent", "Parent/Child", "Shared", "/".join("d" * 64))
        imap(self.user, 'CREATE "U&Awg-ber"')
        append(self.user, "Parent/Child", "one")
        before, ids = by_path(self.user), self.user.mailboxes()
        self.assertIn("Über", before)
        creations: list[tuple[Json, str]] = [
            *(({"name": name}, "name")
              for name in ("", "a/b", "a\tb", "x" * 256, ".withdrawn-" + "0" * 32, None, 1)),
            *(({"name": name}, "alreadyExists") for name in ("inbox", "Parent", "Über")),
            ({"name": "a@example.test", "parentId": shared}, "name"), ({"name": "a", "parentId": deep}, "parentId"),
            ({"name": "a", "parentId": "nothing"}, "parentId"),
            *(({"name": "a", "role": role}, "role") for role in ("inbox", "trash", "Sent", "")),
            ({"name": "a", "sortOrder": 2**31, "isSubscribed": 1, "id": "a", "colour": "red"}, "colour id isSubscribed sortOrder")]
        self.assertEqual(refusals(self.user, create={f"c{n}": record for n, (record, _) in enumerate(creations)}),
                         {f"c{n}": why for n, (_, why) in enumerate(creations)})
        for target, patch, why in ((parent, {"parentId": child}, "parentId"), (parent, {"parentId": parent}, "parentId"),
                                   ("nothing", {}, "notFound"),
                                   (parent, {"parentId": before["/".join("d" * 63)]["id"]}, "parentId"), (parent, {"name": None}, "name"),
                                   (parent, {"name": "New", "role": "junk"}, "role"),
                                   (parent, {"name": "Junk", "sortOrder": 1}, "alreadyExists"),
                                   (parent, {"totalEmails": 5, "myRights/mayDelete": False}, "myRights totalEmails"),
                                   (parent, {"name/x": 1}, "invalidPatch"),
                                   (ids["INBOX"], {"name": "Post"}, "forbidden"), (ids["INBOX"], {"role": None}, "forbidden")):
            self.assertEqual(refusals(self.user, update={target: patch}), {target: why}, patch)
        self.assertEqual(refusals(self.user, destroy=[parent, child, ids["INBOX"], "nothing"]),
                         {parent: "mailboxHasChild", child: "mailboxHasEmail", ids["INBOX"]: "forbidden", "nothing": "notFound"})
        self.assertEqual(self.user.error("Mailbox/set", ifInState="old", destroy=[shared]), "stateMismatch")
        self.assertEqual(by_path(self.user), before)

    def test_destroying_a_mailbox_destroys_the_emails_that_are_nowhere_else(self) -> None:
        parent, child = self.create("Parent", "Parent/Child")
        alone, twice = self.user.add("alone", "Child"), self.user.add("twice", "Child", "Archive")
        before = states(self.user)
        answer = self.user.call("Mailbox/set", update={parent: {"name": "Parent2"}}, ifInState=before["Mailbox"])
        self.assertEqual(answer["oldState"], before["Mailbox"])
        answer = self.user.call("Mailbox/set", destroy=[parent, child], onDestroyRemoveEmails=True, ifInState=answer["newState"])
        # The counts of Archive may have changed too, so the client has to ask.
        self.assertEqual((answer["destroyed"], answer["oldState"]), ([child, parent], None))
        self.assertEqual(changes(self.user, "Email", before), (set(), {twice}, {alone}))
        self.assertEqual(imap(self.user, 'LIST "" Parent*'), [])

    def test_a_name_that_is_only_a_parent_is_a_mailbox_without_mail(self) -> None:
        (child,) = self.create("Bare/Child")
        imap(self.user, "DELETE Bare")
        bare, before = by_path(self.user)["Bare"], states(self.user)
        self.assertEqual([right for right, has in bare["myRights"].items() if has], ["mayCreateChild", "mayDelete"])
        self.assertEqual(refusals(self.user, update={bare["id"]: {"role": "snoozed"}}), {bare["id"]: "role"})
        self.assertEqual(refusals(self.user, update={bare["id"]: {"name": "Other"}}), {bare["id"]: "forbidden"})
        self.assertEqual(refusals(self.user, destroy=[bare["id"], child]), {})
        self.assertNotIn("Bare", by_path(self.user))
        for command in ("CREATE Bare/Child", "DELETE Bare", "DELETE Bare/Child"):
            imap(self.user, command)
            states(self.user)
        self.assertEqual(changes(self.user, "Mailbox", before)[2], {bare["id"], child})

    def test_queries_and_their_changes(self) -> None:
        b, _, _, a = self.create("b", "b/Match", "b/Match/Match2", "a")
        by_name = [{"property": "name"}]

        def names(**query: Any) -> list[str]:
            known = {identifier: name for name, identifier in self.user.mailboxes().items()}
            return [known[identifier] for identifier in self.user.call("Mailbox/query", **{"sort": by_name} | query)["ids"]]
        self.assertEqual(names(filter={"name": "mATCH"}), ["Match", "Match2"])
        self.assertEqual(names(filter={"name": "match"}, filterAsTree=True), [])
        self.assertEqual(names(filter={"parentId": None, "role": None}), ["a", "b"])
        self.assertEqual(names(filter={"operator": "OR", "conditions": [{"parentId": b}, {"role": "junk", "isSubscribed": True}]}),
                         ["Junk", "Match"])
        self.assertEqual(names(position=-2), ["Sent", "Trash"])
        self.assertEqual(self.user.error("Mailbox/query", filter={"colour": "red"}), "unsupportedFilter")
        self.assertEqual(self.user.error("Mailbox/query", sort=[{"property": "role"}]), "unsupportedSort")
        tree: Json = {"filter": {"hasAnyRole": False}, "sort": [{"property": "sortOrder"}, {"property": "name", "isAscending": False}],
                      "sortAsTree": True}
        self.assertEqual(names(**tree), ["b", "Match", "Match2", "a"])
        before = self.user.call("Mailbox/query", **tree)
        append(self.user, "a", "one")
        self.assertEqual(self.user.call("Mailbox/query", **tree)["queryState"], before["queryState"])
        self.user.call("Mailbox/set", update={b: {"sortOrder": 1}}, create={"new": {"name": "New", "parentId": a}})
        changed = self.user.call("Mailbox/queryChanges", sinceQueryState=before["queryState"], **tree)
        ids = [identifier for identifier in before["ids"] if identifier not in changed["removed"]]
        for added in changed["added"]:
            ids.insert(added["index"], added["id"])
        self.assertEqual((ids, names(**tree)), (self.user.call("Mailbox/query", **tree)["ids"], ["a", "New", "b", "Match", "Match2"]))


class SharedMailboxes(WritingCase):
    def test_a_colleague_learns_nothing_of_hidden_folders(self) -> None:
        imap(self.user, "CREATE Staff/Open", "CREATE Listed")
        guest = self.guest(**{"Staff/Open": "lrs", "Listed": "l"})
        for folder in ("Staff/Open", "Staff", "Listed"):
            append(self.user, folder, "one", "(\\Seen)")
        mailboxes, hidden = by_path(guest), self.user.mailboxes()["Staff"]
        self.assertEqual({path: [mailbox[count] for count in COUNTS] for path, mailbox in mailboxes.items()},
                         {"Staff": [0] * 4, "Listed": [0] * 4, "Staff/Open": [1] * 4})
        self.assertFalse(any(mailboxes["Staff"]["myRights"].values()))
        self.assertEqual(guest.call("Mailbox/get", ids=[hidden])["notFound"], [hidden])
        (email,) = guest.call("Thread/get")["list"][0]["emailIds"]
        before = states(guest)
        append(self.user, "Listed", "one")
        imap(self.user, "UID COPY 1 INBOX", "CREATE Private", folder="Staff/Open")
        imap(self.user, "UID STORE 1 +FLAGS (secret)")
        self.assertEqual((states(guest), by_path(guest), guest.get(email, "keywords")), (before, mailboxes, {}))
        imap(self.user, "UID MOVE 1 Private", folder="Staff/Open")
        self.assertEqual(changes(guest, "Email", before), (set(), set(), {email}))
        imap(self.user, f"SETACL Private {guest.address} lr", f"SETACL Listed {guest.address} lr")
        self.assertEqual(guest.error("Email/changes", sinceState=before["Email"]), "cannotCalculateChanges")

    def test_changes_need_imaps_rights(self) -> None:
        imap(self.user, "CREATE Open/Child", "CREATE Read")
        guest = self.guest(**{"Open": "lrkx", "Open/Child": "lrkx", "Read": "lr"})
        ids, hidden, before = guest.mailboxes(), self.user.mailboxes()["Archive"], states(guest)
        self.assertFalse(guest.session["accounts"][guest.account]["accountCapabilities"][MAIL]["mayCreateTopLevelMailbox"])
        self.assertEqual(refusals(guest, create={"top": {"name": "Top"}, "hidden": {"name": "a", "parentId": hidden}}, destroy=[hidden],
                                  update={ids["Read"]: {"sortOrder": 1}, ids["Open"]: {"role": "snoozed"},
                                          ids["Child"]: {"parentId": ids["Read"]}}),
                         {"top": "forbidden", "hidden": "parentId", hidden: "notFound"}
                         | {ids[name]: "forbidden" for name in ("Read", "Open", "Child")})
        self.assertEqual(refusals(guest, destroy=[ids["Read"]]), {ids["Read"]: "forbidden"})
        self.assertEqual(refusals(guest, create={"new": {"name": "New", "parentId": ids["Child"]}},
                                  update={ids["Child"]: {"name": "Moved"}}), {})
        mailboxes = by_path(guest)
        self.assertEqual([path for path, mailbox in mailboxes.items() if mailbox["isSubscribed"]], ["Open/Moved/New"])
        self.assertEqual(changes(guest, "Mailbox", before), ({mailboxes["Open/Moved/New"]["id"]}, {ids["Child"]}, set()))
        self.assertFalse(by_path(self.user)["Open/Moved/New"]["isSubscribed"])
        self.assertEqual(refusals(guest, destroy=[mailboxes["Open/Moved/New"]["id"]]), {})
        self.assertEqual(imap(guest, 'LIST (SUBSCRIBED) "" "Other Users/*"'), [])

    def test_a_reader_of_a_team_can_only_subscribe(self) -> None:
        self.node.run("team", "add", "desk@example.test", self.user.address, "--rights", "lr")
        member = self.connect(self.user.address, "desk@example.test")
        inbox, before = by_path(member)["Inbox"], states(member)
        self.assertEqual((inbox["role"], inbox["isSubscribed"]), ("inbox", True))
        self.assertEqual(member.error("Mailbox/set", create={"new": {"name": "New"}}), "accountReadOnly")
        self.assertEqual(refusals(member, update={inbox["id"]: {"isSubscribed": False}}), {})
        self.assertIn(inbox["id"], changes(member, "Mailbox", before)[1])
        self.assertEqual(imap(member, 'LIST (SUBSCRIBED) "" Shared/*/INBOX'), [])


class Cluster(ClusterCase):
    def test_a_node_without_a_replica_has_the_same_view_and_states(self) -> None:
        port, owner, colleague = free_port(), "owner@example.test", "colleague@example.test"
        nodes = [self.make_node(n, "256MiB", is_empty=True, more=f'[public]\nlisten_tls = ["{self.network}.{n}:{port}"]')
                 for n in range(1, 5)]
        server = form(nodes)
        server.add_accounts([owner, colleague])
        server.call("policy.set", **UNRESTRICTED_POLICY)  # A notice of the grant would be a second new Email.
        await_fronts(self.without(nodes, server))
        copies = server.copies_of(owner)
        near, *_, far = sorted(nodes, key=lambda node: node.number not in copies)
        self.assertNotIn(far.number, copies)
        here, there, guest = (self.enterContext(Writer(node.ip, (port, node.ports["imap"]), user, owner))
                              for node, user in ((near, owner), (far, owner), (far, colleague)))
        before = states(here)
        new = there.call("Mailbox/set", create={"new": {"name": "New", "sortOrder": 3}},
                         ifInState=before["Mailbox"])["created"]["new"]["id"]
        append(here, "New", "one")
        imap(here, f"SETACL New {colleague} lr")
        self.assertEqual((by_path(there), states(there)), (by_path(here), states(here)))
        self.assertIn(new, changes(there, "Mailbox", before)[0])
        self.assertEqual([len(ids) for ids in changes(there, "Email", before)], [1, 0, 0])
        self.assertEqual({path: mailbox["unreadEmails"] for path, mailbox in by_path(guest).items()}, {"New": 1})
        self.assertEqual(refusals(there, destroy=[new]), {new: "mailboxHasEmail"})
        imap(here, f"DELETEACL New {colleague}")
        self.assertEqual(guest.error("Mailbox/get"), "accountNotFound")


if __name__ == "__main__":
    run_cluster_tests()
