"""Found the sample councils of the federation demo: three communes, a coalition of associations, and their parent."""

import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Final, TypeVar

from folkmoot.client.charters import CharterChanges
from folkmoot.client.person import Person
from folkmoot.client.program import Program
from folkmoot.client.teller_offers import set_stays_on
from folkmoot.errors import Refused
from folkmoot.runtime.demo.narration import Narrator
from folkmoot.runtime.demo.village import DemoNetwork, Home
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.federation_start import StartPlan
from folkmoot.views.schemas.seats import ApplicationReceipt

COMMUNES: Final = {"Mill": ("Ana", "Ben", "Cleo"), "Barn": ("Dan", "Eva", "Finn"), "Quay": ("Gil", "Hana", "Ivo")}
"""Each commune of the demonstration, with its people.

The second represents it in their parent council, and the third is her substitute.
"""
COALITION: Final = "River Watch"
_WATCHERS: Final = ("Jo", "Kim")
_PEOPLE: Final = {**COMMUNES, COALITION: _WATCHERS}
VALLEY: Final = "Valley"
SHORT_CHARTER: Final[CharterChanges] = {
    "durations": {"notice": 0, "discussion": 0, "grace": 1},
    "size": {"min": 2, "reason": "a demonstration"},
}
_PATIENCE: Final = 60.0  # seconds
_T = TypeVar("_T")


@dataclass(slots=True)
class DemoFederation:
    """The councils of the federation demonstration, with methods that found them and play out their decisions."""

    village: DemoNetwork
    telling: Narrator
    ids: dict[str, str] = field(default_factory=dict)
    """The name of each council -> its id."""
    pace: float = 0.0
    """The seconds that this computer needed to start the nodes and found the councils."""

    def found(self) -> None:
        """Found the communes, and a council of which they are the members, starting with empty data folders."""
        self.telling.chapter("Three communes")
        self.telling.say("Four computers start, all simulated on this one. Signatures and deadlines are real.")
        began = time.monotonic()
        self.village.build(list(_PEOPLE))
        run_in_parallel(_PEOPLE, self._found_council)
        self.telling.say(
            f"Mill, Barn and Quay are communes of three people. Each has its own computer, and so has {COALITION}, a group that looks after their river."
        )
        self._federate()
        self.pace = time.monotonic() - began

    def hall(self, name: str) -> Home:
        """Return the node (its data folder and process) that all members of the demonstration's council `name` use."""
        return self.village[name]

    def decide(self, name: str, propose: Callable[[Program], str]) -> str:
        """Let the first member of the council `name` propose something, and the last one agree.

        Return the motion's id once it is decided.

        propose: signs the motion, and returns its id.
        """
        motion = propose(self.hall(name).open_person(_PEOPLE[name][0]).at(name))
        member = self.hall(name).open_person(_PEOPLE[name][-1]).at(name)
        member.assent(motion)
        self.village.wait_until(
            self.hall(name), self.ids[name], lambda: member.get(f"/motions/{motion}", MotionAnswer).state != "open"
        )
        return motion

    def _found_council(self, name: str) -> None:
        """Found the council `name`, whose people share one computer."""
        people = _PEOPLE[name]
        self.hall(name).create_keys(*people)
        founder, *others = map(self.hall(name).open_person, people)
        self.ids[name] = founder.found(name, *others, template="working-group", **SHORT_CHARTER)

    def _federate(self) -> None:
        """Let each council decide to join the parent council, and choose its delegate there."""
        ana = self.hall("Mill").open_person("Ana")
        endorsement = {"threshold": "at_least:2/3", "notice": 0}
        check = {"council": self.ids[COALITION]}
        charter: CharterChanges = {**SHORT_CHARTER, "endorsement": endorsement, "check": check}
        self.ids[VALLEY] = ana.found(VALLEY, template="federation", **charter)
        address = ana.at(VALLEY).invite_councils()
        run_in_parallel(_PEOPLE, lambda name: self._apply_for_seat(name, address))
        start_federation(ana, [self.ids[name] for name in self.village.homes])
        self.village.wait_until_synced(self.ids[VALLEY])
        delegates = ", ".join(f"{people[1]} for {name}" for name, people in COMMUNES.items())
        self.telling.say(f"They form a federation, the {VALLEY}, and choose delegates: {delegates}.")
        self.telling.say("It has no central server. All four computers count its votes, and three must sign.")

    def _apply_for_seat(self, name: str, invitation: str) -> None:
        """Let the council `name` decide to join the parent council, and apply there."""
        set_stays_on(self.hall(name).client(), True)
        self.decide(name, lambda member: member.federate(invitation))
        if name in COMMUNES:  # A council's node applies by itself once there is a delegate.
            member, delegate, substitute = map(self.hall(name).open_person, COMMUNES[name])
            offers = [person.stand(name, self.ids[VALLEY]) for person in (delegate, substitute)]
            member.at(name).assent(substitute.at(name).mandate(*offers, term=timedelta(days=180)))
        else:
            application = b"".join(self.hall(name).client().read(f"/v1/councils/{self.ids[name]}/application"))
            self.hall("Mill").client().send(f"/v1/councils/{self.ids[VALLEY]}/arrived", application, ApplicationReceipt)


def start_federation(founder: Person, councils: list[str]) -> None:
    """Start the Valley once the councils with these ids have applied, and their computers can all count."""
    valley = founder.at(VALLEY)
    deadline = time.monotonic() + _PATIENCE
    while sum(one.computer == "counts" for one in valley.get("/start", StartPlan).applicants) < len(councils):
        if time.monotonic() > deadline:
            raise Refused("demo-time", "The councils did not apply in time. Try again when this computer is less busy.")
        time.sleep(0.2)  # No event reports a new connection.
    valley.wait_for(founder.hand_over(VALLEY, *councils))


def run_in_parallel(names: Iterable[str], act: Callable[[str], _T]) -> dict[str, _T]:
    """Call `act` with each of these names of councils, all at once in threads, and return its results by name."""
    with ThreadPoolExecutor() as pool:
        futures = {name: pool.submit(act, name) for name in names}
        return {name: future.result() for name, future in futures.items()}
