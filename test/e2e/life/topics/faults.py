"""Kills, cuts, pauses and clock jumps, each while mail comes in, and most while events and cards are put.

One node or zone may stay impaired over the following steps. The others have a quorum, so everything must go on working.
"""

import itertools
import pathlib
import signal
import time

from fixtures.posthorn_node import POSTHORN, preload_faketime
from life.clients import PATIENCE
from life.model import require
from life.plan import Call, operation
from life.topics.calendars import some_objects
from life.topics.incoming import some_mail


@operation()
def kill_all_nodes(life):
    ensure_health(life)
    life.step(Call(kill_and_start_all, after_ms=life.one_of(range(30))), *some_mail(life), *some_objects(life))


@operation()
def pause_all_nodes(life):
    ensure_health(life)
    life.step(Call(pause_all, seconds=life.one_of([0.5, 3.5])), *some_mail(life))


@operation(nodes_min=3)
def kill_node(life):
    life.step(Call(kill, choose_victim(life), after_ms=life.one_of(range(30))), *some_mail(life), *some_objects(life))


@operation(nodes_min=3)
def cut_node(life):
    life.step(Call(cut, choose_victim(life)), *some_mail(life), *some_objects(life))


@operation(nodes_min=3)
def pause_node(life):
    life.step(Call(pause, choose_victim(life)), *some_mail(life), *some_objects(life))


@operation(nodes_min=3)
def recover_node(life):
    require(life.impaired)
    ensure_health(life)


@operation()
def clock_jump(life):
    ensure_health(life)
    life.has_clock_jumped = True
    numbers = life.one_of([list(life.nodes), [life.one_of(life.nodes)]])
    life.step(Call(set_clocks, numbers, life.one_of(["+400d", "+400d", "-400d", "+2h", "-2h", "+200d"])), *some_mail(life))


def ensure_health(life):
    if life.impaired:
        life.impaired = []
        life.step(Call(recover))


def choose_victim(life):
    ensure_health(life)
    life.impaired = [life.one_of(life.nodes)]
    return life.impaired[0]


def kill_and_start_all(site, after_ms):
    time.sleep(after_ms / 1000)
    for node in site.nodes:
        kill(site, node.number, 0)
    recover(site)


def pause_all(site, seconds):
    for node in site.nodes:
        pause(site, node.number)
    time.sleep(seconds)
    recover(site)


def kill(site, number, after_ms):
    """The delay varies how far the step's mail has got."""
    time.sleep(after_ms / 1000)
    node = site.nodes[number - 1]
    node.kill()
    site.repairs.callback(node.start)


def stop(site, number):
    node = site.nodes[number - 1]
    assert node.stop(PATIENCE) == 0, node.log()[-3000:]
    site.repairs.callback(node.start)


def cut(site, *numbers):
    """Cuts these nodes off from the others. They still reach each other, and senders reach them."""
    for sender, receiver in itertools.permutations(site.nodes, 2):
        if (sender.number in numbers) != (receiver.number in numbers):
            sender.cut_link_to(receiver)
            site.repairs.callback(sender.cut_link_to, receiver, False)


def pause(site, number):
    process = site.nodes[number - 1].process
    process.send_signal(signal.SIGSTOP)
    site.repairs.callback(process.send_signal, signal.SIGCONT)


def recover(site):
    site.repairs.close()
    site.await_health()


def set_clocks(site, numbers, offset):
    """A node's first jump comes with a restart, which loads libfaketime. Later ones hit the running process."""
    site.has_clock_jumped = True
    for node in (site.nodes[number - 1] for number in numbers):
        draft = pathlib.Path(node.folder, "clock.new")
        draft.write_text(offset + "\n")
        clock = draft.replace(draft.with_suffix(""))
        if node.program == [POSTHORN]:
            node.program = ["env", preload_faketime(), f"FAKETIME_TIMESTAMP_FILE={clock}", "FAKETIME_CACHE_DURATION=1",
                            "DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0", POSTHORN]
            assert node.stop(PATIENCE) == 0, node.log()[-3000:]
            node.start()
    site.await_health()
