"""Build the test vectors of mandates that continue a term (15.3, A.8)."""

from typing import Any, Final, Self

from folkmoot_protocol.council.lapse_reasons import MANDATE_TOO_LONG, TERM_LIMIT_REACHED
from folkmoot_protocol.council.operations.seats import Mandated
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import make_delegate
from tests.vectors.door_cases import FAY, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN
from tests.vectors.waiting_cases import build_upward

__all__ = ["terms_older_vector", "terms_vector"]

_TERM_RULES: Final = "folkmoot/9"
_PARENT: Final = build_upward("join")["parent"]
_UNTIL: Final = 5_000_000


def _build_limits(terms: int, seconds: int = 10_000) -> dict[str, Any]:
    return {"term": seconds, "terms": terms, "petition": ["at_least", 1, 5], "notice": 60}


class _Commune(DoorCases):
    """A commune of four with a parent. Fay is no member."""

    @classmethod
    def join(cls, rules: str, terms: int) -> Self:
        """Return a commune that has joined its parent. terms: how many a delegate can serve in a row."""
        cases = cls.found(BEN, CYD, DAN, rules=[rules], mandates=_build_limits(terms))
        cases.enact(build_upward("join"))
        return cases

    def name(self, *people: Person, device: int = 5, since: int = 0, until: int = _UNTIL) -> None:
        """Carry a mandate for these people, without an epoch."""
        delegates = [make_delegate(who, self.council.id, _PARENT, device) for who in people]
        self.carry(Mandated(_PARENT, delegates, since, until).data())

    def recall(self, who: Person) -> None:
        self.enact(build_upward("recall", person=who.key))


def terms_vector() -> dict[str, Any]:
    """Return the vector of substitutes and new keys under a limit of terms."""
    cases = _Commune.join(_TERM_RULES, 1)
    cases.name(ADA)
    cases.expect("15.3, terms: the first mandate begins a term", "mandate")
    cases.name(ADA, BEN)
    cases.expect("15.3, terms: a substitute continues the term", "mandate")
    cases.name(ADA, BEN, device=6)
    cases.expect("15.3, terms: new keys continue the term", "mandate")
    cases.name(ADA, CYD, until=_UNTIL + 1)
    cases.expect("15.3, terms: another `until` begins a term", TERM_LIMIT_REACHED)
    cases.name(ADA, DAN, since=1)
    cases.expect("15.3, terms: another `since` begins a term", TERM_LIMIT_REACHED)
    cases.name(BEN, ADA)
    cases.expect("15.3, terms: another first delegate begins a term", TERM_LIMIT_REACHED)
    cases.name(FAY, ADA, BEN, device=7)
    cases.expect("15.3, terms: the first who is not left out is compared", "mandate")
    cases.recall(ADA)
    cases.name(BEN, ADA, device=8)
    cases.expect("15.3, terms: a substitute who took over continues it, and the recalled one can stand in", "mandate")
    cases.name(CYD, ADA, device=9)
    cases.expect("15.3, terms: whoever has served the continued term still has", TERM_LIMIT_REACHED)
    cases.name(CYD)
    cases.expect("15.3, terms: someone else begins a term at the same times", "mandate")
    cases.name(CYD, DAN, BEN)
    cases.expect("15.3, terms: whoever served the terms before cannot stand in", TERM_LIMIT_REACHED)
    cases.name(CYD, DAN)
    cases.epoch()
    cases.name(CYD, ADA)
    cases.expect("15.3, terms: a continued term is no further rest", TERM_LIMIT_REACHED)
    cases.recall(DAN)
    cases.recall(CYD)
    cases.name(CYD, device=6)
    cases.expect("15.3, terms: nothing continues a mandate that has ended", TERM_LIMIT_REACHED)

    cases.enact(cases.amend(mandates=_build_limits(2)))
    cases.name(DAN)
    cases.epoch()
    cases.name(DAN, ADA)
    cases.epoch()
    cases.name(DAN, until=2 * _UNTIL)
    cases.expect("15.3, terms: a continued term counts once", "mandate")
    cases.enact(cases.amend(mandates=_build_limits(1)))
    cases.name(DAN, BEN, until=2 * _UNTIL)
    cases.expect("15.3, terms: a lower limit is not checked for the present delegates", "mandate")
    cases.enact(cases.amend(mandates=_build_limits(1, 9999)))
    cases.name(DAN, CYD, until=2 * _UNTIL)
    cases.expect("15.3, terms: the length is still checked", MANDATE_TOO_LONG)
    cases.enact(cases.amend(mandates=_build_limits(3)))
    cases.name(BEN, DAN)
    cases.epoch()
    cases.enact(cases.amend(mandates=_build_limits(1)))
    cases.name(BEN, DAN, CYD)
    cases.expect("15.3, terms: a lower limit is not checked for the present substitutes", "mandate")
    return cases.vector(
        f"Mandates that continue a term (15.3), under `{_TERM_RULES}`. `shows` names the rule on which a step depends."
    )


def terms_older_vector() -> dict[str, Any]:
    """Return the vector of substitutes before and after the change to `folkmoot/9`."""
    cases = _Commune.join("folkmoot/8", 2)
    cases.name(ADA)
    cases.epoch()
    cases.name(ADA, BEN)
    cases.epoch()
    cases.name(ADA, CYD)
    cases.expect("A.8: a substitute begins a term", TERM_LIMIT_REACHED)
    cases.enact(cases.amend(rules=[_TERM_RULES]))
    cases.name(ADA, DAN)
    cases.expect("A.8: a term from before the change can be continued", "mandate")
    cases.name(ADA, until=2 * _UNTIL)
    cases.expect("A.8: terms that were counted stay counted", TERM_LIMIT_REACHED)
    return cases.vector(f"Terms under `folkmoot/8`, and after the change to `{_TERM_RULES}` (15.3, A.8).")
