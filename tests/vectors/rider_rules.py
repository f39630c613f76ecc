"""Build the test vectors of riders (5): operations that take effect with a text, if those who decided had them."""

from typing import Any

from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.assemblies.assembly_evenings import DAY, Event
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.vectors.council_vectors import build_council_vector
from tests.vectors.door_cases import DOOR_RULES, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, adoption_effect

__all__ = ["adopt_by_twins", "attach_riders", "hold_assembly", "riders_assembly_vector", "riders_vector"]


def _build_riders(council: Council, text: bytes) -> dict[str, dict[str, Any]]:
    """Return the bodies of a closing and of a list for a day of its own, by kind."""
    periods, day = council.book.periods(), f"2027-03-{1 + list(council.discussion.proposals).index(text):02}"
    plan = {"day": day, "days": 1, "tasks": [["Bins", "plain"]], "people": [[council.id, 4]], "shifts": [[0, 0, 0]]}
    closing = {"balances": compute_balances_digest({}), "after": periods[-1].close if periods else None}
    return {"rota.list": {"on": text, **plan}, "book.close": {"on": text, **closing}}


def attach_riders(cases: DoorCases, text: bytes) -> None:
    """Let Ada attach a list of shifts and a closing to her text."""
    for kind, body in _build_riders(cases.council, text).items():
        cases.say(ADA, kind, body, (text,))


def adopt_by_twins(cases: DoorCases, *, late: bool) -> bytes:
    """Let Ben agree to a new text, and Ada backdate a twin, without an epoch. Return the text.

    late: whether she only attaches the riders after he has agreed.
    """
    text = cases.proposal(ADA)
    if not late:
        attach_riders(cases, text)
    cases.clock += DAY
    cases.decide(adoption_effect(text), BEN)
    cases.clock -= DAY
    if late:
        attach_riders(cases, text)
    cases.decide(adoption_effect(text), ADA)
    return text


def hold_assembly(rules: str) -> ConvenedEvening:
    """Adopt three texts with riders. Only those of `early` precede the call, and only `open` can be amended."""

    class Evening(ConvenedEvening):
        version = rules

        def _attaches(self, event: Event, who: str, name: str) -> None:
            (text,) = self.texts[name]
            for kind, body in _build_riders(self.council, text).items():
                self.sign(event, who, kind, body, text)

    story = [
        "-30 10:00 Eve writes late", "-30 10:01 Eve writes early", "-30 10:02 Eve writes open",
        "-29 10:00 Eve attaches early",
        "-21 18:00 Ana calls a=ordinary:late b=ordinary:early c=ordinary:open+",
        "-1 10:00 Eve attaches late", "-1 10:01 Eve attaches open",
        "0 20:05 Ana opens a 5", "0 20:06 Ana,Ben,Cleo,Dov vote a yes",
        "0 20:15 Ana opens b 5", "0 20:16 Ana,Ben,Cleo,Dov vote b yes",
        "0 20:25 Ana opens c 5", "0 20:26 Ana,Ben,Cleo,Dov vote c yes",
    ]  # fmt: skip
    return Evening(story)


def riders_vector() -> dict[str, Any]:
    """Return the vector of riders on texts that twins adopt, before and after the move to `folkmoot/7`."""
    cases = DoorCases.found(BEN, CYD, rules=["folkmoot/6"])
    adopt_by_twins(cases, late=True)
    cases.carry(cases.amend(rules=[DOOR_RULES]))
    cases.expect("A.6: only the motion has to build on a rider", "adopt", "charter")
    adopt_by_twins(cases, late=True)
    cases.expect("5, riders: an assent does not build on them", "adopt")
    adopt_by_twins(cases, late=False)
    cases.expect("5, riders: all assents build on them", "adopt")
    return cases.describe("Riders (5) on texts that twins adopt")


def riders_assembly_vector() -> dict[str, Any]:
    """Return the vector of riders on the texts of an agenda."""
    first, *others = map(decode_envelope, hold_assembly(DOOR_RULES)["street"].log)
    what = "Riders (5) that were attached before and after the call of an assembly, under `folkmoot/7`."
    return build_council_vector(what, first, others, {}, {})
