"""Sets a made text in a layout: the HTML part of its message, and the text part that says the same."""

import html
import re
import string
import textwrap

from made_senders import Dice, Sender
from made_texts import Layout, Text, stock

LINK = re.compile(r"\[([^\[\]]+)\]")
STYLE = re.compile(r' style="([^"]*)"')
SENTENCE_END = re.compile(r"(?<=[.!?]) +(?=[^a-z0-9])|(?<=[。！])")
LABEL_CHARACTERS_MAX = 34
NEEDED_PROPERTIES = {"display", "max-height", "overflow", "color", "background", "background-color", "font-size"}


def marked_up(text: Text, sender: Sender, dice: Dice) -> list[str]:
    """The lines of the text. One that has no markup gets paragraphs, menus and a button, as its sender would give it."""
    if text.sender or text.kind == "bounce" or (sender.use == "letter" and not text.is_spam):
        return text.lines
    lines: list[str] = []
    for line in text.lines:
        lines.append("")
        for sentence in filter(None, SENTENCE_END.split(line)):
            label = sentence.rstrip(".。")
            if " | " in sentence:
                lines += [" | ".join(f"[{item}]" for item in label.split(" | ")), ""]
            elif len(label) <= LABEL_CHARACTERS_MAX and sender.use != "letter" and is_call_to_action(label):
                lines += [f"[{label}]", ""]
            elif dice.chance(0.35):
                lines.append(sentence)
            else:
                lines[-1] = f"{lines[-1]} {sentence}".strip()
    lines = [line for line in lines if line]
    if sender.use != "letter" and not any(LINK.search(line) for line in lines) and (text.is_spam or dice.chance(0.6)):
        shortest = min(range(len(lines)), key=lambda at: len(lines[at]))
        lines[shortest] = f"[{lines[shortest]}]"
    return lines


def is_call_to_action(label: str) -> bool:
    return label.isupper() or label.endswith(">") or label.split(" ")[0].lower() in stock()["words action"]


class Page:
    """The choices of one message: its layout, colours and links. `layouts[0]` has the pieces that others leave out."""

    def __init__(self, text: Text, sender: Sender, layouts: list[Layout], dice: Dice) -> None:
        self.text, self.sender, self.dice = text, sender, dice
        fitting = [layout for layout in layouts if sender.use in layout.uses]
        self.pieces = layouts[0].pieces | dice.choice(fitting).pieces
        if sender.use != "letter":  # Templates are patched together over the years.
            self.pieces |= {name: piece for name, piece in dice.choice(fitting).pieces.items() if dice.chance(0.25)}
        self.values = {name: dice.pick(f"theme {name}") for name in ("font", "color", "ink", "paper", "width", "size", "radius", "gap")}
        self.values |= {"name": html.escape(sender.firm), "language": text.language}
        self.recipient_token = dice.token(dice.choice([8, 24, 60, 200]))
        self.links_count = 0
        self.lines = self.framed(marked_up(text, sender, dice))

    def phrase(self, name: str) -> str:
        key = f"{self.text.language} {name}"
        return self.dice.pick(key if key in stock() else f"en {name}").replace("FIRM", self.sender.firm).replace("SITE", self.sender.site)

    def framed(self, lines: list[str]) -> list[str]:
        """With the lines that the sender's software puts around every text."""
        dice, use = self.dice, self.sender.use
        if self.text.is_spam:
            footer = ["rights"] * dice.chance(0.3 * (use != "letter")) + ["unsubscribe"] * dice.chance(0.5 * (use == "campaign"))
            return lines + [f"~ {self.phrase(name)}" for name in footer]
        if use == "letter":
            if not self.sender.firm or dice.chance(0.45):
                return lines
            phone = f"+{dice.randint(1, 89)} {dice.randint(200, 999)} 555 01{dice.randint(10, 99)}"
            signature = [f"{self.sender.name} | {self.sender.firm} | {phone}", f"[www.{self.sender.site}]"]
            return lines + signature + [f"~ {self.phrase('confidential')}"] * dice.chance(0.35)
        odds = {"campaign": 0.8, "notice": 0.55, "system": 0.12}[use] * (self.text.kind != "bounce")
        above = [f"~ {self.phrase('browser')}"] * dice.chance(odds - 0.25) + [self.phrase("menu")] * dice.chance(odds - 0.35)
        names = ["help", "automatic", "why", "legal", "unsubscribe", "rights"]
        footer = [name for name in names if dice.chance(odds) and (name != "unsubscribe" or use == "campaign" or dice.chance(0.3))]
        # Real mail of firms is seldom as short as its news: advice and small print make up most of it.
        asides = stock().get(f"{self.text.language} {use}", [])
        chosen = dice.sample(asides, min(len(asides), dice.choice([0, 1, 2, 2, 3, 4]))) if use != "system" else []
        below = [aside.replace("FIRM", self.sender.firm) for aside in sorted(chosen, key=lambda aside: aside.startswith("~"))]
        return above + lines + below + [f"~ {self.phrase(name)}" for name in footer]

    def url(self) -> str:
        self.links_count += 1
        if self.text.is_spam:  # All links of a spam lead to one page.
            return self.sender.link_base + self.recipient_token[:40]
        if self.dice.chance(0.004):
            return self.dice.pick("hosts short") + self.dice.token(7)
        if self.sender.has_tracked_links:
            return f"{self.sender.link_base}c/{self.recipient_token}/{self.links_count}"
        query = f"?utm_source=email&utm_medium={self.text.kind}" if len(self.recipient_token) > 24 else ""
        return self.sender.link_base + self.dice.pick("words path") + query

    def piece(self, piece_name: str, **values: str) -> str:
        defaults = {"id": str(self.dice.randint(1, 40)), "src": f"{self.sender.picture_base}{self.dice.pick('words picture')}"}
        if "$url" in self.pieces[piece_name] and "url" not in values:
            values["url"] = html.escape(self.url())
        return string.Template(self.pieces[piece_name]).substitute(self.values | defaults | values)

    def inline(self, line: str) -> str:
        marked = html.escape(line, quote=False)
        if self.dice.chance(0.3):
            marked = re.sub(r"[$€£¥]?\d[\d.,]*\d%?", lambda found: self.piece("strong", text=found[0]), marked, count=1)
        return LINK.sub(lambda found: self.link(found[1]), marked)

    def link(self, label: str) -> str:
        if label.startswith("www."):
            return self.piece("link", text=label, url=f"https://{label}/")
        return self.piece("link", text=label)

    def block(self, line: str) -> str:
        mark, _, rest = line.partition(" ")
        if mark == "!":
            return self.piece("picture", text=html.escape(rest))
        if mark in ("#", "~"):
            return self.piece("heading" if mark == "#" else "small", text=self.inline(rest))
        if " :: " in line:
            whole, each = ("columns", "column") if self.sender.use == "campaign" and self.dice.chance(0.6) else ("rows", "row")
            cells = (cell.partition(" :: ") for cell in line.split(" ;; "))
            return self.piece(whole, text="\n".join(self.piece(each, left=self.inline(a), right=self.inline(b)) for a, _, b in cells))
        if LINK.fullmatch(line) and not line.startswith("[www."):
            return self.piece("button", text=html.escape(line[1:-1]))
        return self.piece("text", text=self.inline(line))

    def blocks(self) -> list[str]:
        dice, use, is_good = self.dice, self.sender.use, not self.text.is_spam
        is_designed = use in ("campaign", "notice")
        pictures = dice.choice([0, 0.2, 0.5, 0.9] if use == "campaign" else [0, 0, 0, 0.25]) * is_designed * is_good
        blocks = [self.piece("logo")] * dice.chance(0.85 if is_designed and is_good else 0.12 * (use != "letter"))
        if use != "letter" and dice.chance(0.45) and not any(line.startswith("# ") for line in self.lines):
            blocks.append(self.piece("heading", text=html.escape(self.text.subject)))
        footer_at = len(self.lines)
        while footer_at and self.lines[footer_at - 1].startswith("~ "):
            footer_at -= 1
        # Some shops have their whole offer drawn as a picture and cut into slices.
        is_drawn = self.text.kind == "promo" and dice.chance(0.12)
        for line in self.lines[:footer_at]:
            if not line.startswith("+ "):
                blocks.append(self.piece("picture", text=html.escape(plain(line)[:60])) if is_drawn else self.block(line))
            while dice.chance(pictures * 0.6):
                blocks.append(self.piece("picture", text=""))
            blocks += [self.piece("rule")] * dice.chance(0.15 * is_designed)
        if is_good and dice.chance({"campaign": 0.8, "notice": 0.4, "letter": 0.1 * bool(self.sender.firm)}.get(use, 0)):
            blocks.append(self.icons("social", dice.randint(2, 5)))
        if is_good and is_designed and dice.chance(0.2):
            blocks.append(self.icons("stores", 2))
        return blocks + [self.block(line) for line in self.lines[footer_at:]]

    def icons(self, hosts: str, count: int) -> str:
        is_tracked = self.sender.has_tracked_links and self.dice.chance(0.8)
        icons = []
        for base in self.dice.sample(stock()[f"hosts {hosts}"], count):
            url = self.url() if is_tracked else base + self.sender.site.split(".")[0]
            icons.append(self.piece("icon", text=base.split("/")[2].split(".")[-2].title(), url=url))
        return self.piece("icons", text="".join(icons))

    def html_part(self) -> str:
        dice = self.dice
        is_bulk = self.sender.use in ("campaign", "notice") and not self.text.is_spam
        filler = dice.choice(["", "", "&zwnj;&nbsp;", "&#847; ", "&#8199;&#65279;&#847; "]) * dice.randint(20, 90)
        opening = html.escape(plain(self.text.lines[0])[:90] if self.text.lines else "")
        preheader = self.piece("preheader", text=opening + filler) if dice.chance(0.55 if is_bulk else 0.05) else ""
        pixel = self.piece("pixel") if self.sender.has_tracked_links and dice.chance(0.8 if is_bulk else 0.2) else ""
        rules = dice.sample(stock()["theme css"], dice.randint(4, 22) if is_bulk else dice.randint(0, 4))
        blocks = self.blocks()
        for _ in range(dice.choice([0, 0, 1, 2, 3] if is_bulk else [0, 0, 0, 1]) * (self.sender.use in ("campaign", "notice"))):
            blocks = [self.piece("section", text=block) for block in blocks]
        page = self.piece("page", title=html.escape(self.text.subject), css="\n".join(rules), preheader=preheader,
                          text="\n".join(blocks), pixel=pixel)
        return page if self.sender.use == "letter" else self.restyled(page, is_bulk)

    def restyled(self, page: str, is_bulk: bool) -> str:
        """Without some of the layout's CSS properties and with some others, so that no two firms have the same."""
        dice = self.dice
        properties = sorted(set(re.findall(r"([a-z-]+):", " ".join(STYLE.findall(page)))) - NEEDED_PROPERTIES)
        dropped = {name for name in properties if dice.chance(0.12)}
        added = dice.sample(stock()["theme inlined"], dice.choice([0, 1, 3, 6] if is_bulk else [0, 0, 1, 2]))

        def restyle(found: re.Match[str]) -> str:
            kept = [rule for rule in found[1].split(";") if rule.strip() and rule.partition(":")[0].strip() not in dropped]
            return f' style="{";".join(kept + added[:len(kept)])}"'

        return STYLE.sub(restyle, page)

    def text_part(self) -> str:
        form = self.dice.choice(["{} ( {} )", "{}: {}", "{} <{}>", "{}\n{}"])
        width = self.dice.choice([72, 998])
        paragraphs = []
        for line in self.lines:
            if not line.startswith(("! ", "+ ")):
                linked = LINK.sub(lambda found: found[1] if found[1].startswith("www.") else form.format(found[1], self.url()), line)
                paragraphs.append("\n".join(textwrap.fill(row, width, break_long_words=False, break_on_hyphens=False)
                                            for row in plain(linked).split("\n")))
        return "\n\n".join(paragraphs) + "\n"


def plain(line: str) -> str:
    return LINK.sub(r"\1", re.sub("^[#~!] ", "", line)).replace(" :: ", ": ").replace(" ;; ", "\n")
