"""Incremental backups into one encrypted folder, their pruning and checking, and restores of any run."""

import json
import os
import pathlib
import shutil

from life.checks import check_all
from life.clients import NotYet
from life.model import FLAGS, require
from life.plan import Call, operation
from life.topics.faults import ensure_health
from life.topics.mailboxes import upload_note

RUNS_KEPT = 3
ALL_RUNS = 1000


@operation(weight=3)
def backup(life):
    """It is proven by a restore on any number of other machines. A mail with all flags makes sure that there are some to lose."""
    upload_note(life, FLAGS)
    run = take_backup(life, RUNS_KEPT)
    life.brief_step(Call(prove, run.name, run.saved, life.one_of([len(life.nodes), 1, 2, 4]), life.target.choice() == run.name))


@operation(weight=2)
def restore_site(life):
    plan_restore(life, life.one_of(life.target.restorable()), life.one_of(["keep", "lose"]))


@operation()
def restore_account(life):
    run = life.one_of(life.target.restorable())
    account, saved = life.one_of((account, saved) for account in life.model.accounts.values()
                                 for saved in run.saved.accounts.values() if saved.id == account.id and saved.mails)
    require(saved.confirmed <= account.confirmed)  # Lists come back only into an account that a restore has created.
    account.mails = {mail: one.known_only_to(saved) for mail, one in saved.mails.items()} | account.mails
    require(saved.had_own_collections <= account.had_own_collections)
    account.collections = saved.collections | account.collections
    for uid in sorted(saved.objects.keys() - account.objects.keys()):  # One that was deleted since comes back as it was last.
        account.objects[uid] = account.deleted_objects.pop(uid, saved.objects[uid])
    life.model.discarded_twice |= run.saved.discarded_twice
    is_known = run.saved.is_free(account.address)  # Otherwise the backup's account of that address is meant.
    address = life.one_of(sorted({saved.address, *[account.address] * is_known}))
    life.step(Call(restore_missing_mail, run.name, address, is_chosen=run is life.target.history_of(life.target.server)[-1]))


@operation()
def prune_backups(life):
    target, keep, compacts = life.target, life.one_of([1, 2]), life.one_of([False, True])
    require(len(target.history_of(target.server)) > keep)
    ensure_health(life)
    target.expire(target.server, keep)
    # Compaction promises that erased mail is gone, so it fails while the site has other runs.
    code = int(compacts and bool(target.runs_beside(target.server)))
    life.brief_step(Call(prune, ["--keep", str(keep), *["--compact"] * compacts], target.names(), code))


@operation()
def inspect_backups(life):
    history = life.target.history_of(life.target.server)
    require(history)
    ensure_health(life)
    plan_verification(life)
    life.brief_step(Call(drill, history[-1].name))


def take_backup(life, keep, has_loss=False):
    """Returns the Run. `has_loss`: a kept run lacks mail that the site no longer has."""
    ensure_health(life)
    target, warnings, number = life.target, life.model.backup_warnings, life.one_of(life.nodes)
    warnings -= {"run_failed", "wrong_node"}
    run = target.add(life.new_name("run"), target.server, life.model.copy())
    warnings.discard("damaged")
    if has_loss:
        warnings.add("damaged")
    if number != 1 or target.rivals_of(target.server):  # Node 1 is the default of backup.node.
        warnings.add("wrong_node")
    target.expire(target.server, keep)
    life.brief_step(Call(back_up, run.name, number, keep, target.names()))
    return run


def plan_verification(life, damaged_runs=()):
    life.model.backup_warnings -= {"damaged", "verify_failed"}
    if damaged_runs:
        life.model.backup_warnings |= {"damaged", "verify_failed"}
    life.brief_step(Call(verify, list(damaged_runs)))


def plan_restore(life, run, disks):
    """`disks`: the nodes "keep" or "lose" their data, or "hand over" that to the machines of the replaced server."""
    ensure_health(life)
    known, is_chosen = life.model.addresses(), life.target.choice() == run.name
    replaced, life.model = life.model, run.saved.copy()
    if disks == "keep":
        life.model.carry_over(replaced)
    life.model.retired = known + life.model.retired
    life.target.restore(run)
    life.model.restores = replaced.restores + 1
    forgetting = [Call(forget_sync_states)] * (disks != "keep" and run.saved.restores < replaced.restores)
    life.step(Call(go_back_to, run.name, disks, is_chosen), *forgetting)


def forget_sync_states(site):
    """A machine that is lost within minutes of its restore may share its era (docs/design/storage.md, "UIDs after a restore")."""
    site.dav_copies.clear()
    site.jmap_copies.clear()


def report_of(site, node, words, codes):
    """Returns the JSON of a command. In a cluster an election may make it fail, or keep the node from recording its outcome."""
    done = node.attempt(*words, "--json")
    if done.returncode not in codes or "may miss this" in done.stderr:
        raise (NotYet if site.is_cluster else AssertionError)(done)
    return json.loads(done.stdout or "{}")


def back_up(site, run, number, keep, kept):
    def attempt():
        nonlocal is_repeat
        for name in sorted(set(list_runs(site)) - set(target.listed)) if is_repeat else []:  # The plan has no incomplete runs.
            site.posthorn("backup", "prune", "--remove", name)
        is_repeat = True
        return report_of(site, site.nodes[number - 1], ["backup", "--keep", str(keep)], [0])
    target, packs, is_repeat = site.target, site.target.files("packs"), False
    report = site.persist(attempt)
    assert report["encrypted"]
    target.names[run] = report["name"]
    target.largest_packs[run] = max(target.files("packs") - packs, key=os.path.getsize)
    expect_runs(site, kept)


def list_runs(site):
    return json.loads(site.node.attempt("restore", "--list", "--json").stdout or "{}").get("runs", [])


def expect_runs(site, kept):
    site.target.listed = list_runs(site)
    found = [site.target.run_named(name) for name in site.target.listed]
    assert found == kept, f"the target has {found}, and should have {kept}"


def prune(site, options, kept, code=0):
    site.persist(lambda: report_of(site, site.node, ["backup", "prune", *options], [code]))
    expect_runs(site, kept)


def verify(site, damaged_runs):
    """Exit code 3 stands for damaged files that have cost no mail."""
    codes = [1] if damaged_runs else [0, 3] if site.target.has_been_damaged else [0]
    report = site.persist(lambda: report_of(site, site.node, ["backup", "verify"], codes))
    assert [site.target.run_named(row["run"]) for row in report["damaged_runs"]] == damaged_runs, report


def drill(site, run):
    report = site.persist(lambda: report_of(site, site.node, ["backup", "drill"], [0]))
    assert site.target.run_named(report["run"]) == run, f"the drill has taken {site.target.run_named(report['run'])}, and not {run}"


def prove(site, run, saved, node_count, is_chosen):
    with site.beside("proof", node_count) as proof:
        proof.expected = saved
        try:
            restore(proof, site, run, is_chosen)
            check_all(proof)
        except AssertionError as error:
            raise AssertionError(f"the backup exited with 0, but does not restore: {error}") from error
    shutil.rmtree(proof.folder)


def go_back_to(site, run, disks, is_chosen):
    for node in site.nodes:
        node.kill()
    if disks == "hand over":
        shutil.rmtree(os.path.join(site.folder, "replaced"), ignore_errors=True)
        for node, old in zip(site.nodes, site.beside("replaced", len(site.nodes)).nodes):
            os.rename(node.data, old.data)
    for node in site.nodes if disks == "lose" else []:
        shutil.rmtree(node.data)
    restore(site, site, run, is_chosen)

    def await_carry_over():
        if any(pathlib.Path(node.data, "carried-state").exists() for node in site.nodes):
            raise NotYet("the locks and holds of the replaced volumes")
    site.persist(await_carry_over)


def scope_of(site, origin):
    if not site.is_cluster:
        return ["--standalone"] if origin.is_cluster else []
    if len(site.nodes) == len(origin.nodes):
        return ["--cluster"]
    return ["--cluster", "--nodes", ",".join(node.cluster_address for node in site.nodes)]


def restore(site, origin, run, is_chosen):
    """Onto the nodes of `site`, from a backup of `origin`. `is_chosen`: the first node must find that run by itself."""
    site.restores += 1
    going_back = ["--allow-newer-mail", "--confirm-erased", "--json"]  # Erased accounts come back locked.
    for node in site.nodes:
        naming = [] if is_chosen and node.number == 1 else ["--run", site.target.names[run]]
        taken = site.target.run_named(json.loads(node.posthorn("restore", *scope_of(site, origin), *naming, *going_back))["name"])
        assert taken == run, f"the restore has taken {taken}, and should take {run}"
        for replaced in pathlib.Path(node.data).glob("*.before-*"):
            replaced.unlink()
    site.start()


def restore_missing_mail(site, run, address, is_chosen):
    site.restores += 1
    site.posthorn("restore", "--account", address, *([] if is_chosen else ["--run", site.target.names[run]]))
