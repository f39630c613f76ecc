"""A person's own key, which founds, joins and leaves councils, and consents to being a delegate."""

import logging
import os
import secrets
from pathlib import Path
from typing import Final, Literal, Unpack

from folkmoot.client import enrolment
from folkmoot.client.arguments import Duration, read_wait
from folkmoot.client.charters import CharterChanges, build_new_charter, choose_template, read_changes
from folkmoot.client.deciding import refuse_malformed
from folkmoot.client.delegation import build_offer, derive_delegate_secrets, derive_unused_key
from folkmoot.client.ended_mandates import check_old_copy
from folkmoot.client.own_computer import is_pass_due, list_unread
from folkmoot.client.program import Program
from folkmoot.client.reader import find_council
from folkmoot.client.reading_passes import derive_seat_key, ensure_reading
from folkmoot.client.reconnecting_client import ReconnectingClient
from folkmoot.client.text_arguments import refuse_invalid_text
from folkmoot.client.waiting import retry
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import Keystore, Secrets, encode_passphrase
from folkmoot.engine.home.signing_key import SeedKey, SigningKey
from folkmoot.engine.home.ssh_agent import pick_available_key, read_agent_devices
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilLine, MemberAnswer
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer
from folkmoot.views.schemas.reading_passes import ReadingAnswer
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_Path = str | os.PathLike[str]
_FOUNDING_SECONDS: Final = 60
"""How long `found` waits at least for each step of admitting the other founders."""


@refuse_invalid_text
class Person:
    """Someone whose key is in a node's data folder. It is decrypted in this process, and never sent.

    A `Person` does what needs a person's own key, and `at` gives a `Program` for everything else. Nothing asks before
    it signs. Give an app that runs unattended a key from `moot device program`, and not your passphrase.
    """

    id: str
    """The person's public key, as `did:key`. It is the same in every council."""
    name: str
    """The name of the key, under which the person founds and joins councils."""
    home: Path
    """The node's data folder."""

    def __init__(
        self, name: str, home: _Path | None = None, *, passphrase: str | None = None, patience: float | Duration = 0
    ) -> None:
        """Open the key that `moot --as NAME` uses. It stays open as long as this object exists.

        Raise `Refused` if there is no such key, if the passphrase is wrong, or with the rule `key-locked` if it is
        needed.

        name: the name of the key.
        home: the node's data folder; None for `MOOT_HOME` or the usual one.
        passphrase: None after `moot key unlock`, or for someone who signs with ssh-agent. The agent is enough for `at`,
            but the other methods need the key file.
        patience: how long (seconds or a duration) a call waits for something that it names to arrive from another
            node. It also applies to the programs from `at`.
        """
        self._config = load_config(None if home is None else Path(home))
        self._client = ReconnectingClient(self._config, None)
        self._patience = read_wait(patience, "patience")
        store = Keystore(self._config.keys_dir)
        self.name = store.pick_name(name)
        self.home = self._config.home
        identity = store.person(self.name)
        self.id = identity.person
        self._device = identity.device
        self._has_passphrase = passphrase is not None
        secret = None if passphrase is None else encode_passphrase(passphrase)
        self._keys = store.find_unlocked(self.name) if secret is None else store.unlock(self.name, secret)
        if not read_agent_devices(self._config.keys_dir, self.name):
            self._require_keys()

    @classmethod
    def create(
        cls, name: str, home: _Path | None = None, *, passphrase: str, patience: float | Duration = 0
    ) -> "Person":
        """Create a key, as `moot key new` does, and return its person. The node need not be running.

        The arguments are those of `Person`. Raise `Refused` if the name is taken or not allowed, or if the passphrase
        is empty. `moot key export` shows the key's recovery words.
        """
        config = load_config(None if home is None else Path(home))
        patience = read_wait(patience, "patience")
        Keystore(config.keys_dir).create(name, encode_passphrase(passphrase, is_new=True))
        return cls(name, home, passphrase=passphrase, patience=patience)

    def at(self, council: str, *, representing: str | None = None, share: bool = False) -> Program:
        """Return a program that acts for this person in a council, as a member or else as a delegate.

        It holds only the key of the device or of the delegate. Raise `Refused` with the rule `unknown-council`,
        `ambiguous`, `not-member`, `delegate-several`, or `not-enrolled` if the council does not list this device.
        What it writes with `once` is remembered in the folder `once` of `home`.

        On a delegate's own computer, this first fetches a higher council that needs her reading pass.

        council: its id, or its exact name.
        representing: the id or exact name of a member council, for someone who has several roles there.
        share: whether to fetch it on a shared computer too, where anyone who can use the node can then read it.
        """

        def attempt() -> Program:
            self._fetch(council, share=share)
            return self._open(council, representing)

        return retry(attempt, self._patience)

    def found(
        self,
        name: str,
        *others: "Person",
        template: Literal["commune", "working-group", "federation"] | None = None,
        purpose: str = "",
        **charter: Unpack[CharterChanges],
    ) -> str:
        """Found a council with this node as its teller, and return its id once the `others` are members.

        The defaults are those of `moot council found`. A federation gets no endorsement unless you pass `endorsement`:
        without it, what the delegates adopt is in force without asking the member councils.

        Raise `Refused`, before anything is signed, if the charter is not valid or has no room for the founders. Raise
        `TimeoutError`, which names the new council, if the others' nodes do not answer within a minute or `patience`.

        name: the council's name.
        others: the other founders, on this node or on others.
        template: a `commune` has 25 to 50 members, a `working-group` 3 to 24, and a `federation` 2 to 50 councils. If
            neither this nor a size is given, 2 to 24 founders form a working group that can decide at once. Otherwise
            the default is a commune.
        purpose: the council's purpose, in one sentence.
        charter: changes to the template, which `CharterChanges` lists, such as `durations={"notice": "1h"}`.
        """
        self._check_founders(others)
        changes = read_changes(charter)
        kind = str(template or "commune")
        size = changes.setdefault("size", {})
        if template is None and size.get("min") is None and size.get("max") is None:
            kind, size["min"] = choose_template(1 + len(others))
        keys = self._require_keys()
        nonce = secrets.token_bytes(32)
        with refuse_malformed():
            rules = build_new_charter(kind, name, purpose, changes)
            enrolment.check_founder_count(rules, 1 + len(others))
            node = enrolment.get_node_proofs(self._client, nonce)
            founding = enrolment.build_founding(keys, self.name, rules, nonce, [enrolment.build_teller(node)], node)
            council = enrolment.submit_founding(self._client, keys, *founding)
        if others:
            self._admit_founders(self.at(council), others)
        return council

    def join(self, ticket: str, *, letter: str | None = None) -> str:
        """Ask to join a council, and return the id of the request, to which members can `assent`.

        The node sends the request as soon as it can reach the council. With `patience`, `at` waits for the admission.
        Raise `Refused` if the text is not a ticket, or if this node knows that the request cannot be granted.
        If this person's earlier request with this ticket is still open, log a warning and return its id.

        ticket: the text from `Program.invite` or `moot invite`.
        letter: a few words to the members who decide.
        """
        from folkmoot.engine.serialization.invitation_ticket import parse_ticket

        with refuse_malformed():
            parsed = parse_ticket(ticket)
            node = enrolment.get_node_proofs(self._client, parsed.invitation)
            request = enrolment.build_request(self._require_keys(), self.name, parsed.invitation, node, letter)
            answer = enrolment.submit_request(self._client, parsed, *request)
        if answer.state == "refused":
            raise Refused("join-refused", answer.message)
        return answer.request

    def stand(self, council: str, parent: str) -> str:
        """Return this person's signed offer to represent a council in a common council, for `Program.mandate`.

        The offer is not secret, and nothing is recorded. Raise `Refused` as `at` does, or with the rule
        `parent-unknown`.

        council: the id or exact name of the person's own council.
        parent: the common council's id, its invitation, or its exact name if this node knows it.
        """
        keys = self._require_keys()
        member = self.at(council)
        if (parent := self._find_parent(member, parent)) == member.council:
            raise Refused("parent-unknown", "`parent` has to be the federation, not the person's own council.")
        (mandate,) = member.get("/mandates", list[MandateAnswer], parent=parent)
        key = derive_unused_key(keys, self.name, mandate)
        return build_offer(keys, self.name, mandate, key.public, key.sign).text()

    def leave(self, council: str) -> str:
        """End this person's membership, and return the operation's id, for `Program.wait_for`.

        If this node is a teller, it remains one until the council replaces it. Raise `Refused` as `at` does, or with
        the rule `herself` for a delegate.

        council: its id, or its exact name.
        """
        keys = self._require_keys()
        signer = self.at(council)._signer
        if signer.me.person != self.id:
            raise Refused("herself", f"{self.name} is a delegate there. To end a mandate, use `Program.recall`.")
        return enrolment.sign_departure(signer, keys)

    def hand_over(self, council: str, *communes: str, without_unreachable: bool = False) -> str:
        """Start a federation, as `moot federation start` does, and return an id for `Program.wait_for`.

        One epoch chooses the tellers among those that the communes offer, seats the communes, and ends this person's
        membership. Call `at` beforehand to get a program with which to wait. The start accepts tellers that a
        commune's members have replaced, so first compare the codes in `Program.get("/start")` with the communes.

        Raise `Refused`, and decide nothing, unless this person is the only member and this node the only teller, or
        if the epoch would contain a lapse or a further decision. With `patience`, wait for the applications.

        council: the federation's id, or its exact name.
        communes: the ids of the councils to seat. Anyone can apply, so there is no default.
        without_unreachable: whether to start with fewer tellers if some that are offered are not connected. Otherwise
            that is refused with the rule `start-unreachable`.
        """
        from folkmoot.client.federation_start import check_start_plan, get_start_plan, sign_start

        if not any(communes) or not all(isinstance(id, str) for id in communes):
            raise Refused("start-size", "Pass the id of each council to seat: hand_over(council, *ids).")
        keys = self._require_keys()
        signer = self.at(council)._signer
        plan = retry(lambda: get_start_plan(signer, communes), self._patience)
        check_start_plan(plan, communes, without_unreachable=without_unreachable)
        for warning in plan.key_warnings:
            logging.getLogger("folkmoot.program").warning("%s", warning)
        return sign_start(signer, keys, plan)

    def close(self) -> None:
        """Do what `Program.close` does, for this person's own calls and for all programs from `at`."""
        self._client.close()

    def _require_keys(self) -> Secrets:
        if self._keys is None:
            raise Refused(
                "key-locked", f"The key of {self.name} is locked. Pass `passphrase`, or first type: moot key unlock"
            )
        return self._keys

    def _check_founders(self, others: "tuple[Person, ...]") -> None:
        if not all(isinstance(other, Person) for other in others):
            raise Refused("founders", "Each of the other founders has to be a `Person`.")
        if len({self.id, *(other.id for other in others)}) <= len(others):
            raise Refused("founders", "Name each of the other founders once, and leave out the one who calls `found`.")
        for other in others:
            other._require_keys()
            other._client.get("/v1/node", object)  # A stopped node would leave the council half founded.

    def _admit_founders(self, founder: Program, others: "tuple[Person, ...]") -> None:
        ticket = founder.invite(uses=len(others))
        seconds = max(self._patience, _FOUNDING_SECONDS)
        requests = [other.join(ticket) for other in others]
        try:
            retry(lambda: [founder.get(f"/operations/{id}") for id in requests], seconds)
            founder.wait_for(*enrolment.sign_first_admissions(founder._signer, requests), timeout=seconds)
            retry(lambda: [other._open(founder.council, None) for other in others], seconds)
        except (Refused, TimeoutError) as error:
            if isinstance(error, Refused) and error.rule not in ("unknown-operation", "unknown-council", "not-member"):
                raise
            raise TimeoutError(f"The council {founder.council} exists, but not all founders have joined.") from error

    def _find_parent(self, member: Program, parent: str) -> str:
        from folkmoot.engine.serialization.key_offers import parse_seat_invitation

        names = {line.council: line.name for line in self._client.get("/v1/councils", list[CouncilLine])}
        names |= {mandate.parent: mandate.parent_name for mandate in member.get("/mandates", list[MandateAnswer])}
        try:
            is_invitation = "mootway" in parent.casefold()
            return format_operation_id(
                parse_seat_invitation(parent)[0].council if is_invitation else parse_operation_id(parent)
            )
        except Malformed as error:
            if len(named := [id for id, name in names.items() if name == parent]) == 1:
                return named[0]
            message = f"`parent` is not an id, an invitation, or the name of exactly one council here: {parent!r}."
            raise Refused("parent-unknown", message) from error

    def _fetch(self, council: str, *, share: bool) -> None:
        """Sign the missing passes if a council is not kept here. Raise `Refused` if it needs one,
        and has not arrived.
        """
        known = self._client.get("/v1/councils", list[CouncilLine])
        lines = [one for one in known if council in (one.council, one.name)]
        store = Keystore(self._config.keys_dir)
        if any(one.current for one in lines):
            return
        if share or is_pass_due(self._client, store, self.id):
            ensure_reading(self._client, self.id, self._choose_seat_key)
        for row in [] if lines else list_unread(self._client, self.id):
            if council in (row.council, row.name):
                advice = " To allow it, pass share=True." if row.state == "needed" else ""
                raise Refused("unknown-council", row.message + advice)

    def _choose_seat_key(self, row: ReadingAnswer) -> SigningKey:
        if row.device in read_agent_devices(self._config.keys_dir, self.name):
            return pick_available_key([row.device])
        return derive_seat_key(self._require_keys(), row)

    def _find_seat(self, line: CouncilLine, representing: str | None) -> VoiceAnswer:
        check_old_copy(self._client, line, self.id, self.name, "not-member")
        seats = [
            one
            for one in self._client.get(f"/v1/councils/{line.council}/voices", list[VoiceAnswer])
            if (one.person, one.state) == (self.id, "speaks") and representing in (None, one.council, one.council_name)
        ]
        if not seats:
            role = "a member or a current delegate" if representing is None else f"the delegate of {representing!r}"
            raise Refused("not-member", f"{self.name} is not {role} in {line.name}.")
        if len(seats) > 1:
            ids = ", ".join(seat.council for seat in seats)
            raise Refused("delegate-several", f"{self.name} has several mandates. Pass one as `representing`: {ids}.")
        return seats[0]

    def _open(self, council: str, representing: str | None) -> Program:
        line = find_council(self._client, council)
        seat = None
        path = f"/v1/councils/{line.council}/roll"
        me = next((one for one in self._client.get(path, list[MemberAnswer]) if one.person == self.id), None)
        if me is None or representing is not None:
            seat = self._find_seat(line, representing)
            # The seat may be newer than the roll that was read above.
            me = next((one for one in self._client.get(path, list[MemberAnswer]) if one.membership == seat.seat), None)
            if me is None:
                raise Refused("not-member", f"{seat.council_name} has no seat in {line.name}.")
        # A delegate and a substitute share a membership, and one person can have several.
        folder = self.home / "once" / self.id.removeprefix("did:key:") / me.membership
        return Program._open_as(self._client, line, me, self._choose_key(line, me, seat), folder, self._patience)

    def _choose_key(self, line: CouncilLine, me: MemberAnswer, seat: VoiceAnswer | None) -> SigningKey:
        """Choose as commands do: the key file if its passphrase was given, then ssh-agent, then an unlocked file."""
        accepted = me.devices if seat is None else [seat.device]
        remembered = read_agent_devices(self._config.keys_dir, self.name)
        in_agent = [key for key, revoked_in in remembered.items() if key in accepted and line.council not in revoked_in]
        has_key_file = self._device in accepted
        if in_agent and not (has_key_file and self._has_passphrase):
            try:
                return pick_available_key(in_agent)
            except Refused:
                if not has_key_file or self._keys is None:
                    raise
        if seat is not None:
            return SeedKey(derive_delegate_secrets(self._require_keys(), seat, line.council).device_seed)
        if not has_key_file:
            raise Refused("not-enrolled", f"{line.name} does not list this device of {self.name}.")
        return SeedKey(self._require_keys().device_seed)
