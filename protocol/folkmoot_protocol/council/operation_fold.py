"""The fold of `Council`: that of the core (`core_fold.py`) with all everyday subjects."""

from collections.abc import Collection, Sequence

from ..ids import Membership
from ..log.dag import Dag
from .accounting.book import Book
from .accounting.closed_periods import ClosedPeriods
from .accounting.copy_erasures import CopyErasures
from .accounting.intake import Intake
from .accounting.permissions import AccountingRights
from .accounting.subject import Accounting
from .charter import Charter
from .core_fold import CoreFold
from .epoch.branch import Branch
from .epoch.known_at_decision import Precedence
from .household.archives import Archives
from .household.idea_questions import IdeaQuestions
from .household.lists import Lists
from .household.meetings import Meetings
from .household.orders import Orders
from .household.postings import Postings
from .household.quick_questions import QuickQuestions
from .household.rota import Rota
from .household.signups import Signups
from .household.surveys import Surveys
from .membership.write_access import Standings

__all__ = ["OperationFold"]


class OperationFold(CoreFold):
    """Builds a council's state, including the subjects that decide nothing, from the operations in its log."""

    subject_types = (
        *CoreFold.subject_types,
        *(Rota, Orders, QuickQuestions, IdeaQuestions, Lists, Archives, Surveys, Signups, Postings, Meetings),
        Accounting,
    )

    def __init__(
        self, council: bytes, dag: Dag, standings: Standings, branch: Branch, charters: Sequence[Charter]
    ) -> None:
        super().__init__(council, dag, standings, branch, charters)
        self.rota = Rota(self.discussion)
        self.orders = Orders()
        self.quick = QuickQuestions()
        self.ideas = IdeaQuestions()
        self.lists = Lists()
        self.archives = Archives()
        self.surveys = Surveys()
        self.signups = Signups(dag, branch)
        self.postings = Postings()
        self.meetings = Meetings(self._get_members_at)
        self.annotations.hideable.append(self.meetings)
        # This must not be a lambda, because the council is pickled for the next start.
        precedence = Precedence(dag, branch, charters, self._get_assents, self.ballot_box.closes_of)
        rights = AccountingRights(dag, standings, branch, charters, precedence)
        self.intake = Intake(rights, Book(dag, rights, ClosedPeriods(dag, branch, rights, self.ballot_box.ballots)))
        self._register(self.rota, self.orders, self.quick, self.ideas, self.lists, self.archives, self.surveys)
        accounting = Accounting(self.intake, dag, standings, CopyErasures(self.intake, self._erasures.erased))
        self._register(self.signups, self.postings, self.meetings, accounting)

    def _get_members_at(self, deps: Sequence[bytes]) -> Collection[Membership]:
        """Return the members of the council as of the operations `deps`, on which another one directly builds."""
        dag = self._dag
        return self._branch.links[max(dag.epoch[dag.rows[dep]] for dep in deps)].members
