"""A Debian of its own, for tests of the package: made by debootstrap under build/deb-test, from the mirror that this machine uses.

One test has it at a time.
"""

import os
import pathlib
import platform
import pwd
import re
import shutil
import subprocess

from fixtures.posthorn_node import POSTHORN, ROOT

WORK = os.path.join(ROOT, "build/deb-test")
SYSTEM = os.path.join(WORK, "system")
RELEASE = platform.freedesktop_os_release().get("VERSION_CODENAME")
BASE = os.path.join(WORK, f"{RELEASE}.tar")
CONFIG = os.path.join(SYSTEM, "etc/posthorn/posthorn.toml")
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C.UTF-8"}


def why_not():
    """Why there can be no such system; None: there can."""
    return None if os.geteuid() == 0 and shutil.which("debootstrap") else "needs root and debootstrap"


def run(*command, stdin=None, check=True, **options):
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, timeout=900, **options)
    if check and done.returncode != 0:
        raise AssertionError(f"{' '.join(command)}: {done.returncode}\n{done.stdout[-3000:]}{done.stderr[-3000:]}")
    return done


def inside(*command, **options):
    """A command in the new system."""
    return run("chroot", SYSTEM, *command, env=ENVIRONMENT, **options)


def make_system():
    """A minimal Debian with this machine's package sources; unpacked from the last run's when there is one."""
    shutil.rmtree(SYSTEM, ignore_errors=True)
    os.makedirs(SYSTEM)
    if os.path.exists(BASE):
        run("tar", "-C", SYSTEM, "-xf", BASE)
        return
    mirror = run("apt-get", "indextargets", "--format", "$(REPO_URI)", "Created-By: Packages").stdout.split()[0]
    run("debootstrap", "--variant=minbase", "--include=adduser,debian-archive-keyring", RELEASE, SYSTEM, mirror)
    for name in ("sources.list", "sources.list.d", "apt.conf.d", "trusted.gpg.d", "auth.conf.d"):
        if os.path.exists(f"/etc/apt/{name}"):
            run("cp", "-r", f"/etc/apt/{name}", f"{SYSTEM}/etc/apt/")
    shutil.copy("/etc/resolv.conf", f"{SYSTEM}/etc/resolv.conf")
    inside("apt-get", "-qq", "update")
    run("tar", "-C", SYSTEM, "-cf", BASE, ".")


def make_package(version):
    """Returns the package's name in the new system."""
    environment = dict(os.environ, DEB_VERSION=version)
    path = run(os.path.join(ROOT, "scripts/build/build-deb.sh"), POSTHORN, env=environment).stdout.split()[-1]
    shutil.copy(os.path.join(ROOT, path), SYSTEM)
    return "/" + os.path.basename(path)


def configure():
    """As an operator does after the installation; alice's account is still to be made."""
    with open(CONFIG) as file:
        text = file.read()
    for old, new in (('hostname = ""', 'hostname = "mx.example.test"'), ("domains = []", 'domains = ["example.test"]'),
                     ('postmaster = ""', 'postmaster = "alice@example.test"'), ("16GiB", "512MiB")):
        assert old in text, old
        text = text.replace(old, new)
    with open(CONFIG, "w") as file:
        file.write(text)


def posthorn_user():
    line = re.search(r"^posthorn:.*", pathlib.Path(SYSTEM, "etc/passwd").read_text(), re.MULTILINE).group(0).split(":")
    return pwd.struct_passwd([*line[:2], int(line[2]), int(line[3]), *line[4:]])
