"""Enabling and disabling offered DNS lists. The life's clients are on loopback, so these lists of addresses judge no mail."""

from life.driver import Site
from life.plan import Call, Life, operation


@operation()
def switch_dns_list(life: Life) -> None:
    name = life.one_of(("spamcop", "dnswl"))
    life.model.dns_lists ^= {name}
    command = "filter.enable_dns_lists" if name in life.model.dns_lists else "filter.disable_dns_lists"
    life.step(Call(Site.command, command, names=[name]))
