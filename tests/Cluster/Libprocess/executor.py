"""An executor that speaks libprocess as the driver of Mesos 0.19 does, without any of the product's code.

Its tasks run until they are killed or it gets the message "finish". It echoes other messages. When it loses its agent, the task "orphan"
finishes.
"""
import os
import socket
import struct
import threading
import time
import uuid

RUNNING, FINISHED, KILLED = 1, 2, 4


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(*fields):
    out = b""
    for number, value in fields:
        if isinstance(value, int):
            out += varint(number << 3) + varint(value)
        elif isinstance(value, float):
            out += varint(number << 3 | 1) + struct.pack("<d", value)
        else:
            out += varint(number << 3 | 2) + varint(len(value)) + value
    return out


def decode(data):
    rest, fields = iter(data), {}

    def number(first):
        return first if first < 128 else first & 127 | number(next(rest)) << 7

    for first in rest:
        tag = number(first)
        size = 8 if tag & 7 == 1 else number(next(rest))
        fields[tag >> 3] = size if tag & 7 == 0 else bytes(next(rest) for _ in range(size))
    return fields


FRAMEWORK, EXECUTOR, SLAVE = (encode((1, os.environ[f"MESOS_{name}_ID"].encode())) for name in ("FRAMEWORK", "EXECUTOR", "SLAVE"))
listener = socket.create_server((os.environ["LIBPROCESS_IP"], 0))
SELF = "executor(1)@%s:%d" % listener.getsockname()
lock, running, unacknowledged, link = threading.Lock(), set(), {}, None


def connect(pid):
    global link
    host, port = pid.split("@")[1].split(":")
    link = socket.create_connection((host, int(port)))
    threading.Thread(target=watch, args=(link,)).start()


def watch(connection):
    try:
        if connection.recv(1):
            os._exit(2)  # An old libprocess cannot take a response.
    except OSError:
        pass
    with lock:
        for task in running & {encode((1, b"orphan"))}:
            update(task, FINISHED)


def send(name, *fields):
    body = encode(*fields)
    head = f"POST /slave(1)/mesos.internal.{name}Message HTTP/1.0\r\nUser-Agent: libprocess/{SELF}\r\nTransfer-Encoding: chunked\r\n\r\n"
    try:
        link.sendall(b"%s%x\r\n%s\r\n0\r\n\r\n" % (head.encode(), len(body), body))
    except OSError:
        pass  # Updates are repeated when the next agent asks.


def update(task, state):
    (running.add if state == RUNNING else running.discard)(task)
    key = uuid.uuid4().bytes
    unacknowledged[key] = encode((1, FRAMEWORK), (2, EXECUTOR), (3, SLAVE), (4, encode((1, task), (2, state))), (5, time.time()), (6, key))
    send("StatusUpdate", (1, unacknowledged[key]), (2, SELF.encode()))


def handle(name, sender, message):
    if name == "RunTask" and message.keys() >= {1, 2, 3, 4}:
        update(decode(message[4])[2], RUNNING)
    elif name == "KillTask":
        update(message[2], KILLED)
    elif name == "StatusUpdateAcknowledgement":
        unacknowledged.pop(message[4], None)
    elif name == "FrameworkToExecutor" and message[4] == b"finish":
        for task in list(running):
            update(task, FINISHED)
    elif name == "FrameworkToExecutor":
        send("ExecutorToFramework", (1, SLAVE), (2, FRAMEWORK), (3, EXECUTOR), (4, b"echo " + message[4]))
    elif name == "ReconnectExecutor":
        connect(sender)
        send("ReregisterExecutor", (1, EXECUTOR), (2, FRAMEWORK), *((4, pending) for pending in unacknowledged.values()))
    elif name == "ShutdownExecutor":
        os._exit(0)


def serve(connection):
    with connection, connection.makefile("rb") as stream:
        while stream.read(5) == b"POST ":
            name = stream.readline().decode().split()[0].split(".")[-1].removesuffix("Message")
            headers = dict(line.decode()[:-2].split(": ", 1) for line in iter(stream.readline, b"\r\n"))
            # Like pymesos, this reads only one chunk, and the seven bytes that end the body.
            body = stream.read(int(stream.readline(), 16) + 7)[:-7] if "Transfer-Encoding" in headers else b""
            with lock:
                handle(name, headers["User-Agent"].removeprefix("libprocess/"), decode(body))


connect(os.environ["MESOS_SLAVE_PID"])
send("RegisterExecutor", (1, FRAMEWORK), (2, EXECUTOR))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
