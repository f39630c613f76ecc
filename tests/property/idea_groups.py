"""Random groups with opposing camps that answer an idea question, for tests."""

from collections.abc import Mapping
from random import Random

from folkmoot.features.ideas.order import order_ideas
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice
from folkmoot_protocol.ids import Membership

__all__ = ["Marks", "random_answers"]

Marks = Mapping[bytes, dict[Membership, AnswerChoice]]

_IDEAS_PER_PAGE = 12
"""The number of ideas that a page shows at once to someone who judges them."""
_MAX_MARKS = 6
"""The highest number of ideas on a page for which someone presses a button. With "Done" she accepts the others."""


def random_answers(people: int, ideas: int, order: Random) -> Marks:
    """Return the answers of a random group to an idea question: idea -> member -> mark.

    People have positions on a plane, in groups. Ideas are close to their authors, and more or less good. The farther
    someone is from an idea, the harder it is for her to accept. Ideas come over time; everyone judges them once, and
    most people once more.
    """
    camps = [(order.gauss(0, 1.1), order.gauss(0, 1.1)) for _ in range(max(2, min(5, people // 8 + 1)))]
    positions = [
        (x + order.gauss(0, 0.5), y + order.gauss(0, 0.5)) for x, y in (order.choice(camps) for _ in range(people))
    ]
    resistance = {bytes([idea]) * 32: _draw_resistance(positions, order) for idea in range(ideas)}
    added_at = {idea: 0.7 * order.random() for idea in resistance}
    visits = [(0.8 * order.random(), who) for who in range(people)]
    visits += [(0.8 + 0.2 * order.random(), who) for who in range(people) if order.random() < 0.6]
    marks: dict[bytes, dict[Membership, AnswerChoice]] = {idea: {} for idea in resistance}
    for time, who in sorted(visits):
        me, existing = Membership(bytes([who])), {idea: marks[idea] for idea in marks if added_at[idea] <= time}
        shown, more = order_ideas(existing, {one for by_member in existing.values() for one in by_member})
        new = [idea for idea in (*shown, *sorted(more, key=lambda idea: len(marks[idea]))) if me not in marks[idea]]
        strong = sorted(new[:_IDEAS_PER_PAGE], key=lambda idea: -abs(resistance[idea][who] - 4.6))[:_MAX_MARKS]
        for idea in new[:_IDEAS_PER_PAGE]:
            marks[idea][me] = (
                "if need be"
                if idea not in strong or 3 < resistance[idea][who] <= 6
                else "yes"
                if resistance[idea][who] <= 3
                else "no"
            )
    return marks


def _draw_resistance(positions: list[tuple[float, float]], rng: Random) -> list[int]:
    """Return how hard it is for the person at each position to accept a new idea, from 0 to 10."""
    pull, quality, (x, y) = 0.7 * rng.random(), 3 * rng.random(), rng.choice(positions)
    x, y = (one * (1 - pull) + rng.gauss(0, 0.3) for one in (x, y))
    distances = [((px - x) ** 2 + (py - y) ** 2) ** 0.5 for px, py in positions]
    return [min(10, max(0, round(3.2 * distance - quality + rng.gauss(0, 0.8)))) for distance in distances]
