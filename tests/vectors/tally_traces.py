"""Build the vector of traces in which the tally of a council counts (15.5)."""

from typing import Any

from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.light_client.tally import MAX_TALLIES
from folkmoot_protocol.light_client.trace import read_trace, verify_trace
from tests.support.councils.small_councils import seed
from tests.support.federations.home_made_traces import build_home_made_trace, build_tallied_trace
from tests.vectors.traces import describe_trace

__all__ = ["tally_traces_vector"]

_THIRDS = [["2/3", [0]], ["1/3", [1]]]
_WHOLE = [["1", [0]]]


def _build_trace(below: str = "tally", **changes: Any) -> bytes:
    """Return a trace through a middle tier.

    below: as in `build_tallied_trace`.
    changes: by part, either the fields to replace, or a function that returns its new value.
    """

    def edit(name: str, value: Any) -> Any:
        change = changes.get(name, {})
        if callable(change):
            return change(value)
        return value | change if change else value

    return build_tallied_trace(edit, below)


def _follow(**fields: Any) -> Any:
    """Return a change of an epoch's effects, which repeats the first with these fields."""
    return lambda effects: [*effects, effects[0] | fields]


def _push_out(effects: list[dict[str, Any]]) -> list[dict[str, Any]]:
    questions = (b"\xff" * 31 + bytes([number]) for number in range(MAX_TALLIES))
    return [*effects, *(effects[0] | {"ballot": question} for question in questions)]


def _change_leg(place: int, *, keeps_own: bool = True, **fields: Any) -> Any:
    """Return a change of the file, which replaces fields of a leg. `...` leaves one out."""

    def change(file: dict[str, Any]) -> dict[str, Any]:
        legs = list(file["legs"])
        legs[place] = {name: value for name, value in (legs[place] | fields).items() if value is not ...}
        return file | {"legs": legs, "own": file["own"] if keeps_own else None}

    return change


def _leave_out_epoch(file: dict[str, Any]) -> dict[str, Any]:
    first, _, last = file["legs"][2]["epochs"]
    return _change_leg(2, epochs=[first, last])(file)


def _describe_valid(shows: str, data: bytes, said: list[Any]) -> dict[str, Any]:
    says = describe_trace(data)
    assert says["steps"][-1]["said"] == said, (shows, says)
    return {"from": shows, "data": data.hex(), "says": says}


def _describe_refused(why: str, data: bytes) -> dict[str, Any]:
    try:
        refusal = verify_trace(read_trace(data))
    except Malformed as error:
        refusal = Refusal(error.rule, error.message)
    assert isinstance(refusal, Refusal), why
    return {"why": why, "data": data.hex(), "rule": refusal.rule}


def _list_valid() -> list[tuple[str, bytes, list[Any]]]:
    assent = ("motion.assent", {"motion": seed("motion")})
    return [
        ("two tallies, down to a member's own list", _build_trace(), _THIRDS),
        ("two tallies, down to a member's assent", _build_trace(vote=lambda _: assent), _THIRDS),
        ("an answer with the share 2/2", _build_trace(answer={"split": [[2, 2, [1]]]}), _THIRDS),
        ("a tally without `counted`", _build_trace(file=_change_leg(2, keeps_own=False, counted=...)), _THIRDS),
        ("a tally whose `counted` is null", _build_trace(file=_change_leg(2, keeps_own=False, counted=None)), _THIRDS),
        ("a tally in a ballot", _build_trace(file=lambda file: file | {"legs": file["legs"][:2], "own": None}), _THIRDS),
        ("a later tally replaces it, and equal lists add up", _build_trace(effects=_follow(parts=[[1, [0]]] * 3)), _WHOLE),
        ("an `instruct` that is `alone` leaves a tally", _build_trace(effects=_follow(kind="instruct", alone=True)), _THIRDS),
        ("a `lead` leaves a tally", _build_trace(effects=_follow(kind="lead", choice=[2])), _THIRDS),
        ("an instruction as a part of a tally", _build_trace("instruct"), _WHOLE),
        ("a lead as a part of a tally", _build_trace("lead"), _WHOLE),
        ("a delegate's list as a part of a tally", _build_trace("mandate"), _WHOLE),
    ]  # fmt: skip


def _list_refused() -> dict[str, bytes]:
    question = {"ballot": seed("bridge")}
    as_lead = {"kind": "lead", "choice": [0]}

    def with_ballot(file: Any) -> Any:
        return _change_leg(2, ballot=file["legs"][0]["ballot"])(file)

    return {
        "a tally that has ended": _build_trace(effects=_follow(parts=[])),
        "a tally that an ill-formed `instruct` removed": _build_trace(effects=_follow(kind="instruct")),
        "a tally that later ones pushed out": _build_trace(effects=_push_out),
        "a tally with more units than `of`": _build_trace(effect={"of": 2}),
        "a tally on another ballot": _build_trace(effect=question),
        "a tally on another ballot in the middle tier": _build_trace(middle=question, effect=question, answer=question),
        "a tally for another parent": _build_trace(effect={"parent": seed("elsewhere")}),
        "a tally after which an epoch is left out": _build_trace(file=_leave_out_epoch),
        "a lead where a tally counted": _build_trace(effect=as_lead),
        "a tally where a lead counted": _build_trace(part=lambda id: [*id[:3], "lead"]),
        "a tally where an instruction counted": _build_trace(part=lambda id: id[:2]),
        "a part that names another council": _build_trace(part=lambda id: [seed("seat"), *id[1:]]),
        "a tally whose row has another number": _build_trace(rows=lambda rows: [[*rows[0][:2], 2]]),
        "an instruction with `allowed` as a part": _build_trace("instruct", effect={"split": [], "allowed": [[0]]}),
        "ids that are not those of the tally": _build_trace(effect={"counted": seed("others")}),
        "more than 500 ids in a tally": _build_trace(ids=lambda ids: ids * 167),
        "an answer that is not among the ids": _build_trace(ids=lambda ids: [seed("other")]),
        "an answer below a tally without `counted`": _build_trace(file=_change_leg(2, counted=...)),
        "a leg below a tally without `counted`": _build_trace(file=_change_leg(1, counted=...)),
        "a tally with a ballot": _build_trace(file=with_ballot),
        "`counted` in the first leg": _build_trace(file=_change_leg(0, counted=[])),
        "`counted` in the leg of a lead": _build_trace("lead", file=_change_leg(2, counted=[])),
        "an answer whose list is not in the tally": _build_trace(answer={"split": [[1, 1, [2]]]}),
        "an answer to another ballot in a tally": _build_trace(answer=question),
        "an answer for another parent in a tally": _build_trace(answer={"parent": seed("elsewhere")}),
        "half a vote in a tally": _build_trace(answer={"split": [[1, 2, [0]]]}),
        "a motion for something else in a tally": _build_trace(answer={"kind": "join"}),
        "a cast in a tally": _build_trace(vote=lambda _: ("ballot.cast", {"choice": [0]})),
        "a delegate's list that is not in the tally": _build_trace("mandate", answer={"split": [[1, 1, [2]]]}),
        "a tally where a ballot counted an instruction": build_home_made_trace(lambda name, value: value | {"kind": "tally", "parts": [[1, [0]]], "of": 1} if name == "effect" else value),
    }  # fmt: skip


def tally_traces_vector() -> dict[str, Any]:
    """Return the vector of traces through a middle tier, whose signers choose any field."""
    return {
        "what": "Traces (15.5) in which a tally counts, with the fields of `traces.json`. from: what each one shows.",
        "traces": [_describe_valid(*case) for case in _list_valid()],
        "refused": [_describe_refused(*case) for case in _list_refused().items()],
    }
