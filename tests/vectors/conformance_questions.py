"""Questions that check another program against the test vectors, and the correct answers.

A question is data that the program can read without knowing the vectors; an answer has only what other nodes rely on.
`tests/vectors/README.md` describes both. This module uses nothing but the standard library.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

__all__ = ["Question", "list_council_files", "list_questions", "list_versions"]

_FOLDER = Path(__file__).parent
_REFUSED = {"valid": False}
_VERSION = re.compile("6a{0}(3[1-9])|6b{0}(313[0-9])".format(b"folkmoot/".hex()))
"""The name of a version of the rules as a CBOR text, in hexadecimal. The groups have its digits."""
_CHAPTERS = {
    18: "assembly convene shares",
    17: "secret",
    16: "committees",
    15: "federation",
    10: "ballot divisions early invalid members openings withdrawals",
    5: "archives beside book ideas lists meetings orders quick references rota signups silence suggestions surveys",
    4: "group programs records refused",
}
"""For each chapter, the words that assign a council's vector to it by file name. The first match counts."""


class Question(NamedTuple):
    """A question to another program, and the correct answer.

    chapter: the chapter of the specification.
    about: a description for people.
    notes: for each item of a list in the answer, the rule that it breaks or depends on, or an empty string.
    lapses: for a council, each reason why an effect lapses, with the number of the last epoch in which one does.
    """

    chapter: int
    about: str
    asked: dict[str, Any]
    right: dict[str, Any]
    notes: tuple[str, ...] = ()
    lapses: tuple[tuple[str, int], ...] = ()


def list_questions() -> list[Question]:
    """Return all questions to other programs, in the order of the specification's chapters."""
    questions = [
        *_ask_about_codec(_load_vector("codec")),
        *_ask_about_names(_load_vector("ids")),
        *_ask_about_signatures(_load_vector("keys")),
        *_ask_about_operations(_load_vector("operations")),
        *_ask_about_foundings(_load_vector("foundings")),
        *_ask_about_bodies(5, _load_vector("shapes")),
        *_ask_about_bodies(5, _load_vector("shapes-draft")),
        *_ask_about_bodies(5, _load_vector("shapes-resume")),
        *_ask_about_bodies(5, _load_vector("shapes-pass")),
        *_ask_about_bodies(5, _load_vector("shapes-plan")),
        *_ask_about_bodies(5, _load_vector("shapes-until")),
        *_ask_about_bodies(5, _load_vector("shapes-recount")),
        *_ask_about_bodies(18, _load_vector("shapes-assembly")),
        *_ask_about_bodies(18, _load_vector("shapes-convene")),
        *_ask_about_charters(6, _load_vector("charter")),
        *_ask_about_charters(18, _load_vector("charter-assembly")),
        *_ask_about_councils(),
        *_ask_about_counts("counting", "count"),
        *_ask_about_counts("counting-lots", "count with too many lots"),
        *_ask_about_files("frame", 11, _load_vector("frames"), "frames", "data"),
        *_ask_about_texts(_load_vector("tickets"), _load_vector("papers")),
        *_ask_about_files("certificate", 12, _load_vector("certificates"), "certificates", "file"),
        *_ask_about_files("certificate", 12, _load_vector("certificates-door"), "certificates", "file"),
        *_ask_about_files("certificate", 18, _load_vector("certificates-assembly"), "certificates", "file"),
        *_ask_about_files("certificate", 18, _load_vector("certificates-convene"), "certificates", "file"),
        *_ask_about_files("certificate", 12, _load_vector("certificates-door-edges"), "certificates", "file"),
        *_ask_about_files("certificate", 12, _load_vector("certificates-door-forged"), "certificates", "file"),
        *_ask_about_files("certificate", 18, _load_vector("certificates-door-assembly"), "certificates", "file"),
        *_ask_about_files("bundle", 12, _load_vector("bundles"), "files", "data"),
        *_ask_about_light_clients(_load_vector("seats")),
        *_ask_about_files("trace", 15, _load_vector("traces"), "traces", "data"),
        *_ask_about_files("trace", 15, _load_vector("traces-door"), "traces", "data"),
        *_ask_about_files("trace", 15, _load_vector("traces-answers"), "traces", "data"),
        *_ask_about_files("trace", 15, _load_vector("traces-leads"), "traces", "data"),
        *_ask_about_files("trace", 15, _load_vector("traces-tallies"), "traces", "data"),
        *_ask_about_files("trace", 15, _load_vector("traces-door-edges"), "traces", "data"),
        *_ask_about_files("trace", 15, _load_vector("traces-door-forged"), "traces", "data"),
        *_ask_about_secret_ballots(_load_vector("secret")),
    ]
    return sorted(questions, key=lambda question: question.chapter)


def list_versions(question: Question) -> set[str]:
    """Return the versions of the rules on which the answer can depend; none if it is the same under all of them."""
    numbers: list[str] = []
    match question.asked:
        case {"ask": "founding" | "charter" | "council" | "certificate" | "trace"}:
            found = _VERSION.findall(json.dumps(question.asked))
            numbers = [bytes.fromhex("".join(digits)).decode() for digits in found]
        case {"ask": "ticket"}:
            found = re.findall("^880(.)", question.right.get("data", ""))  # the first of eight fields
            numbers = [str(int(digit, 16)) for digit in found]
        case {"ask": "text", "text": text}:
            numbers = [number or "1" for number in re.findall(r"^moot(\d?)pass", text)]
        case {"ask": "body", "kind": "assembly.call"}:
            numbers = ["5"]
    return {f"folkmoot/{number}" for number in numbers}


def list_council_files() -> list[Path]:
    """Return the test vectors that are whole councils."""
    return [
        file
        for prefix in ("council", "federation", "limits", "rules")
        for file in sorted(_FOLDER.glob(f"{prefix}*.json"))
    ]


def _load_vector(name: str) -> dict[str, Any]:
    vector: dict[str, Any] = json.loads((_FOLDER / f"{name}.json").read_text())
    return vector


def _ask_about_codec(vector: dict[str, Any]) -> Iterator[Question]:
    for case in vector["values"]:
        asked = {"ask": "encode", "value": case["value"]}
        yield Question(1, f"encode {json.dumps(case['value'])[:60]}", asked, {"encoded": case["encoded"]})
        yield Question(1, f"decode {case['encoded'][:60]}", {"ask": "decode", "data": case["encoded"]}, {"valid": True})
    for case in vector["refused"]:
        yield Question(
            1, f"decode {case['data'][:60]}: {case['rule']}", {"ask": "decode", "data": case["data"]}, _REFUSED
        )


def _ask_about_names(vector: dict[str, Any]) -> Iterator[Question]:
    for case in vector["ids"]:
        right = {name: case[name] for name in ("operation", "person", "peer")}
        yield Question(2, f"the text forms of {case['id'][:16]}", {"ask": "names", "id": case["id"]}, right)


def _ask_about_signatures(vector: dict[str, Any]) -> Iterator[Question]:
    for case in (*vector["cases"], *vector["odd"]):
        fields = {"key": vector["key"], "message": vector["message"], **case}
        asked = {"ask": "signature", **{name: fields[name] for name in ("domain", "key", "message", "signature")}}
        yield Question(2, f"signature: {case.get('why', case['domain'])}", asked, {"valid": case["valid"]})


def _ask_about_operations(vector: dict[str, Any]) -> Iterator[Question]:
    for case in vector["accepted"]:
        right = {"valid": True, **{name: case[name] for name in ("id", "author", "depth", "deps", "kind")}}
        for form in ("envelope", "bare"):
            yield Question(3, f"{case['kind']}, {form}", {"ask": "envelope", "envelope": case[form]}, right)
    for case in vector["refused"]:
        yield Question(3, f"envelope: {case['why']}", {"ask": "envelope", "envelope": case["envelope"]}, _REFUSED)


def _ask_about_foundings(vector: dict[str, Any]) -> Iterator[Question]:
    for case in vector["accepted"]:
        right = {"valid": True, "council": case["council"]}
        yield Question(5, "a founding", {"ask": "founding", "envelope": case["envelope"]}, right)
    for case in vector["refused"]:
        yield Question(5, f"founding: {case['why']}", {"ask": "founding", "envelope": case["envelope"]}, _REFUSED)


def _ask_about_bodies(chapter: int, vector: dict[str, Any]) -> Iterator[Question]:
    for kind, shape in vector["kinds"].items():
        if not kind.startswith("effect "):
            right = {"fits": [case[-1] for case in shape["cases"]]}
            notes = tuple(f"{case[0]}: {json.dumps(case[1:-1])[:60]}" for case in shape["cases"])
            cases = [case[:-1] for case in shape["cases"]]
            asked = {"ask": "body", "kind": kind, "body": shape["body"], "cases": cases}
            yield Question(chapter, f"the body of {kind}", asked, right, notes)


def _ask_about_charters(chapter: int, vector: dict[str, Any]) -> Iterator[Question]:
    for case in vector["charters"]:
        right = {"valid": True, "digest": case["digest"]}
        yield Question(
            chapter, f"charter: {case['charter']['purpose']}", {"ask": "charter", "data": case["encoded"]}, right
        )
    for case in vector["refused"]:
        right = {"valid": False, "rule": case["rule"]}
        yield Question(chapter, f"charter: {case['why']}", {"ask": "charter", "data": case["encoded"]}, right)


def _ask_about_councils() -> Iterator[Question]:
    for file in list_council_files():
        vector = json.loads(file.read_text())
        steps = vector["steps"]
        right = {
            "outcomes": [step["outcome"] for step in steps],
            "effects": [_has_effect(step) for step in steps],
            "epochs": [epoch["digest"] for epoch in vector["epochs"]],
            "heads": vector["heads"],
            "state": vector["state_digest"],
        }
        asked = {"ask": "council", "envelopes": [step["envelope"] for step in steps]}
        notes = tuple(step.get("breaks") or step.get("shows") or step.get("without_effect") or "" for step in steps)
        lapses = {
            effect["why"]: epoch["number"]
            for epoch in vector["epochs"]
            for effect in epoch["effects"]
            if effect["kind"] == "lapse"
        }
        yield Question(_find_chapter(file.stem), file.name, asked, right, notes, tuple(lapses.items()))


def _has_effect(step: dict[str, Any]) -> bool | None:
    """Return whether the operation in a vector's step has an effect, or None if that is not checked."""
    return "without_effect" not in step if step["outcome"] == "inserted" and step.get("kept", True) else None


def _find_chapter(name: str) -> int:
    """Return the chapter that a council's vector belongs to, given its file name."""
    return next((chapter for chapter, words in _CHAPTERS.items() if any(word in name for word in words.split())), 7)


def _ask_about_counts(file: str, what: str) -> Iterator[Question]:
    for index, case in enumerate(_load_vector(file)["counts"]):
        asked = {"ask": "count", **{name: case[name] for name in ("question", "votes", "roll", "seed")}}
        about = f"{what} by {case['question']['rule']}; its result is counts[{index}] in {file}.json"
        yield Question(10, about, asked, {"digest": case["digest"]})


def _ask_about_texts(tickets: dict[str, Any], papers: dict[str, Any]) -> Iterator[Question]:
    texts = [tickets["text"], tickets["newer"]["text"], *tickets["also"]]
    for text in texts:
        data = tickets["newer"]["data"] if text == tickets["newer"]["text"] else tickets["data"]
        yield Question(12, f"ticket {text[:30]!r}", {"ask": "ticket", "text": text}, {"valid": True, "data": data})
    for version, name in ((7, "tickets-door"), (10, "tickets-tallies")):
        newer = _load_vector(name)["newer"]
        asked = {"ask": "ticket", "text": newer["text"]}
        yield Question(12, f"ticket of version {version}", asked, {"valid": True, "data": newer["data"]})
    for text in tickets["refused"]:
        yield Question(12, f"damaged ticket {text[:30]!r}", {"ask": "ticket", "text": text}, _REFUSED)
    for text in (*[one["text"] for one in papers["texts"]], *papers["also"]):
        yield Question(12, f"text {text[:30]!r}", {"ask": "text", "text": text}, {"valid": True})
    for text in papers["refused"]:
        yield Question(12, f"damaged text {text[:30]!r}", {"ask": "text", "text": text}, _REFUSED)


def _ask_about_files(ask: str, chapter: int, vector: dict[str, Any], good: str, field: str) -> Iterator[Question]:
    """Yield questions on whether each file is valid and, for a certificate, on the result that it states.

    ask: the type of the question.
    good: the key of the vector's list of valid files.
    field: the key under which each entry has its file.
    """
    for case in (*vector[good], *vector.get("also", ())):
        result = {name: case[name] for name in ("ballot", "outcome", "voted", "elected") if name in case}
        about = f"{ask}: {case.get('from', 'a valid one')}"
        yield Question(chapter, about, {"ask": ask, "data": case[field]}, {"valid": True, **result})
    for case in vector["refused"]:
        yield Question(chapter, f"{ask}: {case['why']}", {"ask": ask, "data": case[field]}, _REFUSED)


def _ask_about_light_clients(vector: dict[str, Any]) -> Iterator[Question]:
    for chain in vector["chains"]:
        steps = [{name: value for name, value in step.items() if name != "refused"} for step in chain["steps"]]
        right = {"accepted": ["refused" not in step for step in chain["steps"]]}
        notes = tuple(step.get("refused", "") for step in chain["steps"])
        asked = {"ask": "light client", "founding": chain["founding"], "steps": steps}
        yield Question(15, "epochs of another council", asked, right, notes)


def _ask_about_secret_ballots(vector: dict[str, Any]) -> Iterator[Question]:
    for why, case in (*(("valid", case) for case in vector["keys"]), *vector["refused keys"].items()):
        yield Question(17, f"ballot key: {why}", {"ask": "ballot key", **case}, {"valid": why == "valid"})
    for why, case in (*(("valid", case) for case in vector["votes"]), *vector["refused"].items()):
        asked = {"ask": "secret vote", "keys": vector["keys"], "q": 2, **case}
        yield Question(17, f"secret vote: {why}", asked, {"valid": why == "valid"})
    for why, case in vector["refused openings"].items():
        yield Question(17, f"a turn: {why}", {"ask": "open votes", "keys": vector["keys"], "q": 2, **case}, _REFUSED)
    before: list[dict[str, Any]] = []
    shared = {"ask": "open votes", "keys": vector["keys"], "q": 2, "quorum": vector["quorum"], "votes": vector["votes"]}
    for turn in vector["turns"]:
        for why, parts in turn["refused"].items():
            asked = {**shared, "turns": [*before, {"context": turn["context"], "parts": parts}]}
            yield Question(17, f"a turn: {why}", asked, _REFUSED)
        before = [*before, {"context": turn["context"], "parts": turn["parts"]}]
        yield Question(17, f"valid turns: {len(before)}", {**shared, "turns": before}, {"valid": True})
    yield Question(
        17, "votes that are opened", {**shared, "turns": before}, {"valid": True, "opened": vector["opened"]}
    )
