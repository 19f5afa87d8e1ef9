"""describe_tree.py FOLDER: prints each file's name, type, mode, owner, time, extended attributes and content."""

import hashlib
import os
import pathlib
import sys


def describe(path):
    # An overlay lists a whiteout in a directory that it has not merged, although no such file exists.
    if not os.path.lexists(path):
        return
    status = path.lstat()
    content = os.readlink(path) if path.is_symlink() else hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else ""
    keys = sorted(os.listxattr(path, follow_symlinks=False))
    attributes = [(key, os.getxattr(path, key)) for key in keys if key.startswith(("user.", "security.cap"))]
    print(ascii([str(path), oct(status.st_mode), status.st_uid, status.st_gid, status.st_rdev, status.st_mtime, attributes, content]))
    if not path.is_symlink() and path.is_dir():
        for child in sorted(path.iterdir()):
            describe(child)


os.chdir(sys.argv[1])
describe(pathlib.Path("."))
