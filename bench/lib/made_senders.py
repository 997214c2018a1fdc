"""Invents the sender of a made text: its name, its addresses, and the hosts of its links and pictures."""

import dataclasses
import random
import re
import string
import unicodedata

from made_texts import Text, stock

# How a kind of good mail is built. Every other kind is a notice.
USES = {
    "promo": "campaign", "newsletter": "campaign",
    "business": "letter", "personal": "letter", "autoreply": "letter", "enquiry": "letter",
    "form": "system", "bounce": "system", "system": "system", "community": "system",
}
SPAM_LETTERS = {"cold", "inheritance", "donation", "leads", "seo", "compensation", "supplier", "callback", "lottery", "job"}
SPAM_ADVERTISING = {"health", "diet", "pills", "gadget", "offer", "casino", "survey", "prize", "dating", "replica", "seminar"}


class Dice(random.Random):
    """Seeded by a name, so that one text always gives one message."""

    def chance(self, probability: float) -> bool:
        return self.random() < probability

    def pick(self, name: str) -> str:
        return self.choice(stock()[name])

    def token(self, length: int, letters: str = string.ascii_letters + string.digits) -> str:
        return "".join(self.choices(letters, k=length))

    def word(self) -> str:
        return self.pick("names start") + self.pick("names end")

    def person(self) -> str:
        return f"{self.pick('names given')} {self.pick('names family')}"


@dataclasses.dataclass(frozen=True)
class Sender:
    use: str  # "campaign", "notice", "letter", "system" or "spam": which layouts fit.
    name: str  # In the From field; may be empty.
    firm: str  # In logos and footers.
    address: str
    reply_to: str
    site: str  # The host that the text names.
    link_base: str
    picture_base: str
    has_tracked_links: bool

    @property
    def domain(self) -> str:
        return self.address.partition("@")[2]


def label_of(name: str, dice: Dice) -> str:
    """The label of a domain that a firm of this name would register."""
    words = re.findall("[a-z0-9]+", unicodedata.normalize("NFKD", name.lower()).encode("ascii", "ignore").decode())
    if not words:
        return dice.word()
    if len(words) > 1 and len(words[0]) > 4 and dice.chance(0.4):
        return words[0]
    return ("-" if dice.chance(0.2) else "").join(words[:2])


def free_address(name: str, dice: Dice) -> str:
    return f"{label_of(name, dice).replace('-', '.')}{dice.token(dice.choice([2, 4]), string.digits)}@{dice.pick('hosts freemail')}"


def suffix_of(language: str, dice: Dice) -> str:
    is_national = f"{language} suffix" in stock() and dice.chance(0.65)
    return dice.pick(f"{language} suffix" if is_national else "en suffix")


def good_sender(text: Text, dice: Dice, suffix: str) -> Sender:
    use = USES.get(text.kind, "notice")
    if use == "notice" and dice.chance(0.2):
        use = dice.choice(["campaign", "system"])
    if use == "letter":
        return letter_writer(text, dice, suffix)
    firm = text.sender or f"{dice.word().title()} {dice.pick('names trade')}".removesuffix(" -")
    site = f"{text.domain_label or label_of(firm, dice)}.{suffix}"
    # In about a quarter of real mail the name is not that of the domain: a parent company, an agency, a product.
    domain = f"{dice.word()}.{suffix}" if dice.chance(0.17) else site
    if dice.chance(0.5 if use == "campaign" else 0.25):
        domain = f"{dice.pick('hosts sending')}.{domain}"
    local = "mailer-daemon" if text.kind == "bounce" else dice.pick(f"locals {use}")
    name = dice.choices([firm, f"{firm} {dice.pick('names department')}", f"{dice.pick('names given')} | {firm}", ""], [80, 9, 4, 7])[0]
    reply_to = f"{dice.pick('locals reply')}@{site}" if dice.chance(0.3) else ""
    if text.kind == "form":
        reply_to = free_address(dice.person(), dice) if dice.chance(0.7) else f"info@{dice.word()}.{suffix}"
    own, subdomain, provider = f"https://www.{site}/", f"https://{dice.pick('hosts click')}.{site}/", dice.pick("hosts tracker")
    weights = {"campaign": [15, 45, 40], "notice": [55, 25, 20], "system": [90, 3, 7]}[use]
    links = dice.choices([own, subdomain, provider], weights)[0]
    is_tracked = links != own
    if dice.chance(0.08):
        links = links.replace("https:", "http:")
    pictures = dice.choices([own, f"https://{dice.pick('hosts static')}.{site}/", dice.pick("hosts pictures")], [1, 1, 2])[0]
    return Sender(use, name, firm, f"{local}@{domain}", reply_to, site, filled(links, dice), filled(pictures, dice), is_tracked)


def letter_writer(text: Text, dice: Dice, suffix: str) -> Sender:
    name = text.sender or dice.person()
    label = text.domain_label or dice.word()
    site = f"{label}.{suffix}"
    is_private = not text.domain_label and dice.chance({"personal": 0.8, "enquiry": 0.6}.get(text.kind, 0.15))
    local = label_of(name, dice).replace("-", ".") if dice.chance(0.8) else dice.pick("locals reply")
    address = free_address(name, dice) if is_private else f"{local}@{site}"
    firm = "" if is_private else label.replace("-", " ").title()
    link_base = filled(dice.pick("hosts shared"), dice) if is_private or dice.chance(0.25) else f"https://www.{site}/"
    return Sender("letter", name, firm, address, "", site, link_base, f"https://www.{site}/", False)


def spam_sender(text: Text, dice: Dice) -> Sender:
    def domain() -> str:
        label = dice.word() if dice.chance(0.75) else dice.token(dice.randint(5, 9), string.ascii_lowercase)
        return f"{label}.{dice.pick('hosts cheap') if dice.chance(0.3) else suffix_of(text.language if dice.chance(0.5) else 'en', dice)}"

    is_letter = text.kind in SPAM_LETTERS
    # Phishing often copies the layout of a real notice, and advertising that of a campaign.
    copied = "campaign" if text.kind in SPAM_ADVERTISING else "notice"
    use = "letter" if is_letter else dice.choices(["spam", copied, "letter"], [72, 16, 12])[0]
    name = text.sender or (dice.person() if is_letter else dice.pick(f"names {copied}"))
    own = domain()
    address = f"{dice.pick('locals spam') if dice.chance(0.7) else dice.token(7, string.ascii_lowercase)}@{own}"
    if dice.chance(0.4 if is_letter else 0.06):
        address = free_address(dice.person(), dice)
    reply_to = free_address(name, dice) if dice.chance(0.3 if is_letter else 0.04) else ""
    weights = [60, 25, 15] if text.kind in SPAM_ADVERTISING or is_letter else [8, 52, 40]
    bases = [f"{dice.choice(['http', 'https'])}://{own}/", f"https://{domain()}/", dice.pick("hosts rented")]
    link_base = filled(dice.choices(bases, weights)[0], dice)
    picture_base = link_base if dice.chance(0.6) else dice.pick("hosts borrowed")
    return Sender(use, name, name, address, reply_to, own, link_base, picture_base, True)


def filled(form: str, dice: Dice) -> str:
    return form.replace("WORD", dice.word()).replace("NUMBER", str(dice.randint(2, 21))).replace("TOKEN", dice.token(12).lower())
