"""The two majorities that a federation's decision takes, and who can block it alone."""

from collections.abc import Sequence
from typing import NamedTuple, Protocol

from folkmoot.engine.federation.inner_seats import list_inner_seats
from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council


class Commune(Protocol):
    """A member council with a vote. One that has not said how many people it has counts as one person."""

    @property
    def name(self) -> str:
        """Its name, as the reader sees it."""

    @property
    def people(self) -> int | None:
        """Its size, by its own count."""

    @property
    def is_federation(self) -> bool:
        """Whether it has shown that it has communes itself."""


class _Seat(NamedTuple):
    name: str
    people: int | None
    is_federation: bool = False


class Majorities(NamedTuple):
    """`needed` of the `communes` have to agree, with `people_needed` of the `people`.
    blockers: a sentence, or empty.
    """

    needed: int
    communes: int
    people_needed: int
    people: int
    blockers: str
    of_federations: bool = False

    def describe(self, language: Language) -> str:
        """Name both majorities, without a full stop."""
        if self.of_federations:
            return language.ngettext(
                "Needs %(number)s member federation, with %(needed)s of the %(people)s people",
                "Needs %(number)s member federations, with %(needed)s of the %(people)s people",
                self.needed,
                number=self.needed,
                needed=language.number(self.people_needed),
                people=language.number(self.people),
            )
        return language.ngettext(
            "Needs %(number)s commune, with %(needed)s of the %(people)s people",
            "Needs %(number)s communes, with %(needed)s of the %(people)s people",
            self.needed,
            number=self.needed,
            needed=language.number(self.people_needed),
            people=language.number(self.people),
        )


def list_voting_communes(council: Council, names: PeopleNames) -> Sequence[Commune]:
    """List the communes that a federation would ask today about a matter that binds them all."""
    seats = council.head.seats
    voters = council.head.list_voters()
    return [
        _Seat(names.council(link.council), link.people, bool(list_inner_seats(names.service, council, link)))
        for seat, link in seats.items()
        if seat in voters
    ]


def are_federations(communes: Sequence[Commune]) -> bool:
    """Return whether all of these are federations. Their members would take "commune" to mean their own."""
    return bool(communes) and all(one.is_federation for one in communes)


def count_majorities(charter: Charter, communes: Sequence[Commune], language: Language) -> Majorities | None:
    """Return what an endorsement by these communes takes. None if there are none, or the charter does not ask them."""
    if charter.endorsement is None or not communes:
        return None
    people = sum(one.people or 1 for one in communes)
    threshold = charter.endorsement.threshold
    needed = threshold.needed(len(communes))
    people_needed = threshold.needed(people)
    blockers = describe_blockers(communes, needed, people_needed, language)
    return Majorities(needed, len(communes), people_needed, people, blockers, are_federations(communes))


def describe_newcomer(council: Council, names: PeopleNames, name: str, people: int | None) -> list[str]:
    """Say what share of a federation's people an applicant would have, and whether it could block decisions alone.

    Empty if its size is unknown, or if no communes are asked about decisions.
    """
    language = names.language
    communes = [*list_voting_communes(council, names), _Seat(name, people)]
    if not people or len(communes) < 2 or (after := count_majorities(council.charter, communes, language)) is None:
        return []
    share = language.gettext(
        "%(name)s would have %(number)s of the %(people)s people.",
        name=name,
        number=language.number(people),
        people=language.number(after.people),
    )
    has_veto = after.needed >= after.communes or people > after.people - after.people_needed
    return [share, language.gettext("%(name)s could block a decision alone.", name=name)] if has_veto else [share]


def count_applicant_people(council: Council, application: bytes) -> int | None:
    """Return the number of people that an application for a seat states, or None."""
    carried = council.fold.seats.carried.get(application)
    rolls = [] if carried is None else [carried.shown.get(link.digest) for link in reversed(carried.links)]
    return next((roll.people for roll in rolls if roll is not None), None)


def describe_applicant_share(council: Council, names: PeopleNames, application: bytes) -> list[str]:
    """Return `describe_newcomer` for an application. Empty once it was granted, and for the reviewer,
    which has no vote.
    """
    carried = council.fold.seats.carried.get(application)
    check = council.charter.check
    if carried is None or application in council.branch.people or (check and check.id == carried.links[0].council):
        return []
    name = names.council(carried.links[0].council)
    return describe_newcomer(council, names, name, count_applicant_people(council, application))


def describe_blockers(communes: Sequence[Commune], needed: int, people_needed: int, language: Language) -> str:
    """Say without which single commune all others would miss one of the majorities. Empty if there is none."""
    if len(communes) < 2:
        return ""
    spare = sum(one.people or 1 for one in communes) - people_needed
    blockers = sorted(one.name for one in communes if needed >= len(communes) or (one.people or 1) > spare)
    if len(blockers) == len(communes) and are_federations(communes):
        return language.gettext("Any member federation can block a decision alone.")
    if len(blockers) == len(communes):
        return language.gettext("Any commune can block a decision alone.")
    if not blockers:
        return ""
    return language.ngettext(
        "%(names)s can block a decision alone.",
        "%(names)s can each block a decision alone.",
        len(blockers),
        names=language.format_list(blockers),
    )
