"""random_image.py SEED FOLDER: writes random layers as 1.tar, 2.tar and so on over the given 0.tar, and the files for 'docker load'."""

import hashlib
import io
import json
import pathlib
import random
import sys
import tarfile

NAMES = ["a", "b", "c d", "caf\udce9", "caf\udce8", "n" * 120]
KINDS = ["dir"] * 5 + ["file", "file", "link", "link", "hard", "pipe", "device", "whiteout", "whiteout"]
TYPES = {"dir": tarfile.DIRTYPE, "link": tarfile.SYMTYPE, "hard": tarfile.LNKTYPE, "pipe": tarfile.FIFOTYPE, "device": tarfile.CHRTYPE}
ATTRIBUTES = [{}, {}, {"SCHILY.xattr.security.capability": "\1\0\0\2\2\0\n\0" + "\0" * 12}, {"SCHILY.xattr.user.note": "a\nb"}]


def add(tar, path, kind, files):
    entry, data = tarfile.TarInfo(path), b""
    entry.type = TYPES.get(kind, tarfile.REGTYPE)
    entry.mode = random.choice([0o755, 0o600, 0o4755, 0o2750, 0o1777, 0])
    entry.uid, entry.gid, entry.mtime = random.choice([0, 1000, 3_000_000]), random.choice([0, 50]), random.randrange(2**31)
    if kind == "file":
        data = random.randbytes(random.choice([0, 1, 512, 70_000]))
        entry.size, entry.pax_headers = len(data), random.choice(ATTRIBUTES)
        files.append(entry)
    elif kind == "hard":
        target = random.choice(files)
        entry.linkname, entry.pax_headers = target.name, target.pax_headers
        entry.mode, entry.uid, entry.gid, entry.mtime = target.mode, target.uid, target.gid, target.mtime
    elif kind == "link":
        entry.linkname = random.choice([*NAMES, "/t/a", "..", "/missing"])
    elif kind == "device":
        entry.devmajor, entry.devminor = 1, random.choice([3, 300])
    tar.addfile(entry, io.BytesIO(data))
    if kind == "dir" and path.count("/") < 3:
        fill(tar, path, files)


def fill(tar, path, files):
    for name in random.sample([*NAMES, None], 5):
        kind = random.choice(KINDS)
        if name is None and random.random() < 0.3:
            tar.addfile(tarfile.TarInfo(f"{path}/.wh..wh..opq"))
        elif name and kind == "whiteout":
            tar.addfile(tarfile.TarInfo(f"{path}/.wh.{name}"))
        elif name:
            add(tar, f"{path}/{name}", "file" if kind == "hard" and not files else kind, files)


seed, folder = sys.argv[1], pathlib.Path(sys.argv[2])
random.seed(seed)
layers = [f"{number}.tar" for number in range(5)]
for layer in layers[1:]:
    with tarfile.open(folder / layer, "w", format=random.choice([tarfile.PAX_FORMAT, tarfile.GNU_FORMAT])) as archive:
        add(archive, "t", "dir", [])
digests = ["sha256:" + hashlib.sha256((folder / layer).read_bytes()).hexdigest() for layer in layers]
(folder / "config.json").write_text(json.dumps({"os": "linux", "config": {}, "rootfs": {"type": "layers", "diff_ids": digests}}))
(folder / "manifest.json").write_text(json.dumps([{"Config": "config.json", "RepoTags": [f"random:{seed}"], "Layers": layers}]))
