#!/usr/bin/env python3
"""A containerizer program as somebody might have written it for Mesos 0.19: it knows the protocol from its description and shares nothing with the agent.

containerizer.py --state=FOLDER [--run=executor|override|old|absent] [--fault=COMMAND:KIND[:LEFT]] [--keeps=yes] [--stays=yes] COMMAND

A container is a process. Its state lies in the folder: ID.pid, ID.status (as waitpid gives it), ID.lock (held while it runs). Each call is noted in the file 'calls' there, one JSON
object a line. It runs the task's command itself, or starts the executor that it is told of, as it is or with other words to run. A fault is a way to misbehave; with LEFT, only that many times.
"""
import fcntl
import json
import os
import select
import signal
import struct
import sys
import time

RUNS_ON = 1000  # Seconds that something that nobody ends goes on.


def read_frame():
    header = os.read(0, 4)
    if len(header) != 4:
        sys.exit("no frame on standard input")
    length, message = struct.unpack("=I", header)[0], b""
    while len(message) < length:
        part = os.read(0, length - len(message))
        if not part:
            sys.exit("standard input ended within the frame")
        message += part
    return message


def fields(message):
    """The fields of a message: number -> values, numbers for varints, bytes for the rest."""
    found, at = {}, 0

    def varint():
        nonlocal at
        value, shift = 0, 0
        while True:
            byte = message[at]
            at += 1
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value

    while at < len(message):
        tag = varint()
        kind = tag & 7
        if kind == 0:
            value = varint()
        else:
            size = {1: 8, 5: 4}[kind] if kind != 2 else varint()
            value = message[at:at + size]
            at += size
        found.setdefault(tag >> 3, []).append(value)
    return found


def number(field, value):
    return varint(field << 3) + varint(value)


def text(field, value):
    return varint(field << 3 | 2) + varint(len(value)) + value


def double(field, value):
    return varint(field << 3 | 1) + struct.pack("<d", value)


def varint(value):
    value &= (1 << 64) - 1
    out = b""
    while value > 127:
        out, value = out + bytes([value & 127 | 128]), value >> 7
    return out + bytes([value])


def write_frame(message):
    out = struct.pack("=I", len(message)) + message
    while out:
        out = out[os.write(1, out):]


def place(container, kind):
    return os.path.join(state, container + "." + kind)


def read(path):
    try:
        with open(path) as file:
            return file.read()
    except FileNotFoundError:
        return None


def note(message):
    line = {
        "command": command, "input": message.hex(), "directory": os.getcwd(), "isLeader": os.getsid(0) in (os.getpid(), os.getppid()),
        "isInputOpen": not select.select([0], [], [], 0)[0], "environment": dict(os.environ), "user": os.stat(".").st_uid,
    }
    # One write, so that calls that run at the same time do not mix their lines.
    calls = os.open(os.path.join(state, "calls"), os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    os.write(calls, (json.dumps(line) + "\n").encode())
    os.close(calls)


def leave_a_child():
    if os.fork() == 0:
        os.setsid()
        if os.fork() == 0:
            time.sleep(RUNS_ON)
        os._exit(0)


def misbehave(kind):
    """Returns for faults that add to what is done right."""
    if kind == "hang":
        time.sleep(RUNS_ON)
    elif kind == "silent":
        sys.exit(0)
    elif kind == "garbage":
        os.write(1, b"Traceback (most recent call last): no")
        time.sleep(RUNS_ON)
    elif kind == "undecodable":
        write_frame(b"\xff\xff\xff")
        sys.exit(0)
    elif kind == "truncated":
        os.write(1, struct.pack("=I", 100) + b"abc")
        sys.exit(0)
    elif kind == "half":
        os.write(1, b"\x01\x00")
        sys.exit(0)
    elif kind == "oversized":
        os.write(1, struct.pack("=I", 0xFFFFFFFF))
        time.sleep(RUNS_ON)
    elif kind == "signal":
        os.kill(os.getpid(), signal.SIGSEGV)
    elif kind == "status":
        os.write(2, b"first line\nthe engine is on fire\n")
        sys.exit(3)
    elif kind == "held":
        leave_a_child()
        sys.exit(0)
    elif kind == "escapes":
        leave_a_child()


def is_to_fail():
    """The kind of fault that this call has; None for none."""
    of, kind, *left = fault.split(":")
    if of != command:
        return None
    if left:
        return kind if any(take(f"fault-{i}") for i in range(int(left[0]))) else None
    return kind


def take(name):
    """False if it was taken before; calls come at the same time."""
    try:
        os.close(os.open(os.path.join(state, name), os.O_CREAT | os.O_EXCL))
        return True
    except FileExistsError:
        return False


def launch(message):
    launched = fields(message)
    container = fields(launched[1][0])[1][0].decode()
    if os.path.exists(place(container, "pid")):
        sys.exit("it runs already")
    asked = launched[2][0] if 2 in launched and not run else launched[3][0]
    to_run = fields(fields(asked)[7][0])[3][0].decode()
    if run:
        to_run = {
            "executor": "exec '%s'",
            "override": "exec '%s' --override sh -c 'echo instead; exit 7'",
            # The container lacks the executor, except for the task 'well'. The error of the task 'quiet' is lost.
            "absent": "[ $MESOS_EXECUTOR_ID = well ] || root=/no/image; [ $MESOS_EXECUTOR_ID = quiet ] && exec 2>&-; $root'%s'; true",
            # As programs for Mesos 0.19: no later variables, no ancestor that has them, a PID namespace, and status 0 whatever happens.
            # The executor of the task 'refused' gets the ID of the task 'fails'.
            "old": "unset MESOS_AGENT_ENDPOINT MESOS_EXECUTOR_SOCKET MESOS_EXECUTOR_AUTHENTICATION_TOKEN MESOS_SANDBOX; "
                   "[ $MESOS_EXECUTOR_ID = refused ] && MESOS_EXECUTOR_ID=fails; "
                   "setsid --fork unshare --pid --fork --mount-proc '%s' | cat",
        }[run] % to_run
    ready, told = os.pipe()
    if os.fork() == 0:
        # Whoever watches the container holds its lock, and goes on when the call is over.
        os.setsid()
        lock = os.open(place(container, "lock"), os.O_CREAT | os.O_RDWR)
        fcntl.flock(lock, fcntl.LOCK_EX)
        pid = os.fork()
        if pid == 0:
            os.setsid()
            os.dup2(os.open("stdout", os.O_WRONLY | os.O_CREAT | os.O_APPEND), 1)
            os.execv("/bin/sh", ["sh", "-c", to_run])
        with open(place(container, "pid"), "w") as file:
            file.write(str(pid))
        os.write(told, b"1")
        os.close(told)
        status = os.waitpid(pid, 0)[1]
        with open(place(container, "status"), "w") as file:
            file.write(str(status))
        os._exit(0)
    os.close(told)
    os.read(ready, 1)
    if stays:
        report = int(os.environ["MESOS_CONTAINERIZER_REPORT"])
        os.write(report, b"\x01")
        os.dup2(report, 1)
        wait(container)


def wait(container):
    lock = os.open(place(container, "lock"), os.O_RDWR)
    fcntl.flock(lock, fcntl.LOCK_SH)
    status = int(read(place(container, "status")) or "-1")
    write_frame(number(1, 0) + text(2, b"") + number(3, status) + (number(99, 1) if keeps else b""))


def usage(container):
    pages = int(read("/proc/%s/statm" % read(place(container, "pid"))).split()[1])
    write_frame(double(1, time.time()) + double(4, 2.5) + number(5, pages * 4096))


def destroy(container, grace):
    pid = read(place(container, "pid"))
    if keeps and grace:
        os.killpg(int(pid), signal.SIGTERM)
        fcntl.flock(os.open(place(container, "lock"), os.O_RDWR), fcntl.LOCK_SH)
    elif pid is not None and read(place(container, "status")) is None:
        os.killpg(int(pid), signal.SIGKILL)
    elif pid is not None and keeps:
        os.remove(place(container, "pid"))


def containers():
    names = [name[:-4] for name in os.listdir(state) if name.endswith(".pid")]
    running = [name for name in names if keeps or read(place(name, "status")) is None]
    write_frame(b"".join(text(1, text(1, name.encode())) for name in running))


def main():
    message = read_frame() if command not in ("recover", "containers") else b""
    # Who sees the note finds nothing of this call in the log later on.
    os.write(2, ("%s was called\n" % command).encode())
    note(message)
    kind = is_to_fail()
    if kind:
        misbehave(kind)
    if command == "recover":
        pass
    elif command == "containers":
        containers()
    elif command == "launch":
        launch(message)
    else:
        asked = fields(message)
        container = fields(asked[1][0])[1][0].decode()
        {"wait": wait, "usage": usage, "destroy": lambda name: destroy(name, 99 in asked), "update": lambda _: None}[command](container)
    if kind == "extra":
        os.write(1, b"more")


options = dict(word[2:].split("=", 1) for word in sys.argv[1:-1])
state, run, fault, command = options["state"], options.get("run"), options.get("fault", ":"), sys.argv[-1]
keeps = options.get("keeps") == "yes"
stays = options.get("stays") == "yes"
main()
