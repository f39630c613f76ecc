"""Steps, as text and drawn from a seed. An order reads like `Bruno apply ash pin, Bruno grant`."""

from dataclasses import dataclass

from .councils import COUNCILS
from .record import PINS

_CHANCES = {"pin": 0.35, "lose": 0.15, "open": 0.15, "return": 0.3, "off": 0.4}
_OPTIONS = {
    "apply": ("pin", "lose", "open", "return"),
    "renew": ("pin", "lose", "open"),
    "type_words": ("pin", "lose", "open"),
    "press": ("lose",),
    "sign_out": ("off",),
}
_WEIGHTS = {
    "apply": 3,
    "renew": 3,
    "type_words": 3,
    "press": 5,
    "grant": 10,
    "withdraw": 3,
    "sign_in": 2,
    "write_down": 6,
    "sign_out": 4,
    "forget": 2,
    "leave": 2,
    "look_around": 0.4,
    "pause": 0.6,
}
_IN_A_COUNCIL = ("apply", "renew", "leave")


@dataclass(frozen=True)
class Step:
    """One thing that a person does, or that the members do about her.

    options: a council, and any of `pin` (she chooses one), `lose` (the response is lost), `open` (she fills in the form
    and walks away), `return` (she applies with the words of a former membership) and `off` (the server is off when she
    presses).
    """

    who: str
    action: str
    options: tuple[str, ...] = ()

    @property
    def council(self):
        return "ash" if "ash" in self.options else "mill"

    def __str__(self):
        return " ".join([self.who, self.action, *self.options])


def parse_order(text):
    parts = [one.split() for one in text.split(",")]
    return [Step(who, action, tuple(options)) for who, action, *options in parts]


def format_order(steps):
    return ", ".join(map(str, steps))


def draw_step(random, is_possible):
    """Draw one of the steps for which `is_possible` is true."""
    candidates = []
    for who in PINS:
        for action in _WEIGHTS:
            places = [(one,) for one in COUNCILS] if action in _IN_A_COUNCIL else [()]
            candidates += [Step(who, action, place) for place in places]
    possible = list(filter(is_possible, candidates))
    (step,) = random.choices(possible, [_weigh(one) for one in possible])
    options = [one for one in _OPTIONS.get(step.action, ()) if random.random() < _CHANCES[one]]
    return Step(step.who, step.action, (*step.options, *options))


def _weigh(step):
    # Most faults need two people in one council.
    return _WEIGHTS[step.action] * (0.4 if step.council == "ash" else 1)
