"""Questions that check another program against the test vectors, and the correct answers.

A question is data that the program can read without knowing the vectors; an answer has only what other nodes rely on.
`docs/protocol.md`, chapter 14, describes both. This module uses nothing but the standard library.
"""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

__all__ = ["Question", "list_council_files", "list_questions"]

_FOLDER = Path(__file__).parent
_REFUSED = {"valid": False}
_CHAPTERS = {
    18: "assembly shares",
    17: "secret",
    16: "committees",
    15: "federation",
    10: "ballot divisions early invalid members openings withdrawals",
    5: "archives beside book ideas lists meetings orders quick references rota signups silence surveys",
    4: "group programs records refused",
}
"""Chapter -> the words in the names of the files with councils that are about it. The first chapter that fits counts."""


class Question(NamedTuple):
    """A question to another program, and the correct answer.

    chapter: that of the specification. about: a description for people. notes: for each item of an answer that is a
    list, such as the operations of a council, the rule that it breaks or on which it depends, or an empty text.
    lapses: for a council, each reason why something lapses there, with the number of the last such epoch.
    """

    chapter: int
    about: str
    asked: dict[str, Any]
    right: dict[str, Any]
    notes: tuple[str, ...] = ()
    lapses: tuple[tuple[str, int], ...] = ()


def list_questions() -> list[Question]:
    """Return all questions to other programs, in the order of the specification's chapters."""
    found = [
        *_codec(_read("codec")),
        *_names(_read("ids")),
        *_signatures(_read("keys")),
        *_operations(_read("operations")),
        *_foundings(_read("foundings")),
        *_bodies(5, _read("shapes")),
        *_bodies(18, _read("shapes-assembly")),
        *_charters(6, _read("charter")),
        *_charters(18, _read("charter-assembly")),
        *_councils(),
        *_counts(_read("counting")),
        *_carried_texts(_read("tickets"), _read("papers")),
        *_files("certificate", 12, _read("certificates"), "certificates", "file"),
        *_files("certificate", 18, _read("certificates-assembly"), "certificates", "file"),
        *_files("bundle", 12, _read("bundles"), "files", "data"),
        *_light_clients(_read("seats")),
        *_files("trace", 15, _read("traces"), "traces", "data"),
        *_secret_ballots(_read("secret")),
    ]
    return sorted(found, key=lambda question: question.chapter)


def list_council_files() -> list[Path]:
    """Return the test vectors that are whole councils."""
    return [
        file for sort in ("council", "federation", "limits", "rules") for file in sorted(_FOLDER.glob(f"{sort}*.json"))
    ]


def _read(name: str) -> dict[str, Any]:
    read: dict[str, Any] = json.loads((_FOLDER / f"{name}.json").read_text())
    return read


def _codec(vector: dict[str, Any]) -> Iterator[Question]:
    for one in vector["values"]:
        asked = {"ask": "encode", "value": one["value"]}
        yield Question(1, f"encode {json.dumps(one['value'])[:60]}", asked, {"encoded": one["encoded"]})
        yield Question(1, f"decode {one['encoded'][:60]}", {"ask": "decode", "data": one["encoded"]}, {"valid": True})
    for one in vector["refused"]:
        yield Question(1, f"decode {one['data'][:60]}: {one['rule']}", {"ask": "decode", "data": one["data"]}, _REFUSED)


def _names(vector: dict[str, Any]) -> Iterator[Question]:
    for one in vector["ids"]:
        right = {name: one[name] for name in ("operation", "person", "peer")}
        yield Question(2, f"the text forms of {one['id'][:16]}", {"ask": "names", "id": one["id"]}, right)


def _signatures(vector: dict[str, Any]) -> Iterator[Question]:
    for one in (*vector["cases"], *vector["odd"]):
        given = {"key": vector["key"], "message": vector["message"], **one}
        asked = {"ask": "signature", **{name: given[name] for name in ("domain", "key", "message", "signature")}}
        yield Question(2, f"signature: {one.get('why', one['domain'])}", asked, {"valid": one["valid"]})


def _operations(vector: dict[str, Any]) -> Iterator[Question]:
    for one in vector["accepted"]:
        right = {"valid": True, **{name: one[name] for name in ("id", "author", "depth", "deps", "kind")}}
        for form in ("envelope", "bare"):
            yield Question(3, f"{one['kind']}, {form}", {"ask": "envelope", "envelope": one[form]}, right)
    for one in vector["refused"]:
        yield Question(3, f"envelope: {one['why']}", {"ask": "envelope", "envelope": one["envelope"]}, _REFUSED)


def _foundings(vector: dict[str, Any]) -> Iterator[Question]:
    for one in vector["accepted"]:
        right = {"valid": True, "council": one["council"]}
        yield Question(5, "a founding", {"ask": "founding", "envelope": one["envelope"]}, right)
    for one in vector["refused"]:
        yield Question(5, f"founding: {one['why']}", {"ask": "founding", "envelope": one["envelope"]}, _REFUSED)


def _bodies(chapter: int, vector: dict[str, Any]) -> Iterator[Question]:
    for kind, told in vector["kinds"].items():
        if not kind.startswith("effect "):
            right = {"fits": [case[-1] for case in told["cases"]]}
            notes = tuple(f"{case[0]}: {json.dumps(case[1:-1])[:60]}" for case in told["cases"])
            cases = [case[:-1] for case in told["cases"]]
            asked = {"ask": "body", "kind": kind, "body": told["body"], "cases": cases}
            yield Question(chapter, f"the body of {kind}", asked, right, notes)


def _charters(chapter: int, vector: dict[str, Any]) -> Iterator[Question]:
    for one in vector["charters"]:
        right = {"valid": True, "digest": one["digest"]}
        yield Question(
            chapter, f"charter: {one['charter']['purpose']}", {"ask": "charter", "data": one["encoded"]}, right
        )
    for one in vector["refused"]:
        right = {"valid": False, "rule": one["rule"]}
        yield Question(chapter, f"charter: {one['why']}", {"ask": "charter", "data": one["encoded"]}, right)


def _councils() -> Iterator[Question]:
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
        yield Question(_chapter_of(file.stem), file.name, asked, right, notes, tuple(lapses.items()))


def _has_effect(step: dict[str, Any]) -> bool | None:
    """Return whether an operation of a test vector has an effect, or None if the answer is not checked for that.

    step: the operation's data in the vector.
    """
    return "without_effect" not in step if step["outcome"] == "inserted" and step.get("kept", True) else None


def _chapter_of(name: str) -> int:
    """Return the chapter that the test vector of a council is about. name: that of its file."""
    return next((chapter for chapter, words in _CHAPTERS.items() if any(word in name for word in words.split())), 7)


def _counts(vector: dict[str, Any]) -> Iterator[Question]:
    for place, one in enumerate(vector["counts"]):
        asked = {"ask": "count", **{name: one[name] for name in ("question", "votes", "roll", "seed")}}
        about = f"count by {one['question']['rule']}; its result is counts[{place}] in counting.json"
        yield Question(10, about, asked, {"digest": one["digest"]})


def _carried_texts(tickets: dict[str, Any], papers: dict[str, Any]) -> Iterator[Question]:
    texts = [tickets["text"], tickets["newer"]["text"], *tickets["also"]]
    for text in texts:
        data = tickets["newer"]["data"] if text == tickets["newer"]["text"] else tickets["data"]
        yield Question(12, f"ticket {text[:30]!r}", {"ask": "ticket", "text": text}, {"valid": True, "data": data})
    for text in tickets["refused"]:
        yield Question(12, f"damaged ticket {text[:30]!r}", {"ask": "ticket", "text": text}, _REFUSED)
    for text in (*[one["text"] for one in papers["texts"]], *papers["also"]):
        yield Question(12, f"text {text[:30]!r}", {"ask": "text", "text": text}, {"valid": True})
    for text in papers["refused"]:
        yield Question(12, f"damaged text {text[:30]!r}", {"ask": "text", "text": text}, _REFUSED)


def _files(ask: str, chapter: int, vector: dict[str, Any], good: str, field: str) -> Iterator[Question]:
    """Yield questions to another program about files: whether each is valid, and what a file that proves a ballot's
    result says.

    ask: the type of the question. good, field: the names of the vector's list of valid files, and of the field with the
    file.
    """
    for one in (*vector[good], *vector.get("also", ())):
        says = {name: one[name] for name in ("ballot", "outcome", "voted", "elected") if name in one}
        about = f"{ask}: {one.get('from', 'a valid one')}"
        yield Question(chapter, about, {"ask": ask, "data": one[field]}, {"valid": True, **says})
    for one in vector["refused"]:
        yield Question(chapter, f"{ask}: {one['why']}", {"ask": ask, "data": one[field]}, _REFUSED)


def _light_clients(vector: dict[str, Any]) -> Iterator[Question]:
    for chain in vector["chains"]:
        steps = [{name: value for name, value in step.items() if name != "refused"} for step in chain["steps"]]
        right = {"accepted": ["refused" not in step for step in chain["steps"]]}
        notes = tuple(step.get("refused", "") for step in chain["steps"])
        asked = {"ask": "light client", "founding": chain["founding"], "steps": steps}
        yield Question(15, "epochs of another council", asked, right, notes)


def _secret_ballots(vector: dict[str, Any]) -> Iterator[Question]:
    for why, one in (*(("valid", one) for one in vector["keys"]), *vector["refused keys"].items()):
        yield Question(17, f"ballot key: {why}", {"ask": "ballot key", **one}, {"valid": why == "valid"})
    for why, one in (*(("valid", one) for one in vector["votes"]), *vector["refused"].items()):
        asked = {"ask": "secret vote", "keys": vector["keys"], "q": 2, **one}
        yield Question(17, f"secret vote: {why}", asked, {"valid": why == "valid"})
    for why, one in vector["refused openings"].items():
        yield Question(17, f"a turn: {why}", {"ask": "open votes", "keys": vector["keys"], "q": 2, **one}, _REFUSED)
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
