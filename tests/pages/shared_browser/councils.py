"""Two new councils on a running node, whose elders invite, admit and confirm without a browser."""

import itertools
import time

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from folkmoot_protocol.time_units import DAY_MS
from tests.pages.halls import PATIENCE, admit_member
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import Person, World, small_charter, wire

from .record import Claim

COUNCILS = ("mill", "ash")
_ELDERS = 5  # They remain enough to decide once all three people have joined.
_numbers = itertools.count()


class Councils:
    """The councils of one order. Their members have keys that no other order on this node uses."""

    def __init__(self, hall, record):
        self._hall = hall
        self._record = record
        self._number = next(_numbers)
        self._elders = [Person(f"Elder {self._number}.{index}") for index in range(_ELDERS)]
        self._carmen = Person(self.get_full_name("Carmen"))
        self._ids = {"mill": self._found("mill", [self._carmen]), "ash": self._found("ash", [])}
        self._headers = sign_in_headers(hall, self._elders[0])
        self._note_carmen()

    def get_full_name(self, who):
        return f"{who} {self._number}"

    def get_path(self, council):
        return f"/c/{format_operation_id(self._ids[council])}"

    def invite(self, council):
        """Return the code of a new invitation for one person."""
        key = Person(f"Invitation {next(_numbers)}")
        invitation = self._say(council, "council.invite", {"key": key.key, "uses": 1, "expires": None})
        letter = {"invitation": format_operation_id(invitation), "seed": key.seed.hex()}
        return post_json(self._hall, f"{self.get_path(council)}/letters", letter, **self._headers).json["digits"]

    def invite_to_renew(self, claim):
        """Return the code with which a member asks for new recovery words."""
        path = f"{self.get_path(claim.council)}/letters/again"
        return post_json(self._hall, path, {"membership": claim.membership}, **self._headers).json["digits"]

    def withdraw(self, claim):
        """Withdraw an application's invitation, so that it cannot be granted. That is how one is declined."""
        self._say(claim.council, "council.uninvite", {"invitation": claim.body["invitation"]})
        claim.state = "withdrawn"

    def grant(self, claim):
        """Admit an applicant, or confirm a new device or new words, and wait until that is in effect."""
        if claim.kind == "apply":
            effect = {"kind": "admit", "request": parse_operation_id(claim.membership)}
            self._decide(claim, effect)
        elif claim.kind == "renew":
            replaced = self._record.find_membership(claim.who, claim.council).person
            keys = {"replaces": parse_did_key(replaced), "person": parse_did_key(claim.person)}
            self._decide(claim, {"kind": "rekey", **keys, **_read_enrolment(claim)})
            self._record.end_claims(claim.membership)
        else:
            self._say(claim.council, "device.enrol", _read_enrolment(claim))
        self._wait(lambda: claim.device in self._list_devices(claim))
        claim.note_granted()

    def wait_until_left(self, claim):
        self._wait(lambda: not self._list_devices(claim))
        self._record.end_claims(claim.membership)

    def _found(self, name, others):
        charter = small_charter(name, size={"min": 1, "max": 24, "reason": "a test"}, rules=[NEWEST_RULES])
        members = [*self._elders, *others]
        world = World(members[0], charter, clock=time.time_ns() // 1_000_000 - DAY_MS)
        for index in range(1, len(members)):
            admit_member(world, members[index], members[:index])
        founding, *history = map(wire, world.said)
        self._hall.node.ask("POST", "/v1/operations", founding, "application/cbor")
        # All at once, or the node would sign epochs of its own for the first admissions.
        path = f"/v1/councils/{format_operation_id(world.council.id)}/operations"
        taken = self._hall.node.ask("POST", path, encode(history), "application/cbor")
        assert taken["refused"] == [], taken
        return world.council.id

    def _note_carmen(self):
        person = format_did_key(self._carmen.key)
        (member,) = [one for one in self._ask("mill", "roll") if one["person"] == person]
        (device,) = member["devices"]
        claim = Claim("Carmen", "apply", "mill", member["membership"], device, person, {})
        claim.note_granted()
        self._record.claims.append(claim)
        self._record.papers[person] = seed_to_words(self._carmen.seed)

    def _decide(self, claim, effect):
        motion = self._move(claim, effect)
        for elder in self._elders[1:]:
            self._say(claim.council, "motion.assent", {"motion": motion}, [format_operation_id(motion)], elder)

    def _move(self, claim, effect):
        """Propose an effect through the hall, as a member's page does, so that the hall drops the waiting request."""
        elder = self._elders[0]
        path = f"{self.get_path(claim.council)}/draft"
        place = post_json(self._hall, path, {"needs": [claim.membership]}, **self._headers).json
        deps = tuple(sorted(map(parse_operation_id, place["deps"])))
        council = self._ids[claim.council]
        draft = Draft(
            council, elder.device(), place["depth"], deps, place["now"], "motion.move", {"effect": effect}, ()
        )
        signed = draft.signed(elder.device_seed())
        headers = {**self._headers, "content_type": "application/cbor"}
        outcome = send_request(self._hall, "POST", "/operations", signed.encode(), **headers).json
        assert outcome.get("state") == "accepted", outcome
        return signed.operation.id

    def _say(self, council, kind, body, needs=(), elder=None):
        return self._hall.node.say(elder or self._elders[0], self._ids[council], kind, body, needs=needs)

    def _ask(self, council, subject):
        return self._hall.node.ask("GET", f"/v1/councils/{format_operation_id(self._ids[council])}/{subject}")

    def _list_devices(self, claim):
        members = [one for one in self._ask(claim.council, "roll") if one["membership"] == claim.membership]
        return [device for one in members if one["person"] == claim.person for device in one["devices"]]

    def _wait(self, is_done):
        Client(load_config(self._hall.node.home)).wait(None, lambda: is_done() or None, PATIENCE / 1000)


def _read_enrolment(claim):
    return {
        "membership": parse_operation_id(claim.membership),
        "device": parse_did_key(claim.device),
        "grant": bytes.fromhex(claim.body["grant"]),
        "possession": bytes.fromhex(claim.body["possession"]),
    }
