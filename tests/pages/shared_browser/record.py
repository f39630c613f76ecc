"""The test's own record of who is who. It comes from who pressed and what the node took, never from the pages' scripts.

Public keys are in the form `did:key:…`. Recovery words are named by their person key.
"""

from dataclasses import dataclass, field

from folkmoot.engine.home.recovery_words import words_to_seed
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import derive_public_key

PINS = {"Annika": "2718", "Bruno": "3141", "Carmen": "1618"}
"""The people, each with the PIN that she chooses. Carmen begins as a member, with a phone and her words on paper."""
SECOND_PINS = {"Annika": "8182", "Bruno": "5926", "Carmen": "0339"}
"""The PIN that each chooses once she has forgotten the first."""


def derive_person_key(words):
    return format_did_key(derive_public_key(words_to_seed(words)))


@dataclass
class Claim:
    """A request that the node took from the browser.

    kind: `apply`, `renew` (new recovery words) or `type_words` (one more device).
    body: the request as it was sent, or the ids of an application and of its invitation.
    is_answered: whether a response has reached the browser.
    state: `open`, `granted`, `withdrawn`, or `outdated` once the membership has ended or has other words.
    """

    who: str
    kind: str
    council: str
    membership: str
    device: str
    person: str
    body: dict
    is_answered: bool = False
    state: str = "open"
    was_granted: bool = False

    def note_granted(self):
        self.state = "granted"
        self.was_granted = True


@dataclass
class Record:
    """What each person has asked for, has seen and has written down."""

    claims: list[Claim] = field(default_factory=list)
    makers: dict[str, str] = field(default_factory=dict)
    """Key -> the person during whose step it first appeared in the browser."""
    readers: dict[str, str] = field(default_factory=dict)
    """Person key -> the first person who was shown its words."""
    papers: dict[str, str] = field(default_factory=dict)
    """Person key -> its words, if they are on paper."""
    pins: dict[str, str] = field(default_factory=PINS.copy)
    """Person -> the PIN that she knows."""
    forgotten: set[str] = field(default_factory=set)
    """The keys behind a PIN that no one knows any more."""

    def list_claims(self, who, state):
        return [one for one in self.claims if one.who == who and one.state == state]

    def find_first_claim(self, key):
        return next((one for one in self.claims if key in (one.device, one.person)), None)

    def find_owner(self, key):
        """Return who first used a key, or else who first read or made it. Return None for an unknown key."""
        if claim := self.find_first_claim(key):
            return claim.who
        return self.readers.get(key, self.makers.get(key))

    def find_member(self, membership):
        return next((one.who for one in self.claims if one.membership == membership), None)

    def find_membership(self, who, council):
        """Return the claim that gave a member her present words in a council, or None if she is no member."""
        granted = [one for one in self.list_claims(who, "granted") if one.council == council]
        return next((one for one in granted if one.kind != "type_words"), None)

    def end_claims(self, membership):
        """Note that none of the keys of a membership work any more."""
        for claim in self.claims:
            if claim.membership == membership:
                claim.state = "outdated"
