"""Backups into one folder, each proven by a restore on other machines, and restores of any run."""

import copy
import json
import os
import pathlib
import shutil

from life.checks import check_all
from life.driver import Site
from life.plan import Call, operation
from life.topics.faults import ensure_health

RUNS_KEPT = 3


@operation(weight=3)
def backup(life):
    ensure_health(life)
    run = life.new_name("run")
    life.backups = dict([*life.backups.items(), (run, copy.deepcopy(life.model))][-RUNS_KEPT:])
    life.step(Call(back_up_and_prove, run))


@operation(weight=2)
def restore_site(life):
    ensure_health(life)
    run, known = life.one_of(life.backups), life.model.addresses()
    life.model = copy.deepcopy(life.backups[run])
    life.model.retired = known + life.model.retired
    life.step(Call(go_back_to, run, lose_disks=life.one_of([False, True])))


@operation()
def restore_account(life):
    run = life.one_of(life.backups)
    account, saved = life.one_of((account, saved) for account in life.model.accounts.values()
                                 for saved in life.backups[run].accounts.values() if saved.id == account.id and saved.mails)
    account.mails = saved.mails | account.mails
    life.model.discarded_twice |= life.backups[run].discarded_twice
    is_known = life.backups[run].is_free(account.address)  # Otherwise the backup's account of that address is meant.
    life.step(Call(restore_missing_mail, run, life.one_of(sorted({saved.address, *[account.address] * is_known}))))


def folder_of(site):
    return os.path.join(site.folder, "backup")


def back_up_and_prove(site, run):
    scope = ["--cluster"] if site.is_cluster else []
    site.runs[run] = json.loads(site.posthorn("backup", folder_of(site), *scope, "--keep", str(RUNS_KEPT), "--json"))["name"]
    with Site(os.path.join(site.folder, "drill"), len(site.nodes)) as drill:
        drill.expected, drill.resent, drill.tokens = site.expected, site.resent, site.tokens
        try:
            restore(drill, folder_of(site), site.runs[run])
            check_all(drill)
        except AssertionError as error:
            raise AssertionError(f"the backup exited with 0, but does not restore: {error}") from error
    shutil.rmtree(drill.folder)


def go_back_to(site, run, lose_disks):
    for node in site.nodes:
        node.kill()
        if lose_disks:
            shutil.rmtree(node.data)
    restore(site, folder_of(site), site.runs[run])


def restore(site, folder, name):
    for node in site.nodes:
        scope = ["--cluster", "--node", str(node.number)] if site.is_cluster else []
        node.posthorn("restore", folder, *scope, "--run", name)
        for replaced in pathlib.Path(node.data).glob("*.before-*"):
            replaced.unlink()
    for node in site.nodes:
        node.start()
    site.await_health()


def restore_missing_mail(site, run, address):
    site.posthorn("restore", folder_of(site), "--run", site.runs[run], "--account", address)
