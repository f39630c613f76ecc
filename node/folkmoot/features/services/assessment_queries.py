"""Tell which ballots assess a service or draw its assessors, and collect their results.

Anyone can open a ballot that pins a text, so a ballot is recognised by its terms, and never by its title.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence, Set
from datetime import UTC
from typing import Final

from folkmoot.features.services.provider_queries import list_providers_before
from folkmoot.features.services.terms import Terms, build_question
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.cache import cached_by_epochs, cached_by_proposals_and_ballots
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from folkmoot_protocol.time_units import DAY_SECONDS, HOUR_MS

_LOT_RULE: Final = "sortition/1"
# Signed draws contain these names of classes, so never reword them.
_PROVIDERS: Final = "providers"
_OTHERS: Final = "others"
MAX_POOL: Final = 100
"""The most options that a ballot can have."""
MAX_SECONDS: Final = 30 * DAY_SECONDS
"""How long a vote may last beyond the notice period, so that no one can put off an assessment by opening it."""
_SLACK: Final = 15 * HOUR_MS
"""Allows for the earliest time zone, and for clocks that differ, in ms."""


@cached_by_epochs
def map_versions(council: Council) -> Mapping[bytes, Mapping[bytes, BranchEpoch]]:
    """Map each proposal to its versions that have been in force, the earliest first, each with its first epoch."""
    starts = defaultdict[bytes, dict[bytes, BranchEpoch]](dict)
    for link in council.branch.links:
        for effect in link.effects:
            if effect["kind"] in ("adopt", "in-force") and "referred" not in effect:
                starts[effect["proposal"]].setdefault(effect["version"], link)
    return starts


@cached_by_proposals_and_ballots
def _map_pinning_ballots(council: Council) -> Mapping[bytes, set[bytes]]:
    ballots = defaultdict[bytes, set[bytes]](set)
    for ballot in council.ballot_box.ballots.values():
        if len(ballot.body.pins) == 1 and ballot.body.effect is None and not ballot.endorsing:
            ballots[ballot.body.pins[0]].add(ballot.id)
    return ballots


def _get_start(council: Council, ballot: Ballot) -> int:
    """Return when a ballot began, in ms: by its tellers' clocks once they have accepted it."""
    times = dict[bytes, int]()
    for id, (teller, _) in ballot.accepts.items():
        times[teller] = min(council.time_of(id), times.get(teller, council.time_of(id)))
    return sorted(times.values())[ballot.profile.f] if ballot.accepted() else council.time_of(ballot.id)


def _list_plain_ballots(council: Council, version: bytes) -> list[Ballot]:
    """List the ballots on a version that add nothing to their question and end in time, by their deadline.

    Those from before it came into force are left out, or its author could try versions until a lot suited her.
    """
    start = map_versions(council).get(council.discussion.proposal_of.get(version, b""), {}).get(version)
    pinning = (council.ballot_box.ballots[id] for id in _map_pinning_ballots(council).get(version, ()))
    ballots = [
        ballot
        for ballot in pinning
        if start is not None
        and ballot.epoch >= start.number
        and ballot.body.text is None
        and not (ballot.secret or ballot.body.hidden or ballot.body.weights or ballot.body.classes)
        and ballot.body.deadline <= _get_start(council, ballot) + (ballot.notice + MAX_SECONDS) * 1000 + _SLACK
    ]
    return sorted(ballots, key=lambda ballot: (ballot.body.deadline, ballot.id))


def build_draw(options: list[str], pool: Sequence[Membership], left_out: Set[Membership], lot: int) -> BallotQuestion:
    """Return the question that draws assessors. Those who are left out form a class without a share of the seats.

    options: the labels of the members in `pool`.
    """
    if not left_out:
        return BallotQuestion(_LOT_RULE, options, min(lot, len(pool)))
    classes = [_PROVIDERS if who in left_out else _OTHERS for who in pool]
    settings = {"classes": classes, "shares": [[_OTHERS, 1, 1], [_PROVIDERS, 0, 1]]}
    return BallotQuestion(_LOT_RULE, options, min(lot, classes.count(_OTHERS)), settings)


def list_draws(council: Council, names: PeopleNames, version: bytes, terms: Terms) -> list[Ballot]:
    """List the lots for the assessors of a version: those among all members, and those
    that leave out only providers.
    """
    return [ballot for ballot in _list_plain_ballots(council, version) if _is_draw(council, names, ballot, terms)]


def _is_draw(council: Council, names: PeopleNames, ballot: Ballot, terms: Terms) -> bool:
    question = ballot.body.question
    if question.rule != _LOT_RULE or ballot.body.committee is not None or len(question.options) != len(ballot.whole):
        return False
    pool = sorted(ballot.whole)  # Options stand for members in the order of ids.
    classes = zip(pool, question.settings.get("classes", ()), strict=False)
    left_out = {who for who, name in classes if name == _PROVIDERS}
    if question != build_draw(question.options, pool, left_out, terms.lot):
        return False
    return not left_out or left_out <= list_providers_before(council, names, ballot, terms)


def find_drawn(council: Council, names: PeopleNames, version: bytes, terms: Terms) -> frozenset[Membership] | None:
    """Return the people whom the first lot chose, or None if there has been none. Drawing again changes nothing."""
    for ballot in list_draws(council, names, version, terms):
        if ballot.final is not None and (result := read_decision(ballot.final.record).get("result")):
            pool = sorted(ballot.whole)
            return frozenset(pool[index] for index in result["elected"])
    return None


def list_assessments(council: Council, names: PeopleNames, version: bytes, terms: Terms) -> list[Ballot]:
    """List the ballots that ask exactly the assessors about exactly the promises, from the review date on."""
    drawn = find_drawn(council, names, version, terms) or frozenset()
    due = day_start(terms.review.isoformat(), UTC) - _SLACK
    return [
        ballot
        for ballot in _list_plain_ballots(council, version)
        if not terms.is_ended
        and (ballot.body.committee, ballot.body.question) == (terms.committee, build_question(terms))
        and (not terms.lot or ballot.voters == drawn.intersection(ballot.whole))
        and _get_start(council, ballot) >= due
    ]


def collect_grades(ballots: Sequence[Ballot]) -> dict[Membership, list[int | None]]:
    """Return each person's first counted grade for each promise.

    No quorum applies, and a further ballot can only add grades. So neither silence nor a second vote hides a bad one.
    """
    counted = []
    for ballot in ballots:
        if ballot.final is not None:
            record = read_decision(ballot.final.record)
            attempt = ballot.instances[record["instance"]]
            closes = sorted(close.at for close in attempt.closes_of(record["value"]))
            counted.append((closes[len(closes) // 2], ballot.id, ballot.counted(attempt, record["value"])))
    grades = dict[Membership, list[int | None]]()
    for _, _, casts in sorted(counted):
        for cast in casts:
            assert isinstance(cast.choice, list)
            pairs = zip(grades.get(Membership(cast.voter), cast.choice), cast.choice, strict=True)
            grades[Membership(cast.voter)] = [later if first is None else first for first, later in pairs]
    return grades
