#!/usr/bin/env python3
"""Check a proof of one case, by rules 1 to 6 of cmd/motcua/docs/reference/proofs.md.
Usage: check_proof.py FILE. Exits with 0 if the proof holds, with 1 if it does not, and with 2 if it has an older format."""
import base64
import hashlib
import json
import re
import sys
from datetime import datetime, timedelta

PRIME = 2**255 - 19  # Ed25519, as in RFC 8032
ORDER = 2**252 + 27742317777372353535851937790883648493
CURVE_D = -121665 * pow(121666, -1, PRIME) % PRIME
SEAL = re.compile(r"(?P<signed>(?P<origin>motcua/(?P<district>[^\s+]+))\n(?P<log_size>0|[1-9][0-9]*)\n(?P<log_root>\S+)\n"
                  r"register (?P<register_size>0|[1-9][0-9]*) (?P<register_root>\S+) \S+\n"
                  r"key (?P=origin)\+(?P<key_id>[0-9a-f]{8})\+(?P<key>\S+)\n)\n\u2014 (?P=origin) (?P<signature>\S+)\n")

def require(condition, reason):
    if not condition:
        raise ValueError(reason)

def sha256(data):
    return hashlib.sha256(data).digest()

def unbase64(text, size=None):
    data = base64.b64decode(text, validate=True)
    require(size in (None, len(data)), f"{text!r} is not {size} bytes long")
    return data

def add_points(first, second):
    (x1, y1), (x2, y2) = first, second
    cross = CURVE_D * x1 * x2 * y1 * y2
    return (x1 * y2 + x2 * y1) * pow(1 + cross, -1, PRIME) % PRIME, (y1 * y2 + x1 * x2) * pow(1 - cross, -1, PRIME) % PRIME

def multiply_point(scalar, point):
    if scalar == 0:
        return 0, 1
    rest = multiply_point(scalar // 2, add_points(point, point))
    return add_points(rest, point) if scalar % 2 else rest

def decode_point(data):
    sign, y = divmod(int.from_bytes(data, "little"), 2**255)
    square = (y * y - 1) * pow(CURVE_D * y * y + 1, -1, PRIME) % PRIME
    x = pow(square, (PRIME + 3) // 8, PRIME)
    if x * x % PRIME != square:
        x = x * pow(2, (PRIME - 1) // 4, PRIME) % PRIME
    require(y < PRIME and x * x % PRIME == square and (x or not sign), "the seal's key or signature is not on the curve")
    return x if x % 2 == sign else PRIME - x, y

def signature_is_valid(key, message, signature):
    base_point = decode_point(b"\x58" + b"\x66" * 31)
    nonce, scalar = signature[:32], int.from_bytes(signature[32:], "little")
    challenge = int.from_bytes(hashlib.sha512(nonce + key + message).digest(), "little") % ORDER
    expected = add_points(decode_point(nonce), multiply_point(challenge, decode_point(key)))
    return scalar < ORDER and multiply_point(scalar, base_point) == expected

def check_seal(text):
    seal = SEAL.fullmatch(text)
    require(seal, "the seal is not well formed")
    key, signature = unbase64(seal["key"], 33), unbase64(seal["signature"], 68)
    key_id = sha256(seal["origin"].encode() + b"\n" + key)[:4]
    require(key[0] == 1 and key_id.hex() == seal["key_id"] and key_id == signature[:4], "the seal's key type or key id is wrong")
    require(signature_is_valid(key[1:], seal["signed"].encode(), signature[4:]), "the seal's signature is not valid")
    return seal

def root_from_path(leaf, index, size, siblings):
    if size == 1 or not siblings:
        require(size == 1 and not siblings, "an inclusion proof has the wrong length")
        return sha256(b"\x00" + leaf)
    left_size = 2 ** ((size - 1).bit_length() - 1)
    if index < left_size:
        return sha256(b"\x01" + root_from_path(leaf, index, left_size, siblings[:-1]) + siblings[-1])
    return sha256(b"\x01" + siblings[-1] + root_from_path(leaf, index - left_size, size - left_size, siblings[:-1]))

def read_varint(data):  # returns the number and the bytes after it
    end = next((index + 1 for index, byte in enumerate(data) if byte < 0x80), None)
    require(end, "a varint is missing or cut short")
    return sum((byte & 0x7F) << 7 * index for index, byte in enumerate(data[:end])), data[end:]

def read_fields(data):  # returns (tag, bytes) pairs; dict() of them gives the single fields
    fields = []
    while data:
        tag, data = read_varint(data)
        length, data = read_varint(data)
        require(length <= len(data), "a field is cut short")
        fields.append((tag, data[:length]))
        data = data[length:]
    return fields

def check_included(item, seal, tree, leaf_suffix=b""):  # returns the item's hash and its fields
    position, data, size = item["position"], unbase64(item["bytes"]), int(seal[tree + "_size"])
    require(len(item) == 3 and type(position) is int and 1 <= position <= size, f"bad item at {tree} position {position!r}")
    root = root_from_path(sha256(data) + leaf_suffix, position - 1, size, [unbase64(node, 32) for node in item["proof"]])
    require(root == unbase64(seal[tree + "_root"], 32), f"the seal does not cover the item at {tree} position {position}")
    require(data[:1] == b"\x01", f"the item at {tree} position {position} does not begin with 0x01")
    return sha256(data), read_fields(data[1:])

def commitments(fields):
    entry = dict(fields)
    erased = entry.get(4) == b"erased"
    yield b"@erasure" if erased else b"reason", entry.get(15)
    yield b"@applicant", dict(read_fields(entry.get(28, b""))).get(7)
    for tag, data in fields:
        if tag == 14 or (tag in (16, 40) and not erased):
            group = dict(read_fields(data))
            yield (b"@" if tag == 40 else b"") + group.get(1, b""), group.get(6 if tag == 14 else 2)

def check_proof(proof):  # returns the lines that say what was proved
    members = dict(format=str, number=str, seal=str, entries=list, definition=str, calendars=list, values=list)
    members.update((name, list) for name in ("migrations", "texts", "units") if proof.get(name))
    require({name: type(value) for name, value in proof.items()} == members, "members are missing, unknown or of a wrong type")
    require(proof["format"] == "motcua-proof-2", "the format is unknown")
    seal = check_seal(proof["seal"])
    require(proof["entries"], "there is no entry")
    calendars = [dict(check_included(item, seal, "register")[1]) for item in proof["calendars"]]
    require(all(record.get(5) == b"calendar" for record in calendars), "a record is not of the kind calendar")
    require(all(dict(check_included(item, seal, "register")[1]).get(5) == b"unit" for item in proof.get("units", [])), "a record is not of the kind unit")
    report = [seal["signed"]]
    entries, previous_hash = {}, None
    for seq, item in enumerate(proof["entries"], 1):
        entry_hash, entries[seq] = check_included(item, seal, "log", proof["number"].encode())
        entry = dict(entries[seq])
        require(read_varint(entry.get(2, b"\0")) == (seq, b""), f"entry {seq} bears another number")
        require(entry.get(1) == previous_hash, f"entry {seq} does not have the hash of the one before")
        require(any(record.get(6, b"") == entry.get(12, b"") for record in calendars), f"the calendar of entry {seq} is missing")
        kind, event, actor = (entry.get(tag, b"").decode() for tag in (4, 5, 6))
        time = datetime(1970, 1, 1) + timedelta(microseconds=read_varint(entry.get(3, b"\0"))[0] // 2)
        report.append(f"Entry {seq} at {time} UTC: kind {kind!r}, event {event!r}, actor {actor!r}")
        previous_hash = entry_hash
    report.insert(0, f"Proved: this seal covers case {proof['number']!r} up to entry {seq}, made at {time} UTC.")
    opening = dict(read_fields(dict(entries[1]).get(28, b"")))
    rules_hash, *later = (sha256(b"motcua-procedure-1\n" + text.encode()).hex() for text in [proof["definition"], *proof.get("migrations", [])])
    migrations = [dict(read_fields(data)).get(3) for fields in entries.values() for tag, data in fields if tag == 50]
    require(migrations == [text.encode() for text in later], "the definitions are not those that the entries migrate to")
    named = [opening.get(6)] + [dict(read_fields(data)).get(4) for fields in entries.values() for tag, data in fields if tag == 50]
    texts_hashes = [sha256(b"motcua-wording-1\n" + text.encode()).hex().encode() for text in proof.get("texts", [])]
    require(texts_hashes in ([], named), "the texts are not those that the entries name")
    require(opening.get(2) == seal["district"].encode(), "the first entry does not name the seal's district")
    require(opening.get(5) == rules_hash.encode(), "the definition is not the procedure of the first entry")
    report.append(f"The file's procedure ({rules_hash}) and calendars are those that the entries name.")
    for value in proof["values"]:
        seq, name, text = value["seq"], value["name"], value["value"]
        require(len(value) == 4 and type(seq) is int and seq in entries, f"bad value for entry {seq!r}")
        commitment = sha256(b"motcua-commitment-1\n" + unbase64(value["salt"], 32) + b"\x01\x00" + text.encode())
        require((name.encode(), commitment) in commitments(entries[seq]), f"entry {seq} has no commitment to this {name!r}")
        report.append(f"Entry {seq} commits to {name!r} = {text!r}")
    return report + ["Not proved: that a witness has this seal, that the entries obey the rules, or that no later ones exist."]

if __name__ == "__main__":
    sys.stdout.reconfigure(errors="backslashreplace")
    try:
        require(len(sys.argv) == 2, "usage: check_proof.py FILE")
        with open(sys.argv[1], encoding="utf-8") as file:
            proof = json.load(file)
        if proof.get("format") == "motcua-proof-1":
            print("NOT CHECKED: an incompatible release of motcua wrote this proof; use that release's check_proof.py")
            sys.exit(2)
        print("\n".join(check_proof(proof)))
    except Exception as error:  # whatever a malformed file provokes, it is not a proof
        print("NOT PROVED:", error if type(error) is ValueError else f"unreadable or malformed file ({type(error).__name__}: {error})")
        sys.exit(1)
