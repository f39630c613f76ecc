"""News that someone changed whether a decision is listed as a rule or as a task."""

from collections.abc import Iterator

from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.motions.frozen_labels import find_rule_label
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.news_times import get_arrival
from folkmoot.web.hooks import PastEvent
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import Classify


def list_label_news(visit: Visit, since: int) -> Iterator[PastEvent]:
    """Yield a line for each decision that was made without a label, and labelled by someone else after `since` (ms)."""
    council = visit.council
    language = visit.names.language
    for subject in council.annotations.classified:
        ballot = council.ballot_box.ballots.get(subject)
        if not (subject in council.head.adopted if ballot is None else ballot.certified):
            continue
        labels = (one for one in council.annotations.about(subject) if isinstance(one.body, Classify))
        last = max(labels, key=lambda one: council.dag.rows[one.id])
        # Older programs recorded no arrivals, so the estimate is still needed.
        time = max(get_arrival(visit.service, council, last.id), _estimate_arrival(council, last))
        if time <= since or last.author == visit.me or (label := find_rule_label(council, subject)).is_frozen:
            continue
        name = visit.names.person(label.author).name
        if label.rule is None:
            words = language.gettext("This is no longer listed as a rule or as something to do.")
        elif label.rule:
            words = language.gettext("%(name)s has listed this as a rule.", name=name)
        else:
            words = language.gettext("%(name)s has listed this as something to do.", name=name)
        title = (
            proposal_title(visit.service, council, council.discussion.proposals[subject])
            if ballot is None
            else find_ballot_title(visit.service, council, ballot)
        )
        yield PastEvent(time, title or words, words if title else "", visit.get_page_path(subject))


def _estimate_arrival(council: Council, label: Annotation) -> int:
    """Return a label's time or, if it is backdated, that of the last operation by someone else to arrive before it."""
    dag = council.dag
    rows = (row for row in reversed(range(dag.rows[label.id])) if council.membership_of(dag.ids[row]) != label.author)
    return max(label.time, dag.time[next(rows, 0)])
