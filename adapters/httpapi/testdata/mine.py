#!/usr/bin/env python3
"""Writes a page of an officer's work, the most urgent first. Python alone is enough.

    export MOTCUA_URL=http://localhost:8080 MOTCUA_TOKEN=$(motcua token new --as diep)
    python3 mine.py > mine.html
"""

import json
import os
from html import escape
from urllib.error import HTTPError
from urllib.request import Request, urlopen


def ask(path):
    """What the API answers, or its words if it refuses."""
    headers = {"Authorization": "Bearer " + os.environ["MOTCUA_TOKEN"], "Accept-Language": "vi"}
    try:
        with urlopen(Request(os.environ["MOTCUA_URL"] + "/api/v1" + path, headers=headers)) as answer:
            return json.load(answer)
    except HTTPError as problem:
        raise SystemExit(json.load(problem)["detail"])


work = ask("/mine")["cases"]
print("<!doctype html><html lang=vi><meta charset=utf-8><title>Việc của tôi</title><table>")
for case in work:
    due = ask("/cases/" + case["number"] + "/due")["dues"]
    why = "; ".join(d["title"] for d in due)
    row = [case["earliest_due"] or "", case["number"], case["title"], case["duty"] or "", why]
    print("<tr>" + "".join("<td>" + escape(cell) for cell in row))
print("</table>")
