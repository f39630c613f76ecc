"""Find what the people at this computer can answer under a title or an id, and in which council they would sign."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import TYPE_CHECKING, Literal

from folkmoot.cli.actions.federation.answer_standing import fetch_standing
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS
from folkmoot.client import Client
from folkmoot.client.list_questions import find_list_item
from folkmoot.client.passed_questions import fetch_asked_item, fetch_passed_lines
from folkmoot.support.name_matching import find_by_name, find_by_title, is_copied_id, is_whole_title
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import CharterAnswer, CouncilLine, MemberAnswer, MotionAnswer, ProposalAnswer, Resolved
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer, EndorsementsAnswer
from folkmoot.views.schemas.leads import TallyStanding
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer
from folkmoot_protocol.ids import format_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Person

QuestionKind = Literal["vote", "agreement", "approval", "instruction", "tier vote"]
"""How a question is answered. The last three are answers of a council to the federation above it.

`tier vote`: an instruction that a federation's delegates give by votes, since their motion would have to wait.
"""


@dataclass(frozen=True, slots=True)
class OpenQuestion:
    """Something that a reader can answer.

    title: its title; for a motion, what it would do.
    home: the council in which she signs.
    origin: the id of the council that asks.
    how: the format of an answer, such as `yes | no | abstain`. Empty for a secret vote, whose answer is asked for.
    parent: for an instruction, the id of the council in which `home` has its seat.
    is_draft: whether it is a proposal about which no one is asked, such as one that was sent up to the federation.
    reverses: for a vote, the result of `find_reversed_question`.
    passed: the vote, if tellers pass it down. Its own council's log need not be here, and `origin` is then another.
    tally: where the tally of `home` stands, if her answer goes into one.
    reported: the vote, if only a teller reports it. `origin` is then the parent.
    """

    kind: QuestionKind
    id: str
    title: str
    home: CouncilLine
    origin: str
    how: str
    parent: str | None = None
    is_draft: bool = False
    passed: AskedItem | None = None
    reverses: str | None = None
    tally: TallyStanding | None = None
    reported: AskedItem | None = None


def find_reversed_question(ballot: BallotAnswer) -> str | None:
    """Return the id of the question above that a vote would answer, if a yes in this vote is no yes there."""
    effect = ballot.effect
    if effect is None or effect["kind"] != "instruct":
        return None
    if [choice for _, _, choice in effect.get("split", ())] == ["yes"]:
        return None
    return format_operation_id(bytes.fromhex(effect["ballot"]))


def _select_roles(found: Sequence[OpenQuestion], named: set[str]) -> list[OpenQuestion]:
    """Keep one way of answering each vote that takes tallies: as a member or, once too few have, as a delegate.

    named: the councils after `-c`, in which she can always answer.
    """
    selected = list(found)
    for id in {one.id for one in found if one.tally is not None}:
        best = min(_rank_role(one, named) for one in found if one.id == id)
        selected = [one for one in selected if one.id != id or _rank_role(one, named) == best]
    return selected


def _rank_role(question: OpenQuestion, named: set[str]) -> int:
    tally = question.tally
    if question.home.council in named:
        return 0
    if tally is None:
        return 3
    if tally.of_seats:
        return 2
    return 4 if tally.state == "short" else 1


def list_local_signers(
    client: Client, line: CouncilLine, people: dict[str, str], roll: list[MemberAnswer] | None = None
) -> dict[str, str]:
    """Return membership id -> name for those of `people` who can sign in a council, as members or as delegates.

    line: the council.
    people: `did:key` -> name.
    roll: the council's list of members, if it was already read.
    """

    path = f"/v1/councils/{line.council}"
    roll = client.get(f"{path}/roll", list[MemberAnswer]) if roll is None else roll
    voices = client.get(f"{path}/voices", list[VoiceAnswer]) if any(member.sits for member in roll) else []
    return {
        **{voice.seat: people[voice.person] for voice in voices if voice.state == "speaks" and voice.person in people},
        **{member.membership: people[member.person] for member in roll if member.person in people},
    }


def list_approval_titles(text: EndorsementAnswer) -> list[str]:
    """Return the titles of a decision that waits for approval, without quotation marks. The shortest comes first."""
    # A later version is called `version 2 of 'A ferry'`.
    inner = text.title.partition("'")[2].rpartition("'")[0] if text.kind == "adopt" else ""
    return [title for title in (inner, collapse_spaces(text.title.replace("'", " "))) if title]


def list_approval_ids(text: EndorsementAnswer) -> list[str]:
    """Return the ids by which a decision that waits for approval can be named."""
    return [id for id in (text.subject, text.proposal, text.ballot) if id]


class QuestionFinder:
    """Looks up the open questions of some people who have keys on this computer."""

    def __init__(self, client: Client, people: "Sequence[Person]") -> None:
        self.client = client
        self.councils = client.get("/v1/councils", list[CouncilLine])
        self._names = {person.person: person.name for person in people}

    @cached_property
    def _rolls(self) -> dict[str, list[MemberAnswer]]:
        ids = [line.council for line in self.councils]
        return {id: self.client.get(f"/v1/councils/{id}/roll", list[MemberAnswer]) for id in ids}

    @cached_property
    def _signers(self) -> dict[str, dict[str, str]]:
        """Council id -> the result of `list_local_signers`."""
        return {
            line.council: list_local_signers(self.client, line, self._names, self._rolls[line.council])
            for line in self.councils
        }

    def can_sign(self, council: str) -> bool:
        """Return whether one of these people is a member or a delegate in the council with this id."""
        return bool(self._signers.get(council))

    @property
    def _homes(self) -> list[CouncilLine]:
        return [line for line in self.councils if self.can_sign(line.council)]

    @property
    def _voting_homes(self) -> list[CouncilLine]:
        return [line for line in self._homes if self._has_vote(line.council)]

    def _has_vote(self, council: str) -> bool:
        return any(one.has_vote and one.membership in self._signers[council] for one in self._rolls[council])

    def find(self, query: str) -> list[OpenQuestion]:
        """List what `query` can mean: a title, a part of one, or the start of an id. Titles of motions count last."""
        # Separate searches keep a proposal's whole title from hiding a vote whose title only contains it.
        matches = {
            match.id: match
            for kind in (("ballot",) if is_copied_id(query) else ("ballot", "proposal"))
            for match in self.client.get("/v1/resolve", list[Resolved], what=query, kind=kind)
        }
        found = [one for match in matches.values() for one in self._classify(match, is_exact=is_copied_id(query))]
        found += self._find_approvals(query, set(matches))
        found += self._find_passed(query)
        return found or list(self._find_lists(query)) or list(self._find_motions(query))

    def narrow(self, found: Sequence[OpenQuestion], query: str, council: str | None) -> list[OpenQuestion]:
        """Return those of the results of `find` that `moot vote` takes. The reader has to choose if there are several.

        council: the name or id after `-c`. It can be the council that asks, or the one that answers.
        """
        named = set[str]()
        if council is None:
            found = [one for one in found if not one.home.put_away]
        else:
            lines = find_by_name(self.councils, council, lambda line: [line.name], lambda line: [line.council])
            named = {line.council for line in lines}
            found = [one for one in found if named & {one.home.council, one.origin}]
        found = _select_roles(found, named)
        if votes := [one for one in found if one.kind == "vote"]:
            reversed_ids = {one.reverses for one in votes}
            return [*votes, *(one for one in found if one.kind != "vote" and one.id in reversed_ids)]
        asked = [one for one in found if not one.is_draft] or found
        meant = [one for one in asked if is_whole_title(one.title, query)] or asked
        # A delegate answers as a delegate, unless she names her commune.
        by_vote = {one.id for one in meant if one.kind == "tier vote"}
        return [one for one in meant if one.kind == "tier vote" or one.id not in by_vote]

    def _classify(self, match: Resolved, *, is_exact: bool) -> Iterator[OpenQuestion]:
        """Yield the ways of answering an item. is_exact: whether it was named by id, and so need not be open."""
        path = f"/v1/councils/{match.council}"
        home = next((line for line in self._homes if line.council == match.council), None)
        if match.kind == "ballot.open" and match.open:
            yield from self._list_ballot_answers(self.client.get(f"{path}/ballots/{match.id}", BallotAnswer), home)
        elif home is not None and match.kind in PROPOSAL_KINDS and (match.open or is_exact):
            standing = self.client.get(f"{path}/proposals/{match.id}", ProposalAnswer, newest=0).standing
            is_draft = not match.open or (standing is not None and standing.draft)
            yield OpenQuestion("agreement", match.id, match.title or "", home, home.council, "yes", is_draft=is_draft)
        elif home is not None and match.kind in ("motion.move", "council.request"):
            yield OpenQuestion("agreement", match.id, "", home, home.council, "yes")

    def _list_ballot_answers(self, ballot: BallotAnswer, home: CouncilLine | None) -> Iterator[OpenQuestion]:
        if not ballot.takes_votes or ballot.drawn or ballot.endorsement is not None:
            return
        if ballot.part_of is not None and ballot.part_of.ballot in self._passed.get(ballot.council, ()):
            return  # Its question is offered instead.
        title = ballot.title or ""
        how = "" if ballot.secret else ballot.question.how
        if home is not None and any(vote.voter.membership in self._signers[home.council] for vote in ballot.votes):
            reverses = find_reversed_question(ballot)
            yield OpenQuestion("vote", ballot.ballot, title, home, ballot.council, how, reverses=reverses)
        for below in self._voting_homes if any(vote.seat is not None for vote in ballot.votes) else []:
            if ballot.ballot in self._passed[below.council]:
                continue
            parent = self._find_way_up(below.council, ballot.council)
            is_reached = parent is not None or (ballot.question.options and below.council != ballot.council)
            item = fetch_answerable(self.client, below.council, ballot.ballot) if is_reached else None
            if item is None:
                continue
            question = OpenQuestion("instruction", ballot.ballot, title, below, ballot.council, how, parent)
            if item.route is not None and (item.route.is_shared or parent != ballot.council):
                yield replace(question, parent=item.route.parent, tally=self._fetch_tally(below, ballot.ballot))
            elif parent is not None:
                parent = item.through or parent  # That answer also goes to any seat of the commune's own.
                is_by_vote = parent == ballot.council and self._instructs_by_vote(below)
                yield replace(question, kind="tier vote" if is_by_vote else "instruction", parent=parent)

    def _fetch_tally(self, home: CouncilLine, ballot: str) -> TallyStanding | None:
        standing = fetch_standing(self.client, home.council, ballot)
        return None if standing is None else standing.tally

    @cached_property
    def _passed(self) -> dict[str, set[str]]:
        """The id of each council in which these people vote -> the ids of the votes that tellers are passing to it."""
        ids = [home.council for home in self._voting_homes]
        return {id: {one.id for one in fetch_passed_lines(self.client, id)} for id in ids}

    def _find_passed(self, query: str) -> Iterator[OpenQuestion]:
        here = {line.council for line in self.councils}
        for home in self._voting_homes:
            for line in fetch_passed_lines(self.client, home.council, query) if self._passed[home.council] else ():
                item = fetch_answerable(self.client, home.council, line.id)
                if item is None or item.passed is None or self._is_bound(home, item):
                    continue
                kind: QuestionKind = "tier vote" if item.passed.by_vote else "instruction"
                origin = next(id for id in (item.council, item.passed.parent, home.council) if id in here)
                how = " | ".join(item.passed.choices)
                yield OpenQuestion(kind, item.id, item.title or "", home, origin, how, item.passed.parent, passed=item)

    def _find_lists(self, query: str) -> Iterator[OpenQuestion]:
        """Yield a vote with options that only a teller reports, or for which the node will say that it is too late."""
        for home in (one for one in self._voting_homes if self._list_parents(one.council)):
            item = find_list_item(self.client, home.council, query)
            if item is not None and item.route is not None and (item.reported_by or item.route.is_shared):
                parent = item.route.parent
                how = item.route.question.how
                question = OpenQuestion("instruction", item.id, item.title or "", home, parent, how, parent)
                yield replace(question, reported=item) if item.reported_by else question

    def _is_bound(self, home: CouncilLine, item: AskedItem) -> bool:
        """Return whether these people could only answer as delegates of councils that have their own answer."""
        return item.passed is not None and self._signers[home.council].keys() <= set(item.passed.bound)

    def _list_parents(self, council: str) -> list[str]:
        mandates = self.client.get(f"/v1/councils/{council}/mandates", list[MandateAnswer])
        return [mandate.parent for mandate in mandates if mandate.here]

    def _find_way_up(self, council: str, top: str) -> str | None:
        """Return the parent of a council that is `top`, or has a seat there. None if there is none."""
        parents = self._list_parents(council)
        return top if top in parents else next((one for one in parents if top in self._list_parents(one)), None)

    def _instructs_by_vote(self, line: CouncilLine) -> bool:
        from folkmoot_protocol.council.rules import get_rules

        charter = self.client.get(f"/v1/councils/{line.council}/charter", CharterAnswer).charter
        if not charter.get("endorsement") or not get_rules(charter["rules"]).delegates_only_propose:
            return False
        return any(one.sits for one in self._rolls[line.council])

    @cached_property
    def _approvals(self) -> list[tuple[CouncilLine, EndorsementAnswer]]:
        """The decisions from above that these people's councils can approve now, without passing them on."""
        approvals = []
        for home in self._voting_homes:
            if not self._list_parents(home.council):
                continue
            for row in self.client.get(f"/v1/councils/{home.council}/endorsements", EndorsementsAnswer).asked:
                if not row.passes and row.endorsement.end is not None:
                    approvals.append((home, row.endorsement))
        return approvals

    def _find_approvals(self, query: str, ballots: set[str]) -> Iterator[OpenQuestion]:
        """Yield the approvals that `query` names, or whose ballot is among the ids `ballots`."""
        named = find_by_title([text for _, text in self._approvals], query, list_approval_titles, list_approval_ids)
        for home, text in self._approvals:
            if text.ballot is not None and (text in named or text.ballot in ballots):
                yield OpenQuestion(
                    "approval", text.ballot, list_approval_titles(text)[0], home, text.council, text.choices
                )

    def _find_motions(self, query: str) -> Iterator[OpenQuestion]:
        for home in self._homes:
            for motion in find_motions(self.client, home.council, query):
                if motion.open:
                    yield OpenQuestion("agreement", motion.id, motion.title or "", home, home.council, "yes")


def find_motions(client: Client, council: str, query: str) -> list[Resolved]:
    """List a council's open motions whose words `query` names. If there are none, list those that are not open."""
    motions = [] if is_copied_id(query) else client.get(f"/v1/councils/{council}/motions", list[MotionAnswer])
    # Texts and answers to the federation are found under their own titles, where yes means something else.
    plain = [one for one in motions if one.kind not in ("adopt", "instruct")]

    def search(among: list[MotionAnswer]) -> list[MotionAnswer]:
        return find_by_title(among, query, lambda one: [one.effect_title, one.words])

    return [
        Resolved(
            id=one.motion,
            council=council,
            kind="motion.move",
            title=one.effect_title or one.words,
            author=one.mover.name,
            time=one.time,
            open=one.state == "open",
        )
        for one in search([one for one in plain if one.state == "open"]) or search(plain)
    ]


def fetch_answerable(client: Client, council: str, ballot: str) -> AskedItem | None:
    """Return a ballot above a council, with its members' deadline and whom they bind.
    None if they cannot answer now.
    """
    item = fetch_asked_item(client, council, ballot)
    return item if item is not None and item.binds is not None else None
