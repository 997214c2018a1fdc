"""Signs and verifies mail with Debian's dkimpy, for dkim_peers_test.py. Each line of standard input is a mail in Base64 and a
command, with tabs between all words. What it prints is one line of Base64. RECORDS is a file of key records in place of the DNS:
a name, white space, the text.

  verify RECORDS                              prints the result of the signature: "pass"
  sign KEY DOMAIN SELECTOR FORMS ALGORITHM    prints a DKIM-Signature; FORMS: "relaxed/simple"
  arc-verify RECORDS                          prints the result of the chain
  arc-seal KEY DOMAIN SELECTOR                prints a set of ARC fields
"""

import base64
import sys

import dkim


def records(path):
    with open(path, encoding="ascii") as file:
        known = {name.lower(): text for name, text in (line.rstrip("\n").split(maxsplit=1) for line in file)}
    return lambda name, timeout=0: known.get(name.decode().rstrip(".").lower())


def answer(mail, command, *words):
    if command == "verify":
        return b"pass" if dkim.verify(mail, dnsfunc=records(words[0])) else b"fail"
    if command == "arc-verify":
        result, _, reason = dkim.arc_verify(mail, dnsfunc=records(words[0]))
        return result + f" {reason}".encode()
    with open(words[0], "rb") as file:
        key = file.read()
    domain, selector = words[1].encode(), words[2].encode()
    if command == "sign":
        return dkim.sign(mail, selector, domain, key, canonicalize=tuple(words[3].encode().split(b"/")),
                         signature_algorithm=words[4].encode())
    return b"".join(dkim.arc_sign(mail, selector, domain, key, domain))


for request in sys.stdin:
    encoded, *asked = request.rstrip("\n").split("\t")
    print(base64.b64encode(answer(base64.b64decode(encoded), *asked)).decode(), flush=True)
