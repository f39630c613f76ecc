"""A council as nodes compute it: the core (`core.py`) with all everyday subjects."""

from collections.abc import Sequence

from .accounting.book import Book
from .accounting.entries_seen import EntryTasks
from .core import MAX_LIMBO, CoreCouncil, Heads
from .household.archives import Archives
from .household.idea_questions import IdeaQuestions
from .household.lists import Lists
from .household.meetings import Meetings
from .household.orders import Orders
from .household.postings import Postings
from .household.quick_questions import QuickQuestions
from .household.rota import Rota
from .household.signups import Signups
from .household.signups_seen import SignupTasks
from .household.surveys import Surveys
from .operation_fold import OperationFold
from .teller_tasks.base import SubjectTask

__all__ = ["MAX_LIMBO", "Council", "Heads"]


class Council(CoreCouncil):
    """One node's copy of a council, with its accounts, its rota and the other subjects that decide nothing.

    Create one with `Council.found`, and add operations with `insert`. Its epochs and its digest are those of
    `CoreCouncil`, which describes the members, discussions and ballots.
    """

    _fold_type = OperationFold
    fold: OperationFold

    def create_teller_tasks(self, key: bytes) -> Sequence[SubjectTask]:
        """Return new tasks for the teller with the public key `key`: confirming sign-ups and accounting entries."""
        return SignupTasks(self, key), EntryTasks(self, key)

    @property
    def book(self) -> Book:
        """The council's accounts: hours and money that members gave each other."""
        return self.fold.intake.book

    @property
    def orders(self) -> Orders:
        """The council's group orders: purchases that several members make together."""
        return self.fold.orders

    @property
    def quick(self) -> QuickQuestions:
        """The quick questions, which members answer with one press and which decide nothing."""
        return self.fold.quick

    @property
    def ideas(self) -> IdeaQuestions:
        """The brainstorming questions, to which every member can add ideas and which decide nothing."""
        return self.fold.ideas

    @property
    def lists(self) -> Lists:
        """The lists that all members add to, such as the shopping list."""
        return self.fold.lists

    @property
    def archives(self) -> Archives:
        """The council's archives: collections of texts imported from elsewhere, such as another program."""
        return self.fold.archives

    @property
    def surveys(self) -> Surveys:
        """The surveys that this council sends to the people in its member councils."""
        return self.fold.surveys

    @property
    def meetings(self) -> Meetings:
        """The council's meetings, each with the replies to its invitation, its agenda topics and its minutes."""
        return self.fold.meetings

    @property
    def signups(self) -> Signups:
        """The sign-up lists: offers with limited places, and who wants one."""
        return self.fold.signups

    @property
    def postings(self) -> Postings:
        """The postings: operations, such as an offer to lend a tool, that the protocol stores without checking what
        they mean.
        """
        return self.fold.postings

    @property
    def rota(self) -> Rota:
        """The rota: who does which task on which day."""
        return self.fold.rota

    def list_twins(self, id: bytes, limit: int) -> Sequence[bytes]:
        """List an operation's id and, for an entry or a bill, those of up to `limit` twins."""
        return self.book.list_twins(id, limit) if self.fold.intake.among([id]) else [id]
