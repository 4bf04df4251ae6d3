"""The digest of a tree of outputs by base/tree/output_tree.hpp, computed anew from what it says.

    output_tree.py FOLDER PATH...
"""

import hashlib
import os
import stat
import sys


def record(kind, name, digest):
    return kind + len(name).to_bytes(4, "big") + name + digest


def walk(folder, name, records):
    path = os.path.join(folder, name)
    status = os.lstat(path)
    if stat.S_ISLNK(status.st_mode):
        records[name] = record(b"l", name, hashlib.sha256(os.readlink(path)).digest())
    elif stat.S_ISDIR(status.st_mode):
        records[name] = record(b"d", name, bytes(32))
        for child in os.listdir(path):
            walk(folder, name + b"/" + child, records)
    else:
        kind = b"x" if status.st_mode & stat.S_IXUSR else b"f"
        with open(path, "rb") as file:
            records[name] = record(kind, name, hashlib.sha256(file.read()).digest())


def main():
    folder = os.fsencode(sys.argv[1])
    records = {}
    for path in sys.argv[2:]:
        walk(folder, os.fsencode(path), records)
    whole = hashlib.sha256(b"nexapod/tree/v1\0")
    for name in sorted(records):
        whole.update(records[name])
    print(whole.hexdigest())


if __name__ == "__main__":
    main()
