"""Give visitors of the web pages a view of this node's councils, in their language and without petnames."""

from collections.abc import Iterable, Iterator, Mapping, Set
from typing import Final, TypeAlias

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.count_wait import CountWait
from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.councils.unlisted_keys import UnlistedKeys
from folkmoot.formats.i18n.english import Language
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Choose
from folkmoot_protocol.council.voting.ballot import Ballot

ANY_READER: Final = b"any"
"""The `reader` of a view whose user checks by itself who may see a borrowed log or a group."""


class _VisibleCouncils(Mapping[bytes, Council]):
    """A node's councils, without other people's groups and the logs that it borrowed for them. It stays up to date."""

    def __init__(self, service: CouncilService, home: bytes, reader: bytes | None, *, with_groups: bool) -> None:
        self._service = service
        self._all = service.councils
        self._home = home
        self._reader = reader
        self._with_groups = with_groups
        self._hidden_ids_cache: tuple[str, Set[bytes]] = "", frozenset()

    def _list_hidden(self) -> Set[bytes]:
        service = self._service
        if self._hidden_ids_cache[0] != service.state_id:
            self._hidden_ids_cache = (
                service.state_id,
                {id for id in service.own_passes.list_borrowed() if not self._is_open(id)},
            )
        return self._hidden_ids_cache[1]

    def _is_open(self, id: bytes) -> bool:
        if id == self._home:
            return True
        if self._reader is None or not self._service.own_passes.has_pass(id):
            return False
        council = self._all[id]
        now = self._service.clock()
        people = (find_acting_person(council, membership, now) for membership in council.head.members)
        return self._reader == ANY_READER or self._reader in people

    def _is_hidden_group(self, council: Council) -> bool:
        """Return whether this is a group that the reader must not see. Anyone can name its id in an operation."""
        if not _is_private_group(council) or council.id == self._home:
            return False
        if self._with_groups and self._reader is not None and _may_know_group(council, self._reader):
            return False
        if not self._home and self._reader is None:
            return not council.head.parents  # The node itself does this group's work in a federation.
        home = self._all.get(self._home)
        return home is None or not (home.branch.seats_of(council.id) or council.branch.seats_of(home.id))

    def __getitem__(self, id: bytes) -> Council:
        council = self._all[id]
        if id in self._list_hidden() or self._is_hidden_group(council):
            raise KeyError(id)
        return council

    def __iter__(self) -> Iterator[bytes]:
        hidden = self._list_hidden()
        return (id for id, council in self._all.items() if id not in hidden and not self._is_hidden_group(council))

    def __len__(self) -> int:
        return sum(1 for _ in self)


def _is_private_group(council: Council) -> bool:
    """Return whether a council began as a group, and has become neither public nor a federation."""
    is_group = council.charter.chooses and council.charters[0].chooses
    return is_group and council.charter.visibility != "public" and not council.head.seats


def _may_know_group(group: Council, person: bytes) -> bool:
    """Return whether a person is in a group, or is asked to join it."""
    if person == ANY_READER or person in group.head.persons():
        return True
    choices = {id for id, one in group.invitations.invites.items() if isinstance(one, Choose) and one.person == person}
    return bool(choices) and any(
        id in choices and not (one.withdrawn or one.used) for id, one in group.pending().invitations.items()
    )


class VisitorView:
    """The part of a `CouncilService` that pages and notifications use, together with their reader's language.

    It has no `petnames`, which are private to this computer's user. `CouncilService` documents the attributes.

    host: the name of the people who run this node for a hosted council, or empty.
    reader: the visitor's personal key. A log that is here by a reading pass is left out unless she acts in it.
    home: the id of a council to which all readers belong, and whose members they therefore know by name.
        Its log is never left out.
    with_groups: whether to include the groups that the reader is in, or is asked to join. Others are left out.
    """

    def __init__(
        self,
        service: CouncilService,
        language: Language | None = None,
        host: str = "",
        home: bytes = b"",
        reader: bytes | None = None,
        *,
        with_groups: bool = True,
    ) -> None:
        self._service: Final = service
        self.language: Final = language or Language()
        self.host: Final = host
        self.home: Final = home
        self._reader: Final = reader
        self.councils: Final[Mapping[bytes, Council]] = _VisibleCouncils(service, home, reader, with_groups=with_groups)
        self.count_new_rivals: Final = service.count_new_rivals
        self.count_until_row: Final = service.count_until_row
        self.faults: Final = service.faults
        self.find_attachment: Final = service.find_attachment
        self.find_baseless_epoch: Final = service.find_baseless_epoch
        self.find_envelope: Final = service.find_envelope
        self.find_unknown_rules: Final = service.find_unknown_rules
        self.get_arrival_times: Final = service.get_arrival_times
        self.get_author_free_bytes: Final = service.get_author_free_bytes
        self.get_council: Final = service.get_council
        self.get_data_folder: Final = service.get_data_folder
        self.get_heads: Final = service.get_heads
        self.get_rows: Final = service.get_rows
        self.list_missing_attachments: Final = service.list_missing_attachments
        self.list_operations_by_prefix: Final = service.list_operations_by_prefix
        self.list_pending_joins: Final = service.list_pending_joins
        self.list_rivals: Final = service.list_rivals
        self.list_texts: Final = service.list_texts
        self.load_envelopes: Final = service.load_envelopes
        self.load_fact: Final = service.load_fact
        self.may_read: Final = service.may_read
        self.node: Final = service.node
        self.open_attachment: Final = service.open_attachment
        self.own_passes: Final = service.own_passes
        self.peer_branches: Final = service.peer_branches
        self.predict_outcome: Final = service.predict_outcome
        self.save_fact: Final = service.save_fact
        self.seat_applications: Final = service.seat_applications
        self.signal_change: Final = service.signal_change
        self.subscribe: Final = service.subscribe
        self.teller_keys: Final = service.teller_keys

    def with_home(self, home: bytes) -> "VisitorView":
        """Return this view for all members of the council with this id, and so without the reader's other groups."""
        return VisitorView(self._service, self.language, self.host, home, self._reader, with_groups=False)

    # The service replaces these while it runs, so they are looked up each time.

    @property
    def changed(self) -> trio.Event:
        return self._service.changed

    @property
    def state_id(self) -> str:
        return self._service.state_id

    @property
    def teller(self) -> bytes | None:
        return self._service.teller

    def clock(self) -> int:
        return self._service.clock()

    def earliest_clock(self) -> int:
        return self._service.earliest_clock()

    def find_count_wait(self, council: Council, ballot: Ballot) -> CountWait | None:
        return self._service.find_count_wait(council, ballot)

    def list_unlisted_keys(self, council: Council) -> Iterable[UnlistedKeys]:
        return self._service.list_unlisted_keys(council)


CouncilSource: TypeAlias = CouncilService | VisitorView
"""What a query reads from: the service itself for this computer's user, or a view for a visitor."""
