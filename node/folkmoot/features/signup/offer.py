"""The types with which pages show a sign-up list, and each member's place in it."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from folkmoot_protocol.council.household.signups import Entrant, SignupList, Slot
from folkmoot_protocol.council.operations.signup import SignupState
from folkmoot_protocol.ids import Membership

Status = Literal["place", "wait", "late", "cancelled"]


class Signup(NamedTuple):
    """One member's entry on a sign-up list, with its status, such as having a place or being on the waiting list.

    slot: the index of the part of the list that they signed up for, such as a time of day.
    position: their number on the waiting list, from 1; 0 if they are not waiting.
    """

    slot: int
    entrant: Entrant
    status: Status
    position: int = 0

    @property
    def is_news(self) -> bool:
        """True if the status differs from the one that the member last asked for or confirmed, so a notice is due.

        An example is a member who joined the waiting list and has a place now.
        """
        return self.status != self.entrant.expects


class LoadedSignupList(NamedTuple):
    """A sign-up list (an offer of limited places) with its title and slot names loaded, ready for display.

    source: the list's state in the council's log.
    title: None if it has not reached this node yet.
    slots: the parts of the list that have places of their own, such as two times of day.
    names: the name of each slot; a single slot's name can be empty.
    """

    id: str
    source: SignupList
    title: str | None
    day: str
    state: SignupState
    slots: list[Slot]
    names: list[str]

    @property
    def free(self) -> int:
        """The number of free places in all slots together."""
        return sum(slot.places - len(slot.placed) for slot in self.slots)

    def list_signups(self, member: Membership | None = None) -> Iterator[Signup]:
        """Yield the sign-ups of one member, or of all members, slot by slot."""
        for number, slot in enumerate(self.slots):
            signups = [
                *(Signup(number, entrant, "place") for entrant in slot.placed),
                *(Signup(number, entrant, "wait", position) for position, entrant in enumerate(slot.waiting, 1)),
                *(Signup(number, entrant, "late") for entrant in slot.late),
            ]
            for signup in signups:
                if member in (None, signup.entrant.member):
                    yield Signup(number, signup.entrant, "cancelled") if self.state == "cancelled" else signup
