"""Find out whether the ballots that a council holds on its answer to a ballot above can decide it, or end too late."""

from typing import Literal, NamedTuple

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.answer_title import compute_answer_deadline
from folkmoot.views.messages.federation.passed_words import find_passing_tier
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing, takes_votes
from folkmoot.views.queries.federation.answer_ballots import list_answer_ballots
from folkmoot.views.queries.federation.answer_windows import AnswerWindow
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


class _Overrun(NamedTuple):
    """A ballot above that ends before a council's own ballot on its answer.

    council: the id of the one that takes the answer.
    end: until when it does, ms.
    """

    state: Literal["running", "may continue", "over"]
    council: bytes
    end: int


def list_deciding_votes(service: CouncilSource, home: Council, window: AnswerWindow) -> list[Ballot]:
    """List the running ballots of `home` that could decide its answer, and in which members' answers do not count."""
    if window.tier is not None:
        return []  # The middle tier's ballots decide, and answers lead to them.
    above = window.ballot
    counting_answers = list_answer_ballots(service, home, above)
    return [
        one
        for one in list_instructing_ballots(home, above.id)
        if takes_votes(service, home, one)
        and one not in counting_answers
        and (one.ends_early() or not describe_late_vote(service, home, one))
    ]


def describe_late_vote(service: CouncilSource, council: Council, ballot: Ballot) -> str:
    """Return the result of `describe_overrun` for a ballot that has been opened."""
    end = find_standing(service, council, ballot).end
    return describe_overrun(service, PeopleNames(service, council), ballot.body, end)


def find_end_above(service: CouncilSource, terms: OpenBallot, deadline: int) -> int | None:
    """Return when the sentence of `describe_overrun` changes by itself (ms), or None if there is no such sentence."""
    overrun = _find_overrun(service, terms, deadline)
    return None if overrun is None else overrun.end


def describe_overrun(service: CouncilSource, names: PeopleNames, terms: OpenBallot, deadline: int) -> str:
    """Say that a ballot with these terms and this deadline (ms) ends too late for the ballot above that it answers.

    Empty if it ends sooner, answers no such ballot, or the log above is not here.
    """
    overrun = _find_overrun(service, terms, deadline)
    if overrun is None:
        return ""
    language = names.language
    council = names.council(overrun.council)
    if overrun.state == "running":
        return language.gettext(
            "%(council)s takes our answer %(until)s. This vote is set to end after that, which is too late.",
            council=council,
            until=language.until(overrun.end, service.clock()),
        )
    if overrun.state == "may continue":
        return language.gettext(
            "Voting in %(council)s has ended. Unless it is extended, the result of this vote comes too late.",
            council=council,
        )
    return language.gettext(
        "%(council)s no longer takes our answer, so the result of this vote comes too late.", council=council
    )


def _find_overrun(service: CouncilSource, terms: OpenBallot, deadline: int) -> _Overrun | None:
    effect = read_effect(terms.effect)
    if not isinstance(effect, Instruct) or terms.endorses is not None:
        return None
    if (above := _find_counting_ballot(service, effect)) is None:
        return None
    asker = service.councils[above.council]
    standing = find_standing(service, asker, above)
    is_direct = asker.id == effect.parent
    end = standing.end if is_direct else min(standing.end, compute_answer_deadline(above))
    if standing.takes_votes and service.earliest_clock() < end:
        return None if deadline < end else _Overrun("running", effect.parent, end)
    return _Overrun("may continue" if is_direct and standing.may_continue else "over", effect.parent, end)


def _find_counting_ballot(service: CouncilSource, effect: Instruct) -> Ballot | None:
    """Return the parent's last ballot on a vote that its tellers pass down, or else the vote itself if it is here."""
    parent = service.councils.get(effect.parent)
    if parent is not None and (tier := find_passing_tier(parent, effect.ballot)) is not None:
        return max(tier.ballots, key=lambda one: find_standing(service, parent, one).end)
    asker = find_asking_council(service.councils, effect.parent, effect.ballot)
    return None if asker is None else asker.ballot_box.ballots.get(effect.ballot)
