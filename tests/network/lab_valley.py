"""A common council of communes in the lab, set up with the commands of the guides.

Each commune has one computer and two members: its delegate, who is named after the computer, and `MEMBER`.
"""

import re
from collections.abc import Sequence
from functools import partial
from itertools import count
from typing import Any

import msgspec

from folkmoot.views.messages.ways import describe_single_points
from folkmoot.views.schemas.ways import WaysAnswer

from .lab import Computer, Lab, run_together
from .lab_councils import QUICK, found_common_council, grant_seats, join_parent

MEMBER = "mia"
_NAMES = ("alder", "birch", "cedar", "dale", "elm")


def add_homes(lab: Lab) -> list[Computer]:
    """Add five homes, three of them with random ports."""
    return [lab.add_home(name, random_ports=n % 2 == 0) for n, name in enumerate(_NAMES)]


def agree_at_home(home: Computer, *words: str) -> None:
    """Let both members of a commune type a command, and wait for their decision."""
    home.sign(MEMBER, *words, "-c", home.name.title())
    home.sign(home.name, *words, "-c", home.name.title(), "--wait")


def sign_as_delegate(home: Computer, *words: str) -> Any:
    """Let a commune's delegate type a command in Valley, and return its JSON."""
    return home.sign(home.name, *words, "-c", "Valley", "--json").json


def agree_as_delegates(homes: Sequence[Computer], *words: str) -> None:
    """Let just enough delegates type the same motion in Valley, which needs no connection."""
    *others, last = homes
    for _ in range(sign_as_delegate(last, "motion", *words)["needed"] - 1):
        sign_as_delegate(others.pop(), "motion", *words)


def ask_doctor(home: Computer) -> list[str]:
    """Return what `moot doctor` says about the ways in."""
    return [one["message"] for one in home.moot("doctor", "--json").json["findings"] if one["check"] == "ways"]


class Valley:
    """The common council Valley. The first home founds it and must be reachable; the first four are its tellers.

    options: of `moot council found`, for all councils.
    """

    def __init__(self, homes: Sequence[Computer], *options: str) -> None:
        founder = homes[0]
        self.lab, self.homes, self._numbers = founder.lab, list(homes), count(1)
        way = found_common_council(founder, "Valley", *options)
        self._path = f"/v1/councils/{founder.get('/v1/councils')[0]['council']}"

        def apply(home: Computer) -> None:
            home.sign(home.name, "council", "found", "--name", home.name.title(), *QUICK, *options, home.name, MEMBER)
            join_parent(home.name.title(), way, "Valley", [(home, home.name), (home, MEMBER)])

        run_together([partial(apply, home) for home in homes])
        grant_seats(founder, "Valley", *(home.name.title() for home in homes))
        founder.sign(founder.name, "leave", "-c", "Valley", "--wait")
        self.wait_for_agreement(homes)
        self.choose_tellers(homes[:4])

    def get(self, home: Computer, route: str = "") -> Any:
        """Return the JSON of one of Valley's routes on a home's node."""
        return home.get(f"{self._path}{route}")

    def wait_for(self, homes: Sequence[Computer], route: str, **expected: object) -> None:
        """Wait until a route has these values in all these homes."""
        for home in homes:
            self.lab.wait_until(
                lambda home=home: expected.items() <= self.get(home, route).items(),
                f"{home.name} has {expected} at Valley{route}",
                hurry=True,
            )

    def wait_for_agreement(self, homes: Sequence[Computer]) -> None:
        """Wait until these homes have the same state of Valley."""

        def is_agreed() -> bool:
            digests = {self.get(home).get("state_digest") for home in homes}
            return len(digests) == 1 and None not in digests

        self.lab.wait_until(is_agreed, "the homes have the same digest", hurry=True)

    def wait_for_tellers(self) -> None:
        """Wait until all homes agree, and all tellers sign. After a power cut, a teller first asks all the others."""
        self.wait_for_agreement(self.homes)
        self.lab.wait_until(
            lambda: not any(one["silent"] for home in self.homes for one in self.get(home)["tellers"] if one["here"]),
            "all tellers sign",
            hurry=True,
        )

    def choose_tellers(self, tellers: Sequence[Computer]) -> None:
        offers = [re.findall(r"mootteller1\w+", home.do("node", "teller", "Valley").out)[0] for home in tellers]
        agree_as_delegates(self.homes, "tellers", *offers)
        self.lab.wait_until(
            lambda: {one["peer"] for one in self.get(tellers[0])["tellers"]} == {home.peer for home in tellers},
            "the tellers change",
            hurry=True,
        )
        self.wait_for_agreement(self.homes)

    def move(self, homes: Sequence[Computer]) -> str:
        """Let the delegates in these homes agree to a new office, and return its name."""
        office = f"Warden {next(self._numbers)}"
        agree_as_delegates(homes, "office", office, "Elm")
        return office

    def has_office(self, home: Computer, office: str) -> bool:
        return any(one["office"] == office for one in self.get(home)["offices"])

    def wait_for_decision(self, homes: Sequence[Computer], office: str) -> None:
        for home in homes:
            self.lab.wait_until(partial(self.has_office, home, office), f"{home.name} has {office}", hurry=True)
        self.wait_for_agreement(homes)

    def decide(self, *, without: Computer | None = None) -> None:
        """Make a decision, and wait until it is in effect in all homes but `without`."""
        homes = [home for home in self.homes if home is not without]
        self.wait_for_decision(homes, self.move(homes))

    def wait_for_forecast(self, sentence: str) -> None:
        """Wait until `moot doctor` says this about the ways in in every home with this release."""

        def is_told(home: Computer) -> bool:
            answer = msgspec.convert(home.post(f"{self._path}/ways", b"{}"), WaysAnswer)  # far cheaper than the command
            return sentence in describe_single_points(answer) and sentence in ask_doctor(home)

        for home in self.homes:
            if home.program is None:
                self.lab.wait_until(
                    partial(is_told, home), f"{home.name} is told: {sentence}", hurry=True, interval=0.8
                )
