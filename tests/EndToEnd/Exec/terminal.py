"""Types into the shell that the arguments start, through a pseudo-terminal. Prints what it saw, then the outcome."""
import fcntl, os, pty, select, struct, subprocess, sys, termios

master, device = pty.openpty()
before = termios.tcgetattr(device)


def resize(rows, columns):
    fcntl.ioctl(master, termios.TIOCSWINSZ, struct.pack("4H", rows, columns, 0, 0))


def expect(keys, text):
    os.write(master, keys.encode())
    seen = b""
    while text.encode() not in seen:
        if not select.select([master], [], [], 120)[0]:
            sys.exit(f"expected {text!r} after {keys!r}, got {seen!r}")
        seen += os.read(master, 4096)
    print(seen)


def expect_size(size):
    expect(f'until [ "$(stty size)" = "{size}" ]; do sleep 0.1; done; echo size-$((1+1))\r', "size-2\r\n")


resize(30, 100)
child = subprocess.Popen(sys.argv[1:], stdin=device, stdout=device, stderr=device, start_new_session=True,
                         preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
expect("", "$ ")
expect_size("30 100")
resize(41, 133)
expect_size("41 133")
expect("sh -c 'echo job-$((2+1)); exec sleep 600'\r", "job-3")
expect("\x03", "$ ")
expect("echo status-$?\r", "status-130")
os.write(master, b"exit 7\r")
print(f"exit {child.wait()}, restored {termios.tcgetattr(device) == before}")
