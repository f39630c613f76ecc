"""What a story has to end with, judged from a diary of what people decided. It shares no code with the count."""

from collections import Counter, defaultdict


class BrokenLaw(AssertionError):
    """law: its name in README.md."""

    def __init__(self, law, details):
        super().__init__(f"{law}: {details}")
        self.law = law


class Diary:
    """What the members of each tier answered in time, and what their delegates voted for."""

    def __init__(self, story):
        self._story = story
        self._answers = defaultdict(dict)
        self._supporters = defaultdict(set)

    def note_answer(self, at, tier, commune, choice):
        """choice: None for a split vote, which takes an earlier answer back."""
        self.note_support(tier, [commune], choice)
        if at < self._story.get_deadline(tier):
            self._answers[tier][commune] = choice

    def note_support(self, tier, members, choice):
        self._supporters[tier, choice].update(members)

    def _count_voters(self, tier):
        return self._story.count_seats(tier) + (tier == 0 and self._story.founder_stays)

    def find_majority(self, tier):
        """Return the answer of more than half of a tier's voting members, or None if the guarantee promises nothing."""
        if not self._story.has_time(tier):
            return None
        answers = Counter(self._answers[tier].values())
        if tier:
            answers[self.find_majority(tier - 1)] += 1
        return next((one for one, count in answers.items() if one and 2 * count > self._count_voters(tier)), None)

    def check_answer(self, tier, given):
        """Check the instruction that a tier has given when its parent's deadline comes."""
        self.check_vote(tier, given)
        supporters = self._supporters[tier, given] | ({2} if tier else set())  # A tier's own delegates may be for it.
        if given is not None and 2 * len(supporters) <= self._count_voters(tier):
            raise BrokenLaw("no minority", f"tier {tier} is bound to {given!r} by its members {sorted(supporters)}")

    def check_vote(self, tier, counted):
        """Check what the next tier has counted for one."""
        expected = self.find_majority(tier)
        if expected is not None and counted != expected:
            raise BrokenLaw("guarantee", f"most of tier {tier} answered {expected!r}, but its vote is {counted!r}")
