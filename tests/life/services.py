"""Services in simulated communes, which the garden committee grades."""

from collections.abc import Iterator

from folkmoot.errors import Refused
from folkmoot.features.services.draft_queries import draft_text, draft_vote
from folkmoot.features.services.queries import build_service, list_service_ids
from folkmoot.features.services.schemas import ServiceAnswer, ServiceAsked
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.ballots import open_vote
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction
from tests.life.proposal_model import read_words
from tests.life.text_signing import publish_version

__all__ = ["ServicesFeature", "find_false_grades", "read_service", "write_terms"]


def write_terms(c: Commune, asked: ServiceAsked) -> str:
    """Return the text that the form prefills."""
    try:
        return draft_text(c.shelf, c.council, PeopleNames(c.shelf, c.council), asked).text
    except Refused as error:
        raise ImpossibleAction(error.rule) from error


def read_service(c: Commune, proposal: bytes) -> ServiceAnswer:
    """Return what the product shows about a service."""
    try:
        return build_service(c.shelf, c.council, PeopleNames(c.shelf, c.council), proposal)
    except Refused as error:
        raise ImpossibleAction(error.rule) from error


def commission(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes to commission a service"""
    terms = {"provider": "Sunrise", "amount": f"{900 + how} EUR", "promises": ["On time", "No poison"]}
    text = write_terms(c, ServiceAsked(**terms, review=c.day.isoformat(), committee="Garden"))
    proposal = c.say(who, "proposal.open", {"title": 0, "text": 1}, texts=("Hedges", text))
    if c.has_vote(who):
        c.agree(who, proposal)
    return proposal


def assess(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """starts the assessment of a service"""
    it = read_service(c, on)
    if it.step != "assess":
        raise ImpossibleAction("it is not due")
    title, fields = draft_vote(c.shelf, c.council, PeopleNames(c.shelf, c.council), it)
    version = parse_operation_id(it.terms.version)
    return open_vote(c, who, fields.pop("question"), title, version, pins=[version], **fields)


def end_or_renew(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """proposes to end or to renew a service"""
    text = write_terms(c, ServiceAsked(format_operation_id(on), "renew" if how % 2 else "end"))
    return publish_version(c, who, on, read_words(c, c.council.head.adopted[on].version)._replace(text=text))


def find_false_grades(c: Commune) -> Iterator[str]:
    """Compare each service with the signed text, and with the votes that the tellers listed."""
    for proposal in list_service_ids(c.shelf, c.council):
        terms, version = read_service(c, proposal).terms, c.council.head.in_force(proposal).version
        votes = [
            cast
            for ballot in c.council.ballot_box.ballots.values()
            if ballot.body.pins == [version] and ballot.body.committee == "Garden"
            for id, cast in ballot.casts.items()
            if id in (ballot.listed() or ())
        ]
        for index, one in enumerate(terms.promises if terms else ()):
            if f"Promise: {one.promise}" not in read_words(c, version).text:
                yield f"the text in force does not promise {one.promise}"
            if one.grade is not None and one.grade not in {cast.choice[index] for cast in votes}:
                yield f"no one gave {one.promise} a {one.grade}"
            voters = {cast.voter for cast in votes}
            if not len(voters & c.council.head.members.keys()) <= one.graded <= len(voters):
                yield f"{len(voters)} graded {one.promise}, not {one.graded}"


class ServicesFeature(Feature):
    """The simulated services."""

    of = ("folkmoot.features.services.pending",)
    usual = (
        "Ada some_decide Ben; Cyd agree 1; Dov agree 1; Cyd commission; Ada agree 4; Dov agree 4; Ada assess 4; Ada vote 7; Ada a_day - 2; Cyd end_or_renew 4; Ada agree 10; Dov agree 10",
    )

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if "Garden" in c.council.head.committees:
            yield OfferedAction(commission)
        for proposal in list_service_ids(c.shelf, c.council):
            it = read_service(c, proposal)
            if it.step not in (None, "ended"):
                yield OfferedAction(end_or_renew, proposal)
            if it.step == "assess" and c.member(who) in {parse_operation_id(one.membership) for one in it.waiting}:
                yield OfferedAction(assess, proposal, 5)
