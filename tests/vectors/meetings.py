"""Build a council's history for the vector of meetings."""

from typing import Any

from folkmoot_protocol.council.household.meetings import compute_minutes_digest
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave
from tests.support.councils.small_councils import Person

__all__ = ["meetings_history"]


def meetings_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about meetings.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )

    def say(who: Person, what: str, *needs: bytes, **body: Any) -> bytes:
        texts = ("In the hall",) if {"title", "text"} & body.keys() else ()
        return world.say(who, f"meet.{what}", body, needs, texts=texts)

    call, other = say(ada, "call", at=1_900_000_000_000, title=0), say(ben, "call", at=0)
    say(ada, "call", call, on=call, at=1_900_000_600_000)
    say(ben, "call", call, on=call, at=1)
    say(ben, "call")
    point = say(cyd, "point", title=0)
    say(cyd, "note", other, on=call, text=0)
    say(cyd, "note", point, on=point, text=0)
    say(cyd, "note", call, on=call)
    note = say(cyd, "note", call, point, on=call, text=0, about=point)
    say(ben, "note", other, note, on=other, text=0, replaces=note)
    say(ben, "note", call, note, on=call, text=0, replaces=note)
    begun = {"on": call, "begun": 1_900_000_000_000}
    say(ada, "hold", call, **begun)
    say(ada, "hold", call, **begun, ended=1_899_999_999_999)
    say(ada, "hold", call, **begun, ended=1_900_086_400_001)
    say(ada, "hold", call, **begun, ended=1_900_000_000_001, people=[2, 2])
    held = say(ada, "hold", call, **begun, ended=1_900_086_400_000, people=[2, 1])
    saw = compute_minutes_digest(world.council.meetings.meeting(call).notes)
    say(ben, "attest", call, held, on=call, held=held, saw=saw)
    say(ben, "attest", other, held, on=other, held=held, saw=saw)
    world.insert(world.draft(world.teller.seed, "meet.note", {"on": call, "about": point}, (call, point)))
    # Two members report different ends of another meeting, and one report is for a day without a call.
    # The report that most members attest counts.
    say(cyd, "point", title=0)
    evening = say(ben, "call", at=1_900_000_000_000, title=0)
    say(ben, "call", evening, on=evening, at=1_900_600_000_000, title=0)
    begun = {"on": evening, "begun": 1_900_600_000_000}
    say(ben, "hold", evening, **begun)
    say(ben, "hold", evening, on=evening, begun=1_900_300_000_000, ended=1_900_300_000_001)
    first, second = (
        say(who, "hold", evening, **begun, ended=1_900_601_000_000 + at) for at, who in enumerate((ben, cyd))
    )
    text_note = say(ada, "note", evening, on=evening, text=0)
    empty_note = say(ada, "note", evening, point, on=evening, about=point)
    saw = compute_minutes_digest(world.council.meetings.meeting(evening).notes)
    for who, held in ((ada, first), (ben, second), (cyd, second)):
        say(who, "attest", evening, held, text_note, empty_note, on=evening, held=held, saw=saw)
    leave(world, cyd)  # Her attendance still counts.
    world.epoch()
    for on in (text_note, evening):
        world.say(ben, "talk.hide", {"on": on, "hidden": True, "reason": 0}, (on,), texts=("Rude.",))
    # Ben says twice whether he comes, and once more after the meeting has moved.
    late = say(ben, "call", at=1_900_800_000_000)
    for who, says in ((ben, "yes"), (ada, "no"), (ben, "from home")):
        say(who, "say", late, on=late, at=1_900_800_000_000, says=says)
    say(ada, "say", text_note, on=text_note, at=1_900_800_000_000, says="yes")
    moved = say(ben, "call", at=1_900_800_000_000)
    say(ben, "say", moved, on=moved, at=1_900_800_000_000, says="yes")
    say(ben, "call", moved, on=moved, at=1_900_900_000_000)
    say(ada, "say", moved, on=moved, at=1_900_900_000_000, says="yes")
    return world.said[0], world.said[1:]
