"""One question in a region, and what people can do about it. An act that is impossible at the moment does nothing."""

from operator import itemgetter
from typing import Final

from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import list_forms, open_planned_ballot, sign, sign_motion
from tests.life.predictions.terminal import build_listing
from tests.life.tiers.councils import Tier
from tests.life.tiers.district_answers import answer_as_delegate, answer_as_member, answer_in_commune, open_vote
from tests.life.tiers.head_counts import report_head_counts
from tests.life.tiers.passed_votes import open_answer_ballots
from tests.life.tiers.region import Region
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, build_adoption
from tests.support.councils.small_councils import Person

TITLE: Final = "Winter tariff"
FIRST_WORDS: Final = "A unit costs twelve cents."
SUGGESTED_WORDS: Final = "A unit costs nineteen cents."
KINDS: Final = ("vote", "text", "voted text")
"""A plain yes-or-no vote, a text to which delegates agree by signatures, and one on which they vote."""
CHOICES: Final = {"y": "yes", "n": "no", "a": "abstain"}


class Story:
    """A question of `origin`, with a record of what people did. Mill is the commune whose members read.

    on_laptop: whether they read on a node that has only the logs of Mill and North.
    versions: the ids of the text's wordings, the latest last.
    vote: the id of the delegates' vote.
    draft: the id of the reader's suggestion in Mill.
    agreed: the member councils whose delegates have agreed to the latest wording, each with that signature.
    answers: each member's last answer, by her name and by whether she was asked to endorse.
    votes: for each council, its delegate's name and her vote in the council above it.
    """

    def __init__(self, region: Region, origin: str, kind: str, *, on_laptop: bool = False) -> None:
        self.region = region
        self.kind = kind
        self.on_laptop = on_laptop
        self.home = region.communes[0]
        self.origin = next(one for one in region.tiers if one.name == origin)
        self.district = self.home.above
        self.reader = self.home.people[1]
        self.versions = list[bytes]()
        self.vote = b""
        self.draft = b""
        self.agreed = dict[Tier, bytes]()
        self.answers = dict[tuple[str, bool], str]()
        self.votes = dict[Tier, tuple[str, str]]()
        self._earlier_ballots = {id for tier in region.tiers for id in tier.council.ballot_box.ballots}
        member = self.home.council.head.persons()[self.reader.key]
        for node in (region.top.name, "hall"):
            sign(self.home, self.reader, "node.enrol", build_listing(member, node))

    @property
    def words(self) -> str:
        return SUGGESTED_WORDS if self.versions[1:] else FIRST_WORDS

    def find_endorsement(self, tier: Tier) -> Ballot | None:
        """Return the ballot in which a federation asks its member councils about the text."""
        ballots = tier.council.ballot_box.ballots.values()
        return next((one for one in ballots if one.body.endorses in self.versions), None)

    def find_vote(self) -> Ballot | None:
        return self.origin.council.ballot_box.ballots.get(self.vote)

    def list_ballots(self, tier: Tier) -> list[Ballot]:
        """List a council's ballots on the question. The story opens no others."""
        return [one for id, one in tier.council.ballot_box.ballots.items() if id not in self._earlier_ballots]

    def _find_next_end(self) -> tuple[Tier, int] | None:
        """Return the next deadline of any ballot, with the council that holds it."""
        ends = [
            (tier, one.current.deadline)
            for tier in self.region.tiers
            for one in tier.council.ballot_box.running.values()
        ]
        return min(ends, key=itemgetter(1), default=None)

    async def wait(self, span: int = 0) -> None:
        """Let `span` ms pass, and then the nodes pass questions down, and answers and head counts up."""
        await self.region.wait(span)
        for district in self.region.top.below:
            await open_answer_ballots(self.region, district)
        await self.region.wait()
        await report_head_counts(self.region)

    def _can_agree(self) -> bool:
        is_decided = self.versions and self.versions[0] in self.origin.council.head.adopted
        return self.kind == "text" and not is_decided

    def _build_adoption(self) -> dict[str, object]:
        return build_adoption(self.versions[0]) | {"version": self.versions[-1]}

    async def begin(self) -> None:
        """Let the first delegate open the vote, or write the text and agree to it."""
        origin = self.origin
        author = origin.list_acting()[0]
        if self.kind == "vote":
            self.vote = open_vote(origin, 9, PLAIN, TITLE)
            return
        self.versions.append(sign(origin, author, "proposal.open", {"title": 0, "text": 1}, texts=(TITLE, FIRST_WORDS)))
        await self.agree(origin.below[0].name)

    async def agree(self, *names: str) -> None:
        """Let the delegates of these councils, or else of all, agree to the latest wording."""
        for tier in self.origin.below:
            is_asked = tier not in self.agreed and (tier.name in names or not names)
            if self._can_agree() and is_asked and (who := tier.find_delegate()):
                self.agreed[tier] = sign_motion(self.origin, [who], self._build_adoption(), self.versions[-1])

    async def suggest(self) -> None:
        """Let the reader suggest other words for the text."""
        self.draft = self._write_suggestion(self.home, self.reader)

    def _write_suggestion(self, tier: Tier, who: Person) -> bytes:
        draft = sign(tier, who, "proposal.open", {"title": 0, "text": 1}, texts=(TITLE, SUGGESTED_WORDS))
        sign(tier, who, "talk.draft", {"on": draft, "draft": True}, draft)
        sign(tier, who, "talk.about", {"council": self.versions[0], "on": draft}, draft)
        return draft

    async def amend(self) -> None:
        """Let the delegates take the suggestion up, and the last of them propose its words."""
        first = self.versions[0]
        who = self.home.find_delegate()
        if not (who and self.draft) or self.vote or first in self.origin.council.head.adopted:
            return
        if self.origin is not self.district:
            self._write_suggestion(self.district, who)
        sign(self.origin, who, "proposal.suggest", {"on": first, "text": 0}, first, texts=(SUGGESTED_WORDS,))
        body = {"proposal": first, "replaces": first, "text": 0}
        self.versions.append(sign(self.origin, who, "proposal.amend", body, first, texts=(SUGGESTED_WORDS,)))
        for assent in self.agreed.values():  # Only she has agreed so far. Her phone withdraws that.
            sign(self.origin, who, "motion.withdraw", {"assent": assent}, assent)
        self.agreed.clear()
        await self.agree(self.origin.below[0].name)

    async def put_to_vote(self) -> None:
        """Let the time for discussion pass, and a delegate open a vote on the latest wording."""
        await self.wait(3 * DAY)
        text = self.versions[-1]
        terms = {"proposal": self.versions[0], "pins": [text], "effect": self._build_adoption()}
        body = {"title": 0, "question": PLAIN, "deadline": self.region.now + 9 * DAY, **terms}
        plan = {"needs": [*map(format_operation_id, self.versions)], "texts": [TITLE]}
        self.vote = open_planned_ballot(self.origin, self.origin.list_acting()[-1], body, plan)

    async def answer(self, commune: str, choices: str) -> None:
        """Let a commune's members answer what they are asked. choices: a letter for each, or `-` for silence."""
        tier = next(one for one in self.region.communes if one.name == commune)
        if tier not in self.origin.list_communes():
            return
        for who, letter in zip(tier.people[::-1], choices, strict=False):
            if letter != "-":
                await self._answer_as_member(tier, who, CHOICES[letter])

    async def _answer_as_member(self, commune: Tier, who: Person, choice: str) -> None:
        ballot = self.find_endorsement(commune.above) or self.find_vote()
        if ballot is None or ballot.final is not None or (ballot.endorsing and choice == "abstain"):
            return
        signed = len(commune.world.said)
        if ballot.council == commune.above.council.id:
            await answer_in_commune(self.region, who, ballot.id, choice)
        elif commune.above.council.ballot_box.running:
            await answer_as_member(self.region, who, ballot.id, choice)
        if len(commune.world.said) > signed:  # She signs nothing for an answer that her commune has decided.
            self.answers[who.name, ballot.endorsing] = choice

    async def cast(self, council: str, letter: str) -> None:
        """Let a council's delegate vote in the delegates' vote, or in her district on its answer."""
        tier = next(one for one in self.region.tiers if one.name == council)
        who = tier.find_delegate()
        vote = self.find_vote()
        if who is None or vote is None or vote.final is not None or tier in self.votes:
            return
        if tier.above is self.origin:
            body = {"ballot": vote.id, "revision": 0, "choice": CHOICES[letter]}
            sign(self.origin, who, "ballot.cast", body, vote.id)
        elif self.origin in tier.list_above() and await self._is_asked_in_district(who, tier.above):
            await answer_as_delegate(self.region, who, vote.id, CHOICES[letter])
        else:
            return
        self.votes[tier] = who.name, CHOICES[letter]

    async def _is_asked_in_district(self, who: Person, district: Tier) -> bool:
        page = await self.region.read(who, f"/question/{format_operation_id(self.vote)}", district)
        return bool(list_forms(page, "answerThroughTier"))

    async def recall(self, commune: str) -> None:
        tier = next(one for one in self.region.communes if one.name == commune)
        if who := tier.find_delegate():
            tier.set_term(None)
            await self.region.enact(tier, {"kind": "recall", "parent": tier.above.council.id, "person": who.key})

    async def count(self) -> None:
        """Let the next deadline pass."""
        if found := self._find_next_end():
            await self.wait(found[1] + HOUR - self.region.now)

    async def oversleep(self) -> None:
        """Let the next deadline pass while its teller is switched off, which extends the ballot."""
        if found := self._find_next_end():
            tier, deadline = found
            await self.wait(max(0, deadline - HOUR - self.region.now))
            tier.world.clock += 3 * HOUR

    async def finish(self) -> None:
        while self._find_next_end():
            await self.count()

    async def rest(self) -> None:
        await self.wait(7 * DAY)
