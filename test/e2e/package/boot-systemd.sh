#!/bin/sh
# Boots the Debian in folder SYSTEM: its systemd is process 1 of namespaces of its own (processes, mounts, a network with loopback only, cgroups below
# CGROUP). Runs until it is killed, and leaves no mount behind. Usage: boot-systemd.sh SYSTEM CGROUP
set -eu
echo $$ >"$2/cgroup.procs"
# shellcheck disable=SC2016  # The inner shell expands it.
exec unshare --mount --pid --fork --kill-child --uts --ipc --cgroup --net sh -euc '
ip link set lo up
hostname mx.example.test
mount --bind "$1" "$1"
cd "$1"
# Settings of the whole machine can only be read: systemd would raise fs.file-max, for one.
mount -t proc -o nosuid,nodev,noexec proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro,nosuid,nodev,noexec proc/sys
mount -t sysfs -o ro,nosuid,nodev,noexec sysfs sys
mount -t cgroup2 -o nosuid,nodev,noexec cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755,nosuid,nodev tmpfs run
mount -t tmpfs -o mode=755,nosuid tmpfs dev
for name in null zero full random urandom tty; do cp -a "/dev/$name" dev/; done
ln -s /proc/self/fd dev/fd
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
pivot_root . .
umount -l .
# With "container" it leaves alone what a container has no say in: clocks, modules, the devices.
exec setpriv --bounding-set=-sys_time,-sys_module,-sys_boot env -i container=posthorn PATH=/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd
' sh "$1"
