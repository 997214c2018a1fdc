"""Another site, and a server that a restored copy has replaced, back up into the site's target."""

import json
import os
import shutil

from life.clients import NotYet
from life.model import DOMAIN, require
from life.plan import Call, operation
from life.target_model import OTHER_SITE
from life.topics.backups import RUNS_KEPT, back_up, plan_restore, prune, scope_of, take_backup
from life.topics.faults import ensure_health


@operation(tour_nodes_max=1)
def other_site_backs_up(life):
    require(life.target.runs_of_site())
    ensure_health(life)
    run = life.target.add(life.new_name("run"), OTHER_SITE)
    life.target.expire(OTHER_SITE, 1)
    life.brief_step(Call(back_up_other_site, run.name, life.target.names()))
    life.brief_step(Call(expect_choice, life.target.choice()))


@operation()
def replace_server(life):
    """The site moves to new machines, and nobody stops the backups of the old ones."""
    run = take_backup(life, RUNS_KEPT)
    life.target.replaced = life.target.server
    plan_restore(life, run, "hand over")
    take_backup(life, RUNS_KEPT)
    replaced_server_backs_up(life)


@operation(tour_nodes_max=0)
def replaced_server_backs_up(life):
    target, keep = life.target, life.one_of([1, 2])
    require(target.replaced)
    ensure_health(life)
    run = target.add(life.new_name("run"), target.replaced)
    target.expire(target.replaced, keep)
    life.brief_step(Call(back_up_replaced_server, run.name, keep, target.names()))
    life.brief_step(Call(expect_choice, target.choice()))


@operation()
def remove_runs_of_other_servers(life):
    """This is what the warning about a second server advises. It comes after the first backup of the one in use."""
    target = life.target
    runs = target.runs_beside(target.server)
    require(runs and target.servers[target.server].first_run)
    ensure_health(life)
    target.remove(runs)
    life.brief_step(Call(remove_runs, [run.name for run in runs], target.names()))
    life.brief_step(Call(expect_choice, target.choice()))


def back_up_other_site(site, run, kept):
    with site.beside("other", 1, domain="other.test") as other:
        is_new = not os.path.exists(other.node.data)
        other.start()
        if is_new:
            other.command("user.add", address=f"neighbour@{DOMAIN}", password="seven green kettles")
        back_up(other, run, 1, 1, kept)


def back_up_replaced_server(site, run, keep, kept):
    def await_warning():
        problems = replaced.command("backup.status")["problems"]
        if not any(one["problem"] == "wrong_node" and one["is_warning"] for one in problems):
            raise NotYet(f"the replaced server has only the problems {problems}")
    with site.beside("replaced", len(site.nodes)) as replaced:
        replaced.start()
        back_up(replaced, run, 1, keep, kept)
        replaced.persist(await_warning)


def remove_runs(site, runs, kept):
    prune(site, [f"--remove={site.target.names[run]}" for run in runs], kept)


def expect_choice(site, run):
    """A spare machine with the name of the first node restores without --run. None: it must refuse."""
    spare = site.beside("spare", 1)
    done = spare.node.attempt("restore", *scope_of(spare, site), "--json")
    taken = site.target.run_named(json.loads(done.stdout)["name"]) if done.returncode == 0 else None
    assert taken == run, f"the restore has taken {taken}, and should {f'take {run}' if run else 'refuse to guess'}: {done.stderr}"
    assert run or "several servers" in done.stderr, done
    shutil.rmtree(spare.folder)
