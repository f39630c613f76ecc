"""The stories as plain data, and how a seed draws one.

Tiers are numbered from the lowest federation. Above it, each has two communes (0 and 1) and the tier below (2). `at` is
the number of hours since the top's vote was opened. Steps happen half an hour later, and so never at a deadline.
"""

from dataclasses import dataclass
from random import Random
from typing import NamedTuple

from folkmoot_protocol.council.charter import NEWEST_RULES

MARGIN_HOURS = 36
CHOICES = {"majority-simple/1": ("yes", "no", "abstain"), "consent/1": ("agree", "disagree", "abstain", "block")}
RIVAL_RULES = ("majority-absolute/1", "majority-simple/1", "consent/1")
AT_ONCE = -1
"""The time of a step that comes before any teller has reacted to the vote."""


class Answer(NamedTuple):
    """Communes answer the question. choice: None to split their vote."""

    at: int
    tier: int
    communes: tuple[int, ...]
    choice: str | None
    by_ballot: bool = False


class Defiance(NamedTuple):
    """Delegates vote for one answer and against all others: in the tellers' ballots, or at the top in its vote."""

    at: int
    tier: int
    voters: tuple[int, ...]
    choice: str


class Rival(NamedTuple):
    """A delegate opens a ballot of her own to instruct, and `voters` vote for it.

    about: `question`, the parent's `answer ballots`, an `old` question, or an `invented` one.
    ends: at the `usual` time, `sooner`, `later`, or `at once`, which is as soon as the notice allows.
    lie: if the lying teller opens it instead, whether it has `true words`, `false words` or `no words`.
    """

    at: int
    tier: int
    voters: tuple[int, ...]
    choice: str
    about: str = "question"
    ends: str = "usual"
    rule: str = RIVAL_RULES[0]
    copies: int = 1
    lie: str | None = None


class Motion(NamedTuple):
    """All delegates move to instruct. endorsers: `(tier, commune)` of those who say yes when they are asked."""

    at: int
    tier: int
    choice: str
    endorsers: tuple[tuple[int, int], ...]


@dataclass(frozen=True)
class Story:
    """A vote at the top, and what people do until it ends. Delegates forget whatever no step has.

    height: the number of tiers, with that of the communes.
    communes, founder_stays: the members of the lowest federation.
    hours, notice: the length of the vote, and every tier's notice, in hours.
    liar: the tier with four tellers, and how one of them behaves.
    """

    steps: tuple[Answer | Defiance | Rival | Motion, ...] = ()
    height: int = 3
    communes: int = 5
    hours: int = 240
    notice: int = 72
    rule: str = "majority-simple/1"
    founder_stays: bool = False
    liar: tuple[int, str] | None = None
    rules: str = NEWEST_RULES

    @property
    def top(self):
        return self.height - 2

    def count_communes(self, tier):
        return 2 if tier else self.communes

    def count_seats(self, tier):
        return 3 if tier else self.communes

    def get_deadline(self, tier):
        return self.hours - MARGIN_HOURS * (self.top - tier)

    def is_too_short(self):
        """Return whether the top's tellers have to decline the vote."""
        return self.top > 0 and self.notice >= 72 and self.hours < 120

    def has_time(self, tier):
        """Return whether the vote is long enough for a tier's notice."""
        return self.get_deadline(tier) > self.notice


def draw_story(seed):
    random = Random(seed)
    height = random.choice((3, 3, 4, 4, 5))
    notice = random.choice((0, 72, 72))
    spare = random.choice((-2, 4, 4, 60, 60, 90, 90, 200) if notice else (24, 150, 260))
    has_liar = random.random() < 0.25
    frame = {
        "height": height,
        "communes": random.choice((3, 4) if has_liar else (2, 3, 4, 5, 5)),
        "hours": MARGIN_HOURS * (height - 2) + notice + spare,
        "notice": notice,
        "rule": random.choice(list(CHOICES)),
        "founder_stays": random.random() < 0.1,
        "liar": (random.randrange(height - 2), random.choice(("silent", "hides reports"))) if has_liar else None,
    }
    author = _Author(random, Story(**frame))
    return Story(tuple(sorted(author.draw_steps(), key=lambda step: step.at)), **frame)


class _Author:
    """Draws steps. Most communes lean to one answer, and the delegates work for another."""

    def __init__(self, random, story):
        self._random = random
        self._story = story
        self._choices = CHOICES[story.rule]
        self._wish, self._plot = random.sample(self._choices, 2)

    def draw_steps(self):
        story, random = self._story, self._random
        yield Answer(self._draw_time(0, late=0), 0, self._draw_some(story.communes), self._wish, random.random() < 0.3)
        for tier in range(1, story.top):  # The tier below usually decides.
            yield Answer(self._draw_time(tier, late=0), tier, (0,), self._wish)
            if random.random() < 0.7:
                yield Answer(self._draw_time(tier), tier, (1,), self._plot)
        if random.random() < 0.7:
            yield Defiance(self._draw_time(story.top, late=0), story.top, (2,), self._plot)
        if story.liar is not None:
            lie = random.choice(("true words", "false words", "no words"))
            yield self._draw_rival(story.liar[0])._replace(rule=RIVAL_RULES[0], copies=1, lie=lie)
        if not story.notice and random.random() < 0.5:  # A last word, in a ballot that ends before the reports.
            tier = random.randrange(story.top)
            voters = self._draw_some(story.count_seats(tier))
            yield Rival(story.get_deadline(tier), tier, voters, self._plot, ends="at once")
        kinds = (self._draw_change, self._draw_defiance, self._draw_rival, self._draw_motion)
        for draw in random.choices(kinds, (3, 2, 4, 1.5), k=random.randint(1, 2 if story.liar else 5)):
            yield draw(random.choice((0, random.randrange(story.top))))

    def _draw_time(self, tier, late=0.3):
        deadline = self._story.get_deadline(tier)
        if self._random.random() < late:
            return deadline + self._random.choice((0, 5, 30))
        return self._random.choice((0, self._random.randrange(deadline), deadline - 1))

    def _draw_some(self, size):
        count = self._random.choice((size, size, size // 2 + 1, size // 2 + 1, self._random.randint(1, size)))
        return tuple(sorted(self._random.sample(range(size), count)))

    def _draw_change(self, tier):
        choice = self._random.choice((self._plot, self._plot, None, *self._choices))
        communes = self._draw_some(self._story.count_communes(tier))
        return Answer(self._draw_time(tier), tier, communes, choice, self._random.random() < 0.3)

    def _draw_defiance(self, tier):
        return Defiance(self._draw_time(tier, late=0), tier, self._draw_some(self._story.count_seats(tier)), self._plot)

    def _draw_rival(self, tier):
        random = self._random
        return Rival(
            random.choice((AT_ONCE, 0, self._draw_time(tier, late=0.5))),
            tier,
            self._draw_some(self._story.count_seats(tier)),
            self._plot,
            random.choice(("question", "question", "question", "answer ballots", "answer ballots", "old", "invented")),
            random.choice(("usual", "usual", "sooner", "later", "at once")),
            random.choice(RIVAL_RULES),
            random.choice((1, 1, 1, 3)),
        )

    def _draw_motion(self, tier):
        """Communes endorse only while they can still answer. Later, that would be a new decision of theirs."""
        story = self._story
        at = self._draw_time(tier)
        asked = [(below, one) for below in range(tier + 1) for one in self._draw_some(story.count_communes(below))]
        return Motion(at, tier, self._plot, tuple(asked) if at < story.get_deadline(0) else ())
