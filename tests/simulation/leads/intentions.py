"""What a commune's members meant by their answers and votes, and which answer should lead. This reads no log."""

from collections import Counter, defaultdict
from fractions import Fraction


class Intentions:
    """The members, by name, and what each of them has said about one question."""

    def __init__(self, members, *, needs_two_thirds):
        self.members = set(members)
        self.needs_two_thirds = needs_two_thirds
        self.away = set()
        self.given = defaultdict(set)
        """A member -> her present choices. She has two if her devices disagree."""
        self.ever = defaultdict(set)
        """A choice -> all who ever gave it, or voted for it."""
        self.against = defaultdict(set)
        """A choice -> those who voted against giving it."""

    def answer(self, name, choices):
        self.given[name] = set(choices)
        for choice in choices:
            self.ever[choice].add(name)

    def vote_against(self, name, choice):
        self.against[choice].add(name)
        self.given[name].discard(choice)

    def list_sides(self):
        """Map each member who has exactly one choice, other than `abstain`, to that."""
        clear = {name: min(choices) for name, choices in self.given.items() if len(choices) == 1}
        return {name: choice for name, choice in clear.items() if name in self.members and choice != "abstain"}

    def find_lead(self):
        """Return the choice that leads if the commune can have a lead, or None."""
        sides = self.list_sides()
        fewest = max(3, Fraction(len(self.members - self.away), 6))
        for choice, size in Counter(sides.values()).items():
            share = Fraction(size, len(sides.keys() | (self.against[choice] & self.members)))
            is_enough = share >= Fraction(2, 3) if self.needs_two_thirds else share > Fraction(1, 2)
            if size >= fewest and is_enough:
                return choice
        return None
