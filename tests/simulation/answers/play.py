"""Play one story on real tellers' tasks, and check the laws."""

from random import Random
from typing import NamedTuple
from unittest.mock import patch

import trio
import trio.testing

from folkmoot.engine.councils.passed_questions import TIER_TITLE
from folkmoot.engine.councils.question_words import QuestionWords, format_words, read_carried_words
from folkmoot.engine.federation import teller_messages
from folkmoot.views.queries.federation import implied_answers
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness
from tests.support.federations.answering_tiers import (
    MINUTE,
    REPORT_DELAY,
    TEXT,
    TITLE,
    build_instruction,
    found_tiers,
    run_tower,
    seat_tiers,
)
from tests.support.replication.memory_network import create_folder
from tests.vectors.council_histories import run_tellers

from .laws import BrokenLaw, Diary
from .stories import AT_ONCE, CHOICES, Answer, Defiance, Motion, Rival

_INVENTED = b"i" * 32


class Ending(NamedTuple):
    """promised: what the guarantee says that the top counts, or None."""

    promised: str | None
    counted: str | None


class _Deadline(NamedTuple):
    """The last moment at which a tier's answer can reach its parent."""

    at: int
    tier: int


def play_story(story):
    """Return the `Ending`. Raises `BrokenLaw`."""
    with (
        create_folder() as folder,
        patch.object(teller_messages, "token_bytes", Random(0).randbytes),
        patch("trio._core._run._ALLOW_DETERMINISTIC_SCHEDULING", new=True),
        patch("trio._core._run._r", Random(0)),
    ):
        try:
            return trio.run(_play, story, folder, clock=trio.testing.MockClock())
        except ExceptionGroup as group:
            raise group.exceptions[0] from None


async def _play(story, folder):
    terms = [{"notice": story.notice * 3600, "rules": story.rules} for _ in range(story.top + 1)]
    if story.liar is not None:
        terms[story.liar[0]]["liar"] = story.liar[1]
    tiers = found_tiers(*terms)
    old = _hold_own_vote(tiers[-1].world, story.notice * HOUR + HOUR)
    has_old = any(isinstance(step, Rival) and step.about == "old" for step in story.steps)
    seat_tiers(tiers, story.communes, founder_stays=story.founder_stays, old_question=old if has_old else None)
    async with run_tower(folder, tiers) as tower:
        return await _Play(story, tower, old).run()


def _hold_own_vote(world, lasts, **more):
    """Let a council's only member open a ballot and say yes, and its teller count it. Return its id."""
    body = {"title": 0, "epoch": world.council.head.digest, "question": PLAIN, "deadline": world.clock + lasts}
    ballot = world.say(world.founder, "ballot.open", body | more, texts=("?",))
    tellers = [TellerTasks(world.council, world.teller.seed, EarlyWitness())]
    run_tellers(world, tellers, 1)
    world.say(world.founder, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,))
    run_tellers(world, tellers, (lasts + HOUR) // 1000)
    assert world.council.ballot_box.ballots[ballot].final is not None
    return ballot


class _Play:
    def __init__(self, story, tower, old):
        self._story = story
        self._tower = tower
        self._old = old
        self._diary = Diary(story)
        self._start = tower.now
        self._retitled = []
        self._question = tower.ask(story.hours * HOUR, question={"rule": story.rule})
        self._words = QuestionWords(tower.top.name, TITLE, "", TEXT)

    async def run(self):
        story, tower = self._story, self._tower
        if story.is_too_short():
            await tower.wait()
            if tower.top.is_accepted(self._question):
                raise BrokenLaw("guarantee", f"a vote of {story.hours} hours was accepted above a middle tier")
            return Ending(None, None)
        deadlines = [_Deadline(story.get_deadline(tier + 1) - 1, tier) for tier in range(story.top)]
        for step in sorted([*story.steps, *deadlines], key=lambda step: step.at):
            if step.at != AT_ONCE:
                await tower.wait(max(0, self._start + step.at * HOUR + 30 * MINUTE - tower.now))
            await self._take(step, tower.tiers[step.tier])
        await tower.wait(self._start + story.hours * HOUR + DAY - tower.now)
        counted = tower.count(self._question)
        self._diary.check_vote(story.top - 1, counted)
        for tier in tower.tiers[:-1]:
            if tier.find_answer(self._old) or tier.find_answer(_INVENTED):
                raise BrokenLaw("no question", f"{tier.name} has answered a question that no one is asking")
        if story.rules == NEWEST_RULES and any(tier.is_accepted(id) for tier, id in self._retitled):
            raise BrokenLaw("words", "the communes' answers count under a title that a delegate has chosen")
        return Ending(self._diary.find_majority(story.top - 1), counted)

    async def _take(self, step, tier):
        match step:
            case Answer():
                self._answer(step, tier)
            case Defiance():
                self._defy(step, tier)
            case Rival():
                self._open_rivals(step, tier)
            case Motion():
                await self._move(step, tier)
            case _Deadline():
                self._diary.check_answer(step.tier, tier.find_answer(self._question))

    def _is_asked(self, place):
        """Return whether the communes of a tier can read the question in its log."""
        tier = self._tower.tiers[place]
        if self._story.rules != NEWEST_RULES:
            return True  # Older rules carry no words, but are not to fail for that alone.
        ballots = tier.list_answer_ballots(self._question)
        shown = {read_carried_words(tier.service, one).words for one in ballots if one.body.text is not None}
        if shown != {self._words} and (shown or self._story.has_time(place)):
            raise BrokenLaw("words", f"the communes of tier {place} are shown {shown or 'nothing'}")
        return bool(shown)

    def _answer(self, step, tier):
        if not self._is_asked(step.tier):
            return
        effect = build_instruction(tier, self._question, step.choice)
        if step.choice is None:
            effect["split"] = [[1, 2, choice] for choice in CHOICES[self._story.rule][:2]]
        for number in step.communes:
            if step.by_ballot:
                _hold_own_vote(tier.communes[number], HOUR, effect=effect)
            else:
                tier.decide_in_commune(number, effect)
            self._diary.note_answer(step.at, step.tier, number, step.choice)

    def _defy(self, step, tier):
        self._diary.note_support(step.tier, step.voters, step.choice)
        if tier is self._tower.top:
            tier.cast(self._question, step.choice, step.voters)
        for ballot in tier.list_answer_ballots(self._question):
            tier.cast(ballot.id, "yes" if _get_choice(ballot) == step.choice else "no", step.voters)

    def _list_rival_effects(self, step, tier):
        (parent,) = tier.parents
        if step.about == "answer ballots":
            ballots = parent.list_answer_ballots(self._question)
            votes = {one.id: "yes" if _get_choice(one) == step.choice else "no" for one in ballots}
            return [build_instruction(parent, ballot, vote) for ballot, vote in votes.items()]
        ballot = {"question": self._question, "old": self._old, "invented": _INVENTED}[step.about]
        choice = step.choice if step.about == "question" else "yes"
        return [build_instruction(parent, ballot, choice)] * step.copies

    def _open_rivals(self, step, tier):
        usual = self._start + self._story.get_deadline(step.tier) * HOUR
        soonest = self._tower.now + self._story.notice * HOUR + REPORT_DELAY * 3 // 4
        deadline = {"usual": usual, "sooner": usual - HOUR, "later": usual + 20 * HOUR, "at once": soonest}[step.ends]
        texts = {
            "true words": [format_words(self._words)],
            "false words": [format_words(self._words._replace(text="It is a gift."))],
        }.get(step.lie, [])
        opener = None if step.lie else step.voters[0]
        if step.about == "question":
            self._diary.note_support(step.tier, step.voters, step.choice)
        if step.about == "question" and opener is not None:
            effect = build_instruction(tier.parents[0], self._question, step.choice)
            self._retitled.append((tier, tier.open(opener, usual, "Sell the hall?", effect=effect)))
        for effect in self._list_rival_effects(step, tier):
            ballot = tier.open(opener, deadline, TIER_TITLE, *texts, question={"rule": step.rule}, effect=effect)
            if ballot in tier.council.ballot_box.ballots:  # The rules refuse a deadline that has passed.
                tier.cast(ballot, "agree" if step.rule == "consent/1" else "yes", step.voters)

    async def _move(self, step, tier):
        tiers = self._tower.tiers
        earlier = {id for one in tiers for id in one.council.ballot_box.ballots}
        tier.agree(build_instruction(tier.parents[0], self._question, step.choice), range(len(tier.seats)))
        await self._tower.wait(5 * MINUTE)
        for place, number in step.endorsers:
            parent = tiers[place]
            for ballot in parent.council.ballot_box.running.values():
                if ballot.endorsing and ballot.accepted() and ballot.id not in earlier:
                    self._endorse(parent, number, ballot)
                    self._diary.note_answer(step.at, place, number, step.choice)

    def _endorse(self, parent, number, ballot):
        parent.decide_in_commune(number, build_instruction(parent, ballot.id, "yes"))
        implied = implied_answers.find_implied_answer(parent.service, ballot)
        if implied is not None:
            parent.decide_in_commune(number, implied.data())


def _get_choice(ballot):
    return ballot.body.effect["split"][0][2]
