#!/usr/bin/env python3
"""Checks that each member of the API in microseconds is declared as a date or as a duration."""

import re

import tidy

DECLARATIONS = "protocol/time_members.hpp"
MEMBER = re.compile(r'"(\w+_us)"|\b(\w+_us):')


def check(root):
    declared = set(re.findall(r'"(\w+_us)"', (root / DECLARATIONS).read_text(encoding="utf-8")))
    paths = [*tidy.files(root / "protocol", "*.[ch]pp", "*.yaml"),
             *tidy.files(root / "daemon/api", "*.[ch]pp")]
    return [f"{path.relative_to(root)}:{number}: declare {name} in {DECLARATIONS}"
            for path in paths for number, line in tidy.lines(path)
            for name in map("".join, MEMBER.findall(line)) if name not in declared]


GOOD = {DECLARATIONS: '{"wall_us"}', "daemon/api/a.cpp": 'json["wall_us"] = date_us(now);'}
BAD = [
    ({**GOOD, "daemon/api/a.cpp": '\njson["idle_us"] = 1;'}, r"a\.cpp:2: declare idle_us"),
    ({**GOOD, "protocol/openapi.yaml": "idle_us: {type: integer}"}, "declare idle_us"),
]

if __name__ == "__main__":
    tidy.run(check, GOOD, BAD)
