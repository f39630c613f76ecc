"""Find the accounting entries that are not confirmed yet, and build the inbox items that ask members to confirm them.

This covers hours of help, money between members, and the common fund.
"""

from collections.abc import Collection, Iterator
from typing import Final, NamedTuple

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.corrected_entries_queries import find_reversed_entry
from folkmoot.features.accounts.repeats_queries import get_book_name
from folkmoot.features.accounts.withdrawn_entries_queries import list_withdrawn_entries
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
    QuickAnswer,
    Responsibility,
)
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership, format_operation_id

ENTRY_DISPUTED: Final = gettext_noop("%(name)s says this was wrong after all: %(words)s")
"""The message to a member when the other person involved says that their entry is wrong."""


_ENTRY_DENIED: Final = gettext_noop("%(name)s says that what you recorded is wrong. Talk to them, or undo it.")
_WITHDRAWN: Final = gettext_noop(
    "An entry that you withdrew counts anyway. Undo it if it is wrong, or else confirm it."
)


class UnconfirmedEntry(NamedTuple):
    """An accounting entry that still has to be confirmed, and that its author has not withdrawn.

    asked: the members whose own accounts it affects, and who have not answered yet.
    has_departed: whether a member who had to confirm it has left the council.
    needs_common_yes: whether someone also has to confirm it on behalf of the whole council.
    denied_by: the members who disputed it.
    silent: whether silence counts as consent, so that the members in `asked` need not answer.
    """

    entry: SignedEntry[Entry]
    asked: MemberSet
    has_departed: bool
    needs_common_yes: bool
    denied_by: MemberSet
    silent: bool = False

    def announce(self, snapshot: CouncilSnapshot, request: ActionRequest, says: str) -> ActionRequest:
        """Turn a request to confirm this accounting entry into a mere notice, if silence counts as consent.

        Otherwise return `request` unchanged.

        says: the sentence for the notice, in which `%(words)s` stands for the time that is left to object.
        """
        if not self.silent:
            return request
        language = snapshot.names.language
        book = snapshot.council.book
        id = self.entry.id
        until = book.objection_end(id)
        if until is not None:
            time_left = language.until(until, snapshot.now)
        elif book.silent_times(id) is None:
            time_left = language.gettext("for three days once you are back")
        else:
            time_left = language.gettext("for three days")
        return request._replace(says=says, words=time_left, fresh=True)

    def list_confirmers(self, snapshot: CouncilSnapshot, among: MemberSet) -> MemberSet:
        """Return the members in `among` who may confirm this accounting entry on behalf of the whole council.

        Those who have disputed it are left out.
        """
        return self._list_possible_confirmers(snapshot, among) - self.denied_by

    def _list_possible_confirmers(self, snapshot: CouncilSnapshot, among: MemberSet) -> MemberSet:
        book = snapshot.council.book
        return frozenset(who for who in among if book.may_say(Membership(who), self.entry.id))

    def build_denial_requests(self, snapshot: CouncilSnapshot, kind: str) -> list[ActionRequest]:
        """Return a list with one notice that tells this accounting entry's author that it is disputed, or else `[]`.

        kind: the key of the `ItemKind` for the notice, on whose page the author can undo the entry.
        """
        author = snapshot.members & {self.entry.author}
        return (
            [ActionRequest(kind, author, self.entry.time, min(self.denied_by), together=True, says=_ENTRY_DENIED)]
            if self.denied_by
            else []
        )

    def build_item(
        self, snapshot: CouncilSnapshot, requests: Collection[ActionRequest], confirmers: MemberSet
    ) -> PendingItem:
        """Build the inbox item (pending item) that asks members to confirm this accounting entry.

        Until the entry is confirmed, members who disputed it can still confirm it, and its author can undo it.

        requests: what members are asked to do about it.
        confirmers: the members who may confirm it on behalf of the whole council.
        """
        signers = self.asked | confirmers | self._list_possible_confirmers(snapshot, self.denied_by & snapshot.members)
        active = tuple(request for request in requests if request.members)
        return PendingItem(
            format_operation_id(self.entry.id),
            active,
            can={"book.sign": signers},
            undoable={"book.entry": snapshot.members & {self.entry.author}},
            is_optional=not active,
        )


def list_unconfirmed_entries(snapshot: CouncilSnapshot) -> Iterator[UnconfirmedEntry]:
    """List all accounting entries that still have to be confirmed, the oldest first."""
    book = snapshot.council.book
    for entry in book.waiting():
        deniers = frozenset(book.list_responders(entry.id, no=True))
        if entry.author not in deniers:
            missing = book.missing(entry.id)
            member_accounts = frozenset(account.name for account in missing if account.sort == MEMBER_ACCOUNT)
            needs_common_yes = any(account.sort != MEMBER_ACCOUNT for account in missing)
            asked = (member_accounts & snapshot.members) - deniers
            has_departed = not member_accounts <= snapshot.members
            yield UnconfirmedEntry(
                entry, asked, has_departed, needs_common_yes, deniers, book.needs_no_answer(entry.id)
            )


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    """Yield what members still have to settle about unconfirmed accounting entries, for example before they leave.

    Each entry gives one item for its author, one for each member who has yet to confirm it, and one for each current
    member who disputed it.
    """
    language = snapshot.names.language
    for pending in list_unconfirmed_entries(snapshot):
        body = pending.entry.body
        total = sum(amount for *_, amount in body.lines if amount > 0)
        amount = format_duration(total, language) if body.unit == MINUTES else language.money(total, body.unit)
        asked_names = language.format_list(sorted(snapshot.names.person(Membership(who)).name for who in pending.asked))
        page = get_book_name(body)
        author_text = gettext_noop("You recorded this, and it still has to be confirmed: %(words)s")
        yield Responsibility(
            pending.entry.author, author_text, page, f"{amount} ({asked_names})" if asked_names else amount
        )
        author_name = snapshot.names.person(Membership(pending.entry.author)).name
        entry = pending.entry.id
        yes = QuickAnswer(gettext_noop("Yes, it’s correct"), "book.sign", {"entries": [entry]}, (entry,))
        no = QuickAnswer(gettext_noop("No"), "book.sign", {"entries": [entry], "no": True}, (entry,))
        # Confirming a reversal cancels another entry, and a sum alone shows neither that nor further accounts.
        is_plain = len(body.lines) == 2 and find_reversed_entry(snapshot.council.book, pending.entry) is None
        answers = (yes, no) if is_plain else ()
        confirmer_text = gettext_noop("You have not said yet whether this is correct: %(words)s")
        for who in pending.asked:
            yield Responsibility(who, confirmer_text, page, f"{amount} ({author_name})", answers=answers)
        for who in pending.denied_by & snapshot.members:  # Once they have left, someone else is asked.
            yield Responsibility(
                who,
                gettext_noop("You said this was wrong, but it is still recorded: %(words)s"),
                page,
                f"{amount} ({author_name})",
                answers=answers[:1],
            )


def _list_withdrawn_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Ask the authors of withdrawn entries that count to undo them."""
    for entry in list_withdrawn_entries(snapshot.council):
        if entry.author in snapshot.members:
            author = frozenset({entry.author})
            kind = "withdrawn-hours" if entry.body.unit == MINUTES else "withdrawn-money"
            request = ActionRequest(kind, author, entry.time, page=get_book_name(entry.body))
            yield PendingItem(
                format_operation_id(entry.id), (request,), can={"book.entry": author, "book.sign": author}
            )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        item_kinds={
            "withdrawn-hours": ItemKind(6, _WITHDRAWN, ("look",), "hours", "moot hours undo {id}"),
            "withdrawn-money": ItemKind(6, _WITHDRAWN, ("look",), "money", "moot year undo {id}"),
        },
        list_items=_list_withdrawn_items,
        list_responsibilities=_list_responsibilities,
    )
)
