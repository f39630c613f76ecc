"""The names of people, as this node shows them.

This is a person's petname, which this computer's user gave them, or otherwise their own name, or a short form of their
key.
"""

import re
import unicodedata
from collections import Counter
from functools import cached_property, lru_cache
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_entries, map_applications
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.engine.federation.delegate_names import find_given_name, list_name_passes
from folkmoot.engine.federation.parent_councils import list_parent_addresses
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.tellers.peer_ids import shorten_peer_id
from folkmoot.views.schemas import MemberAnswer, PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import EpochState
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.operations.kinds import Found, Request, parse_body
from folkmoot_protocol.council.operations.seats import Apply
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope

_MAX_NAME_LENGTH = 60
_FIRST_NUMBERED_SUBSTITUTE = 2
"""The first index in the list of delegates at which a substitute is shown with a number: `Quay's stand-in 2`."""
_MAX_NAMED_OWNERS = 3
"""The largest number of people sharing a computer who are all named."""
_ROLE_TEXTS = {
    # translators: %(whose)s is "Quay's" in English, and "Quay" alone in every other language
    (True, True): gettext_noop("%(whose)s delegate"),
    (True, False): gettext_noop("%(whose)s former delegate"),
    (False, True): gettext_noop("%(whose)s substitute"),
    (False, False): gettext_noop("%(whose)s former substitute"),
}
"""The names of a delegate's roles. %(whose)s is the council that the delegate represents.

The key is a pair: whether the person is the first delegate, who votes, and not a substitute; and whether they still
represent the council.
"""
_HOST_ADDRESS = re.compile(r"/dns[46]?/([\w.-]{1,60})(?:/|$)")
"""Matches an address that contains the name of its computer."""
# Cyrillic, Greek and Latin letters that look like another Latin letter, in upper or lower case.
_LOOKALIKES = str.maketrans(
    "\u0430\u0432\u0435\u0456\u0455\u0458\u043a\u043c\u043d\u043e\u0440\u0441\u0442\u0443\u0445\u04bb\u0501\u051b\u051d"
    "\u03b1\u03b2\u03b5\u03b6\u03b7\u03b9\u03ba\u03bc\u03bd\u03bf\u03c1\u03c4\u03c5\u03c7\u0131l1|0",
    "abeisjkmhopctyxhdqwabezhikmvoptyxiiiio",
)
_INVISIBLE_LETTERS = frozenset("\u034f\u115f\u1160\u2800")
"""Invisible characters that Unicode does not class as control or format characters."""


def short_key(person: str) -> str:
    """Shorten a `did:key` to its beginning and its end, for places where there is no name."""
    key = person.removeprefix("did:key:")
    return f"{key[:8]}…{key[-4:]}"


def short_council(council: bytes) -> str:
    """Shorten a council's id to its beginning and its end, for places where its name is not known."""
    text = format_operation_id(council)
    return f"{text[:12]}…{text[-4:]}"


def normalize_appearance(name: str) -> str:
    """Reduce a name to its appearance. The result is the same for names that look alike."""
    # Anyone can send a long text as a name, so those stay out of the cache.
    return _normalize(name) if len(name) <= _MAX_NAME_LENGTH else _normalize.__wrapped__(name)


@lru_cache(4096)
def _normalize(name: str) -> str:
    letters = (
        letter
        for letter in normalize("NFKD", name.casefold())
        if letter not in _INVISIBLE_LETTERS
        and not "\ufe00" <= letter <= "\ufe0f"
        and unicodedata.category(letter) not in ("Cc", "Cf", "Cs")
    )
    return collapse_spaces("".join(letters).translate(_LOOKALIKES))


def _split_words(name: str) -> set[str]:
    return set(re.findall(r"\w{2,}", normalize_appearance(name)))


def format_distinct_name(name: str, qualifier: str) -> str:
    """Combine a name with words that distinguish its bearer from others of that name: `Ana from flat 4`.

    qualifier: the distinguishing words, which people may type with or without the name itself.
    """
    name = collapse_spaces(name)
    qualifier = collapse_spaces(qualifier)
    name_words = normalize_appearance(name).split()
    qualifier_words = normalize_appearance(qualifier).split()
    includes_name = name_words in (qualifier_words[: len(name_words)], qualifier_words[-len(name_words) :])
    return qualifier if includes_name else f"{name} {qualifier}".strip()


_OWN_NAME_CACHE: "WeakKeyDictionary[object, dict[bytes, dict[bytes, str | None]]]" = WeakKeyDictionary()
"""The names that members chose themselves, as read from the log; None for members without one.

The keys are the service's `changed` event, the council's id, and the membership. The event is a new object after each
change, so the names are then read again.
"""

_NAME_COUNT_CACHE: "WeakKeyDictionary[object, dict[bytes, tuple[EpochState, Counter[str]]]]" = WeakKeyDictionary()
"""The number of members with each name, and the council's state for which they were counted.

Used if this computer's user has given no one a petname. The keys are the service's `changed` event, which is a new
object after each change, and the council's id.
"""


_STORED_NAME_CACHE: "WeakKeyDictionary[Council, dict[bytes, tuple[int | None, str | None]]]" = WeakKeyDictionary()
"""Membership -> the index of the attachment with the member's own name, if any, and that name if it has arrived."""

_FOUNDING_CACHE: "WeakKeyDictionary[Council, dict[bytes, tuple[bytes, str]]]" = WeakKeyDictionary()
"""An application for a seat -> the id of the applying council, and the name with which it was founded."""


def _decode_name(content: Content | None) -> str | None:
    name = "" if content is None else collapse_spaces(content.data.decode("utf-8", "replace"))[:_MAX_NAME_LENGTH]
    return name if normalize_appearance(name) else None


class PeopleNames:
    """Looks up the display names of a council's members, and of related councils and computers.

    Lookups are cached, so create a new instance for each API response.
    """

    def __init__(self, service: CouncilSource, council: Council) -> None:
        self._service = service
        self._council = council
        self.language = audience_language(service)
        """The language of the answer's reader."""
        self._own_names = _OWN_NAME_CACHE.setdefault(service.changed, {}).setdefault(council.id, {})
        self._people: dict[tuple[bytes | None, bytes | None], PersonAnswer] = {}

    @property
    def service(self) -> CouncilSource:
        """The councils that the reader may know of."""
        return self._service

    @cached_property
    def _petnames(self) -> dict[bytes, str]:
        return {} if isinstance(self._service, VisitorView) else self._service.petnames()

    @cached_property
    def _name_counts(self) -> Counter[str]:
        """The number of members who would be shown under each name, or under one that looks like it."""
        if self._petnames:
            return self._count_names()
        cache = _NAME_COUNT_CACHE.setdefault(self._service.changed, {})
        head = self._council.head
        if cache.get(self._council.id, (None,))[0] is not head:
            cache[self._council.id] = head, self._count_names()
        return cache[self._council.id][1]

    def _count_names(self) -> Counter[str]:
        return Counter(
            normalize_appearance(self._petnames.get(member.person) or self.own_name(membership) or "")
            for membership, member in self._council.head.members.items()
        )

    @cached_property
    def _former_name_counts(self) -> Counter[str]:
        """The number of people who have left under each name. Old minutes still have to tell them apart."""
        branch = self._council.branch
        present = self._council.head.members
        former = {branch.persons.first(id): id for id, one in branch.people.items() if not (id in present or one.seat)}
        return Counter(normalize_appearance(self.own_name(id) or "") for id in former.values())

    def is_taken(self, name: str, person: bytes | None = None) -> bool:
        """Return whether a member or a person who asks to join has this name, or one that looks like it.

        person: the key of an applicant whose own requests to join are ignored.
        """
        requests = self._council.pending().requests.items()
        applicant_names = (
            normalize_appearance(self.own_name(id) or "") for id, (_, _, body) in requests if body.person != person
        )
        return self._name_counts[normalize_appearance(name)] > 0 or normalize_appearance(name) in applicant_names

    def own_name(self, membership: bytes) -> str | None:
        """Return the name that a member chose when founding or asking to join. None if this node does not have it."""
        if membership not in self._own_names:
            self._own_names[membership] = self._read_own_name(membership)
        return self._own_names[membership]

    def is_name_missing(self, membership: bytes) -> bool:
        """Return whether a member may have chosen a name that is erased, or has not reached this node."""
        if self.own_name(membership) is not None:
            return False
        envelope = self._service.find_envelope(self._council.id, membership)
        return envelope is None or None in envelope.contents

    def _read_own_name(self, operation: bytes) -> str | None:
        stored = _STORED_NAME_CACHE.setdefault(self._council, {})
        if operation in stored:
            index, name = stored[operation]
            if index is not None and (name is None or index in self._council.erased(operation)):
                name = _decode_name(self._service.find_attachment(self._council.id, operation, index))
                stored[operation] = index, name
            return name
        founding = _FOUNDING_CACHE.get(self._council, {}).get(operation)
        if founding is not None and not self._council.erased(operation):
            return self._format_council_name(*founding)
        envelope = self._service.find_envelope(self._council.id, operation)
        if envelope is None:
            return None
        try:
            body = parse_body(envelope.operation)
        except Malformed:
            return None
        if isinstance(body, Apply):
            return self._read_applicant_name(envelope, body)
        if not isinstance(body, Found | Request) or body.name is None:
            stored[operation] = None, None
            return None
        name = _decode_name(envelope.contents[body.name])
        stored[operation] = body.name, name
        return name

    def _read_applicant_name(self, envelope: Envelope, body: Apply) -> str | None:
        """Return the name of a council that applied for a seat (membership) in this one.

        That is its present name if its log is here, and otherwise the one with which it was founded. None if
        neither is known.
        """
        content = envelope.contents[body.founding]
        if content is None:
            return None
        try:
            founding = decode_envelope(content.data).operation
            name = collapse_spaces(founding.body["charter"]["name"])
        except (Malformed, KeyError, TypeError, AttributeError):
            return None  # The attachment is not a founding operation.
        _FOUNDING_CACHE.setdefault(self._council, {})[envelope.operation.id] = founding.id, name
        return self._format_council_name(founding.id, name)

    def _format_council_name(self, id: bytes, founding_name: str) -> str | None:
        council = self._service.councils.get(id)
        name = founding_name if council is None else collapse_spaces(council.charter.name)
        return name[:_MAX_NAME_LENGTH] or None

    def format_name(self, person: bytes, own_name: str | None, asking: bool = False) -> str:
        """Return the display name of a person: their petname, or else the name that they chose.

        If another member's name looks the same, a short form of the person's key is appended.

        asking: whether the person is only an applicant, so that every member with that name is someone else.
        """
        petname = self._petnames.get(person)
        if petname is not None:
            return petname
        # A name that contains a shortened key could be used to impersonate the key's owner.
        normalized = normalize_appearance(own_name or "")
        if own_name is not None and "..." not in normalized and self._name_counts[normalized] <= (0 if asking else 1):
            return own_name
        short = short_council(person) if person in self._applications else short_key(format_did_key(person))
        return short if own_name is None else f"{own_name} ({short})"

    @cached_property
    def _applications(self) -> dict[bytes, bytes]:
        """Maps every council that ever applied to become a member of this one to its application.

        If there are several, this is the one that was accepted, or else the latest.
        """
        applications = dict(map_applications(self._council))
        return applications | {link.council: seat for seat, link in self._council.head.seats.items()}

    def council(self, id: bytes) -> str:
        """Return the name of the council with this id, or a short form of the id if the name is not known."""
        council = self._service.councils.get(id)
        if id in self._applications:
            seat = self._applications[id]
            return self.format_name(id, self.own_name(seat), asking=seat not in self._council.head.seats)
        if council is not None:
            return collapse_spaces(council.charter.name)
        address = self._council_addresses.get(id)
        name = "" if address is None else collapse_spaces(address.name)[:_MAX_NAME_LENGTH]
        return name or self.language.gettext("the council %(id)s", id=short_council(id))

    def applicant_council(self, application: bytes) -> str | None:
        """Return the name of the council that made this application. None if nothing is known about it."""
        carried = self._council.fold.seats.carried.get(application)
        return None if carried is None else self.council(carried.links[0].council)

    @cached_property
    def _council_addresses(self) -> dict[bytes, CouncilAddress]:
        """The network addresses of this council's parent councils, by council id, as members announced them."""
        return list_parent_addresses(self._service, self._council)

    def member(self, member: Member) -> MemberAnswer:
        """Describe a member for the API: their display name, the keys of their devices and nodes, and their status."""
        own_name = self.own_name(member.membership)
        return MemberAnswer(
            name=self.format_name(member.person, own_name),
            person=_format_member_key(member),
            membership=format_operation_id(member.membership),
            petname=self._petnames.get(member.person),
            own_name=own_name,
            since=member.since,
            absent=member.absent and (member.seat is None or not member.seat.suspended),
            devices=[format_did_key(device) for device in sorted(member.devices)],
            nodes=[format_node_key(node) for node in sorted(member.nodes)],
            sits=member.seat is not None,
            suspended=member.seat is not None and member.seat.suspended,
            programs={
                format_did_key(key): list(program.kinds)
                for key, program in sorted(self._council.head.programs.items())
                if program.membership == member.membership
            },
            has_vote=member.has_vote,
        )

    def administrator(self, node: bytes) -> str | None:
        """Return the names of the members who run a node, and can start it. None if no member listed it."""
        members = self._council.head.members.items()
        names = [self.person(membership).name for membership, member in members if node in member.nodes]
        return self.language.format_list(sorted(names, key=str.casefold)) or None

    def get_host(self, node: bytes) -> str:
        """Return the name of the people who host the council on `node`. Empty unless that node serves these pages."""
        return self._service.host if isinstance(self._service, VisitorView) and node == self._service.node else ""

    def computer(self, node: bytes) -> str:
        """Return a name for the computer that runs a node: its host name, or else a phrase such as `Ana's computer`."""
        head = self._council.head
        addresses = [address for teller in head.tellers if teller.node == node for address in teller.addresses]
        for member in head.members.values():
            addresses += member.nodes[node].addresses if node in member.nodes else ()
        for address in addresses:
            if (match := _HOST_ADDRESS.match(address)) is not None:
                return match[1]
        members = [membership for membership, member in head.members.items() if node in member.nodes]
        names = sorted((self.person(membership).name for membership in members), key=str.casefold)
        if not names:
            for seat, link in head.seats.items():
                if node in link.nodes or node in dict(link.tellers).values():
                    return self.language.gettext("the server of %(name)s", name=self.person(seat).name)
            return self.language.gettext("the computer %(id)s", id=format_node_key(node))
        if len(names) == 1:
            # translators: %(whose)s is "Ana's" in English, and "Ana" alone in every other language
            return self.language.gettext("%(whose)s computer", whose=self.language.format_possessive(names[0]))
        rest = len(names) - _MAX_NAMED_OWNERS + 1
        others = self.language.ngettext("%(number)s other", "%(number)s others", rest, number=rest)
        owners = names if len(names) <= _MAX_NAMED_OWNERS else [*names[: _MAX_NAMED_OWNERS - 1], others]
        return self.language.gettext("the computer that %(people)s share", people=self.language.format_list(owners))

    def name_computer_briefly(self, node: bytes) -> str:
        """Return `computer` with only the end of an id. That is enough to find a computer, but not to appoint one."""
        id = format_node_key(node)
        return self.computer(node).replace(id, shorten_peer_id(id))

    def node(self, node: bytes) -> str:
        """Return a name for a node: who runs it, or else its key."""
        return self.administrator(node) or self.language.gettext("the computer %(id)s", id=format_node_key(node))

    def find_member(self, membership: bytes) -> Member | None:
        """Return a current or former member, as in the council's latest state that lists them.

        None if there is none.
        """
        return self._council.branch.people.get(Membership(membership))

    def person(self, membership: bytes | None, device: bytes | None = None) -> PersonAnswer:
        """Return the name and the key of the person or council that has, or had, a membership.

        device: the key by which to name someone without a known membership, such as a teller or an applicant. Without
            it, the name is then `someone`.
        """
        person = self._people.get((membership, device))
        if person is None:
            person = self._people[membership, device] = self._build_person(membership, device)
        return person

    def _build_person(self, membership: bytes | None, device: bytes | None) -> PersonAnswer:
        member = None if membership is None else self.find_member(membership)
        if (
            member is None
            and membership is not None
            and (sibling := self._find_sibling_council(membership)) is not None
        ):
            return sibling
        if member is None:
            name = (
                self.language.gettext("someone")
                if device is None
                else self._label_computer_key(device) or short_key(format_did_key(device))
            )
            return PersonAnswer(name=name, person=None, membership=None, petname=None, own_name=None)
        own_name = self.own_name(member.membership)
        head = self._council.head
        # A member who left and returned is the same person, under a new membership.
        has_left = member.membership not in head.members and member.person not in head.persons()
        name = self._format_with_join_date(member) or self.format_name(member.person, own_name, asking=has_left)
        if has_left and name == own_name and self._former_name_counts[normalize_appearance(name)] > 1:
            name = f"{name} ({short_key(format_did_key(member.person))})"
        return PersonAnswer(
            name=name,
            person=_format_member_key(member),
            membership=format_operation_id(member.membership),
            petname=self._petnames.get(member.person),
            own_name=own_name,
        )

    def _find_sibling_council(self, seat: bytes) -> PersonAnswer | None:
        """Return the name and id of another council that belongs to one of this council's parents.

        None if no parent council whose log is on this node has such a member.

        seat: the id of that council's membership in the parent.
        """
        for id in sorted(self._council.head.parents & self._service.councils.keys()):
            parent_names = PeopleNames(self._service, self._service.councils[id])
            if parent_names.find_member(seat) is not None:
                return replace(parent_names.person(seat), membership=None)
        return None

    def _format_with_join_date(self, member: Member) -> str | None:
        """Return a name such as `Ana (joined 24 December)`, to distinguish members with the same name on pages.

        None if the name needs no such addition, or if a namesake joined on the same day. The day is by the teller's
        clock, so a later member cannot choose it.
        """
        head = self._council.head
        if self.language.is_precise or member.membership not in head.members or member.person in self._petnames:
            return None
        own_name = self.own_name(member.membership)
        normalized = normalize_appearance(own_name or "")
        if own_name is None or "..." in normalized or self._name_counts[normalized] == 1:
            return None
        namesakes = [
            other for id, other in head.members.items() if normalize_appearance(self.own_name(id) or "") == normalized
        ]
        days = [self._get_join_date(other) for other in namesakes]
        return None if days.count(self._get_join_date(member)) > 1 else self._add_join_date(own_name, member)

    def _add_join_date(self, name: str, member: Member) -> str:
        return self.language.gettext("%(name)s (joined %(day)s)", name=name, day=self._get_join_date(member))

    def list_distinct_names(self, member: Member) -> list[str]:
        """Return the names under which a present or former member is shown while she has a namesake."""
        name = self.own_name(member.membership) or ""
        return [f"{name} ({short_key(format_did_key(member.person))})", self._add_join_date(name, member)]

    def _get_join_date(self, member: Member) -> str:
        """Format the day on which a member joined in the reader's language, such as `24 December`."""
        link = self._council.branch.links[member.since]
        return self.language.date(signed_at(self._service, self._council, link.operation), self._service.clock())

    @cached_property
    def _keys_ever(self) -> set[bytes | None]:
        """The present and the replaced keys of everyone who was ever a member."""
        replaced = {entry["replaces"] for _, entry in list_entries(self._council, "rekey") if entry["kind"] == "rekey"}
        return {*(member.person for member in self._council.branch.people.values()), *replaced}

    @cached_property
    def _home_names(self) -> "PeopleNames | None":
        return _build_home_names(self._service)

    def key_holder(self, person: bytes, child: bytes | None = None) -> str:
        """Return the name to show for the person with this key, whether they are a member or not.

        Delegates of other councils, whose names are known only there, are named by their role, such as "Quay's
        delegate". Readers of that council's pages get the name.

        child: the council that they represent; None to find any.
        """
        home = self._home_names
        name = self.find_member_name(person) or (home and home.find_member_name(person)) or self._petnames.get(person)
        return name or self.label_delegate(person, child) or self.format_name(person, None)

    def find_member_name(self, person: bytes) -> str | None:
        """Return the name of the present or former member with this key, or None if there is none."""
        for link in reversed(self._council.branch.links) if person in self._keys_ever else ():
            for membership, member in link.members.items():
                if member.person == person:
                    has_left = membership not in self._council.head.members
                    return self.format_name(person, self.own_name(membership), asking=has_left)
        return None

    def label_delegate(self, person: bytes, child: bytes | None) -> str | None:
        """Return a label for a current or former delegate of a member council, such as "Quay's delegate".

        A substitute is labelled like "Quay's stand-in". None if the person never had either role.

        child: the id of the member council to search; None for all.
        """
        role = self._find_role(person, child)
        return None if role is None else role[1]

    def introduce_delegate(self, person: bytes, child: bytes | None) -> str | None:
        """Return the name that a delegate has given this council, as in "Dan (Oak's delegate)". None if there is none.

        She can erase it, so never copy it into anything that is signed or sent on.

        child: as for `label_delegate`.
        """
        council = self._council
        role = self._find_role(person, child) if list_name_passes(council, council.id, person) else None
        name = None if role is None else find_given_name(self._service, council, role[0], person)
        if role is None or name is None:
            return None
        seat, label = role
        # "Yew and Dan (Oak's delegate) agreed" would put words into the mouth of another commune.
        if _split_words(name) & self._seat_words - _split_words(self.own_name(seat) or ""):
            name = f"“{name}”"
        return f"{name} ({label})"

    @cached_property
    def _seat_words(self) -> set[str]:
        """The words in the names of the member councils."""
        return {word for seat in self._council.head.seats for word in _split_words(self.own_name(seat) or "")}

    def _find_role(self, person: bytes, child: bytes | None) -> tuple[bytes, str] | None:
        """Return the seat whose mandate last listed a person, and the label of her role there."""
        id = self._council.id
        head = self._council.head
        seats = None if child is None else self._council.branch.seats_of(child)
        for link in reversed(self._council.branch.links):
            for seat in sorted(link.seats if seats is None else (one for one in seats if one in link.seats)):
                seat_state = link.seats[seat]
                mandate = seat_state.mandates.get(id)
                delegates = [] if mandate is None else [key for key, _ in mandate.delegates]
                if person not in delegates:
                    continue
                index = delegates.index(person)
                current = head.seats[seat].mandates.get(id) if seat in head.seats else None
                role = _ROLE_TEXTS[index == 0, current is not None and person in dict(current.delegates)]
                label = self.language.gettext(
                    role, whose=self.language.format_possessive(self.council(seat_state.council))
                )
                return seat, label if index < _FIRST_NUMBERED_SUBSTITUTE else f"{label} {index}"
        return None

    def _label_computer_key(self, key: bytes) -> str | None:
        """Return a label for a computer's key, such as `a computer of Quay`, or None if the key is not recognized.

        It recognizes the keys of this council's tellers, and of the nodes and tellers of its member councils.
        """
        links = self._council.branch.links
        if any(key == teller.key for link in links for teller in link.tellers):
            return self.language.gettext("the counting computer %(key)s", key=short_key(format_did_key(key)))
        for link in reversed(links):
            for seat in link.seats.values():
                if key in seat.nodes or any(key == node for _, node in seat.tellers):
                    return self.language.gettext("a computer of %(council)s", council=self.council(seat.council))
        return None

    def applicant(self, request: bytes, person: bytes) -> str:
        """Return the name of a person who asks to join.

        request: the id of the request.
        person: their key.
        """
        own_name = self.own_name(request)
        name = self.format_name(person, own_name, asking=True)
        if (
            self.language.is_precise
            or own_name is None
            or name == own_name
            or person in self._petnames
            or "..." in normalize_appearance(own_name)
        ):
            return name
        namesakes = {
            body.person
            for id, (_, _, body) in self._council.pending().requests.items()
            if normalize_appearance(self.own_name(id) or "") == normalize_appearance(own_name)
        }
        return name if len(namesakes) > 1 else self.language.gettext("%(name)s (a different person)", name=own_name)


def find_name_at_home(service: CouncilSource, person: bytes) -> str | None:
    """Return a person's name in the council whose pages are being read. None if she was never a member there."""
    names = _build_home_names(service)
    return None if names is None else names.find_member_name(person)


def _build_home_names(service: CouncilSource) -> PeopleNames | None:
    """Return the names of the council whose pages are being read. None outside the pages."""
    home = service.councils.get(service.home) if isinstance(service, VisitorView) else None
    return None if home is None else PeopleNames(service, home)


def _format_member_key(member: Member) -> str:
    """Return a member's key as `did:key:...` or, if the member is a council, the council's id."""
    return format_did_key(member.person) if member.seat is None else format_operation_id(member.person)
