"""What `moot verify` and the library say about a file, in a form that can be compared with another file's."""

import io
import json
import re
from collections import Counter
from typing import NamedTuple

from folkmoot.cli.actions.proofs.files import check_file
from folkmoot.cli.actions.proofs.report import report_to_json
from folkmoot.errors import Refused
from folkmoot.formats.documents.proof_limits import parse_seals
from folkmoot_protocol.council.voting.certificate import NO_VOTES, read_certificate, verify_certificate
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest

_SIGNERS = re.compile(r"\d+ of (the|its) (?=\d+ counting)")
_ABOUT_TEXTS = re.compile(r"not in the file\)|What was put to the vote had|titles shown|The text of the question:|^>")
"""Lines that only follow from the title and the text, which are compared themselves."""
_LAYOUT = re.compile(r"^Item \d|^(Not p|P)roved:?$|^The file has no vote on this item|^This is only the count")
_LISTS = ("casts", "votes")


class Claims(NamedTuple):
    """What a report says about one ballot, or about one council in a trace.

    facts: how often it states each `(name, value)`.
    signed: the number of signers, which an edit may lower.
    """

    facts: Counter
    caveats: frozenset = frozenset()
    signed: int = 0


class Verdict(NamedTuple):
    """What the command says about a file that it accepts.

    claims: by subject.
    shared: the facts that the page also states, in the form of `PageAnswer.facts`.
    caveats: all that the report has, apart from that about absent votes if no one voted.
    councils: the ids of the councils that a typed seal vouches for.
    """

    claims: dict
    shared: list
    caveats: frozenset
    councils: set


def ask_command(data, seals=""):
    """Return a `Verdict`, or None if the command fails. Any exception is a fault."""
    try:
        report = check_file(io.BytesIO(data), parse_seals(seals) if seals else frozenset(), None, details=False)
    except (Refused, Malformed):
        return None
    if report.refusal is not None:
        return None
    return _read_trace(report) if report.kind == "trace" else _read_votes(report)


def ask_library(data):
    """Return the claims of `verify_certificate` by subject, which are none if it refuses the file."""
    try:
        certificate = read_certificate(data)
        findings = verify_certificate(certificate)
    except Malformed:
        return {}
    if findings.refusal is not None:
        return {}
    facts = _count_facts(certificate.fields(), findings.proved)
    claims = Claims(facts, frozenset(findings.unproved), len(certificate.signatures))
    return {f"library {certificate.fields()['ballot'].hex()}": claims}


def _count_facts(fields, lines=()):
    facts = Counter()
    for name, value in fields.items():
        items = value if name in _LISTS and isinstance(value, list) else [value]
        facts.update((name, json.dumps(item, default=repr)) for item in items if item not in (None, []))
    sentences = {_SIGNERS.sub("", line.strip()) for line in lines}
    facts.update(("says", line) for line in sentences if not _ABOUT_TEXTS.search(line) and not _LAYOUT.search(line))
    return facts


def _read_votes(report):
    fields = report_to_json(report)
    rows = fields.get("votes", [fields])
    text = "\n".join(report.decided)
    blocks = re.split(r"(?m)^(?=Item \d)", text)[1:] if report.kind == "assembly" else [text]
    claims = {}
    shared = []
    for row, block in zip(rows, blocks, strict=False):  # Items without a vote come last.
        reads = {**row["reads"], "lapsed": row.get("lapsed") or None}
        signed = sum(one["signed"] for one in reads["tellers"])
        reads["tellers"] = [one["key"] for one in reads["tellers"]]
        lines = [line for line in block.splitlines() if not _is_title_or_caveat(line, row)]
        owner = report.whose if report.kind == "certificate" else []
        facts = _count_facts(reads, [*lines, *owner, *row["proved"]])
        claims[f"{report.kind} {reads['ballot']}"] = Claims(facts, frozenset(row["unproved"]), signed)
        shared.append(
            {
                "record": reads["record"],
                "signed": signed,
                "tellers": len(reads["tellers"]),
                "title": reads["title"],
                "lapsed": reads["lapsed"],
                "withdrawn": report.kind == "assembly" and "was withdrawn" in block,
            }
        )
    caveats = frozenset(
        caveat for row in rows for caveat in row["unproved"] if caveat != NO_VOTES or row["reads"]["voted"]
    )
    return Verdict(claims, shared, caveats, {row["reads"]["council"] for row in rows})


def _is_title_or_caveat(line, row):
    is_advice = line.strip().startswith(("A member can", "A recent log"))
    return not line.startswith(" ") or is_advice or line.strip() in row["unproved"]


def _read_trace(report):
    fields = report_to_json(report)
    steps = fields["steps"]
    claims = {}
    for step, sentence in zip(steps, report.decided, strict=False):
        caveats = frozenset(line for line in report.unproved if step["name"] in line)
        lines = [line for line in report.proved if step["name"] in line and "signed" in line]
        has_title = step["title"] is not None
        facts = _count_facts({**step, "signed": None}, [*lines, sentence] if has_title else lines)
        claims[f"trace {step['council']} {step['ballot']}"] = Claims(facts, caveats, step["signed"])
    if fields["device"]:
        claims[f"own {fields['device']} {steps[-1]['council']}"] = Claims(_count_facts({"choice": fields["choice"]}))
    shared = [_share_step(*pair) for pair in zip(steps, report.checked.steps, strict=True)]
    return Verdict(claims, shared, frozenset(report.unproved), {steps[0]["council"]})


def _share_step(step, checked):
    split = checked.word and [[str(share), choice] for share, choice in checked.word.parts]
    return {
        "council": checked.line.council.hex(),
        "record": checked.shown and digest(checked.shown.record).hex(),
        "signed": step["signed"],
        "tellers": checked.shown and step["tellers"],
        "voted": len(checked.voices),
        "split": "tally" if step["is_tally"] else split,
    }
