"""Verifies DKIM signatures (RFC 6376, RFC 8463) with nothing of ours: the standard library and the openssl command."""

import base64
import hashlib
import re
import subprocess
import tempfile


def tags(text):
    pairs = (part.split("=", 1) for part in text.split(";") if "=" in part)
    return {name.strip(): re.sub(r"\s", "", value) for name, value in pairs}


def relaxed_header(field):
    name, value = field.split(b":", 1)
    value = re.sub(rb"[ \t]+", b" ", value.replace(b"\r\n", b"")).strip(b" ")
    return name.strip().lower() + b":" + value


def relaxed_body(body):
    lines = [re.sub(rb"[ \t]+", b" ", line).rstrip(b" ") for line in body.split(b"\r\n")]
    text = b"\r\n".join(lines).rstrip(b"\r\n")
    return text + b"\r\n" if text else b""


def fields_of(header):
    return re.findall(rb"[^\r\n]+(?:\r\n[ \t][^\r\n]*)*", header)


def is_signed_by(public_key, kind, data, signature):
    """`public_key`: p= of the record."""
    prefix = bytes.fromhex("302a300506032b6570032100") if kind == "ed25519" else b""
    pem = base64.encodebytes(prefix + public_key).decode()
    with tempfile.TemporaryDirectory() as folder:
        files = {"key": f"-----BEGIN PUBLIC KEY-----\n{pem}-----END PUBLIC KEY-----\n".encode(), "signature": signature}
        files["data"] = hashlib.sha256(data).digest() if kind == "ed25519" else data
        for name, text in files.items():
            with open(f"{folder}/{name}", "wb") as file:
                file.write(text)
        how = ["-rawin"] if kind == "ed25519" else ["-rawin", "-digest", "sha256"]
        command = ["openssl", "pkeyutl", "-verify", "-pubin", "-inkey", "key", "-in", "data", "-sigfile", "signature", *how]
        return subprocess.run(command, cwd=folder, capture_output=True, check=False).returncode == 0


def signatures(mail, records):
    """(domain, selector, is right) of each signature of a mail; `records`: the texts of TXT records by name."""
    header, body = mail.split(b"\r\n\r\n", 1)
    fields, found = fields_of(header), []
    for field in fields:
        if not field.lower().startswith(b"dkim-signature:"):
            continue
        tag = tags(field.split(b":", 1)[1].decode())
        record = tags(records.get(f"{tag['s']}._domainkey.{tag['d']}", ""))
        assert tag["c"] == "relaxed/relaxed" and "l" not in tag, tag
        body_is_right = base64.b64decode(tag["bh"]) == hashlib.sha256(relaxed_body(body)).digest()
        left, signed = [other for other in fields if other is not field], []
        for name in tag["h"].lower().split(":"):
            # From the bottom up; a field that is not there counts as nothing.
            at = next((i for i in reversed(range(len(left))) if left[i].split(b":")[0].strip().lower().decode() == name), None)
            if at is not None:
                signed.append(relaxed_header(left.pop(at)) + b"\r\n")
        signed.append(relaxed_header(re.sub(rb"([;\s]b=)[^;]*", rb"\1", field)))
        kind = tag["a"].split("-")[0]
        right = "p" in record and is_signed_by(base64.b64decode(record["p"]), kind, b"".join(signed), base64.b64decode(tag["b"]))
        found.append((tag["d"], tag["s"], body_is_right and right))
    return found
