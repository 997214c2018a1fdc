"""Thunderbird's calendar and address book. Events, tasks and contacts are named by their titles, and lie in the default collections."""

import base64
import ssl
from collections.abc import Sequence

from clients.thunderbird import Thunderbird


class DavThunderbird(Thunderbird):
    """Use as a context manager, and subscribe() first. It has no mail account, so all its invitations go through CalDAV."""

    scripts = (*Thunderbird.scripts, "thunderbird_dav.js")

    def __init__(self, ip: str, https_port: int, user: str, password: str) -> None:
        super().__init__(None, user, password)
        self.server = (ip, https_port)

    def account_preferences(self) -> dict[str, str]:
        return {}

    def trust_node(self) -> None:
        certificate = base64.b64encode(ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate(self.server))).decode()
        self.run("trustSite(...args);", certificate, *self.server, self.user.partition("@")[2])

    def subscribe(self) -> list[tuple[str, bool]]:
        """To all that it finds with the address and the password. The last part of each URL, and whether it is read-only."""
        return sorted(map(tuple, self.run("return subscribe(...args);", self.user, self.password)))

    def synchronize(self) -> set[str]:
        """The titles of all that it then has."""
        return set(self.run("return synchronize();"))

    def add_event(self, title: str, start: str, guests: Sequence[str] = ()) -> None:
        """Of one hour. `start` is a time in Berlin, such as 20990301T090000."""
        self.run("await addEvent(...args);", title, start, list(guests))

    def add_task(self, title: str) -> None:
        self.run("await calendar().addItem(Object.assign(new CalTodo(), { title: args[0] }));", title)

    def add_contact(self, name: str) -> None:
        self.run("await addContact(...args);", name)

    def rename(self, title: str, new_title: str) -> None:
        self.run("await rename(...args);", title, new_title)

    def delete(self, title: str) -> None:
        """A contact may reach the server only after this has returned."""
        self.run("await remove(...args);", title)

    def answer(self, title: str, status: str) -> None:
        self.run("await answer(...args);", title, status)

    def accept_from_mail(self, invitation: str) -> str:
        """Takes the calendar part of a mail. Returns "REQUEST" if Thunderbird did not have the event yet."""
        return str(self.run("return acceptFromMail(...args);", invitation))

    def move(self, title: str, source: str, target: str) -> None:
        """The calendars are named as subscribe() names them."""
        self.run("await moveEvent(...args);", title, source, target)

    def answers(self, title: str) -> dict[str, str]:
        """Each attendee's PARTSTAT by address, as of the last synchronize()."""
        script = "return (await item(args[0])).getAttendees().map((one) => [one.id.slice(7), one.participationStatus]);"
        return dict(self.run(script, title))

    def spoil_sync_tokens(self) -> None:
        self.run('calendarClient().mWebdavSyncToken = book()._syncToken = "data:,unknown";')
