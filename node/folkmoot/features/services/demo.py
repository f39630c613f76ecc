"""Sample data for the demonstration council, Mill Street: a cleaning service, with its payments and grades."""

from datetime import datetime, timedelta
from typing import Final

from folkmoot.features.accounts.amounts import Money
from folkmoot.features.accounts.common_fund import COUNT_HEADING, TILL, make_entry_lines
from folkmoot.features.services.terms import Terms, build_question, format_terms
from folkmoot.runtime.demo import mill_street
from folkmoot.runtime.demo.mill_street import COMMITTEE, COMMITTEE_MEMBERS, TREASURER, MillStreet, choose_short_deadline
from folkmoot.runtime.demo.people import OperationBatch
from folkmoot.runtime.demo.street_topics import StreetTopics
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.operations.kinds import Adopt

_TITLE: Final = "Cleaning the stairs"
_PROMISES: Final = ("Clean stairs every week", "A living wage", "No harsh chemicals")
_GRADES: Final = ([4, 5, 1], [3, 5, 2], [4, 4, 2], [5, 5, 3], [4, 5, 2])


@mill_street.hold_demo_vote.implement
def hold_demo_vote(street: MillStreet, batch: OperationBatch) -> bytes:
    """Commission the service, pay for it, and let the committee grade it."""
    day = datetime.now().astimezone().date() - timedelta(days=2)
    terms = Terms("The Broom Co-op", Money(600_00, "EUR"), _PROMISES, day, COMMITTEE)
    text = StreetTopics(batch, street.people).propose("Grace", _TITLE, format_terms(terms), 99, is_rule=True)
    street.decide(batch, Adopt(text, text), 98)

    question = build_question(terms)
    deadline = choose_short_deadline(batch)
    title = f"Assessment: {_TITLE}"
    ballot = street.open_ballot(
        batch, "Grace", title, question, deadline, needs=[text], committee=COMMITTEE, pins=[text]
    )
    for name, grades in zip(COMMITTEE_MEMBERS, _GRADES, strict=True):
        street.cast_vote(batch, ballot, name, grades, ago=0)

    treasurer = street.people[TREASURER]
    ours = (COMMON_ACCOUNT, b"")
    till = (PLACE_ACCOUNT, TILL)
    count = Entry(day.isoformat(), "EUR", make_entry_lines(ours, till, 1450_00), heading=COUNT_HEADING).data()
    payment = Entry(day.isoformat(), "EUR", make_entry_lines(till, ours, 450_00), text=0, on=text).data()
    batch.sign_operation(treasurer, "book.entry", count, ago=48)
    batch.sign_operation(treasurer, "book.entry", payment, "Three months of cleaning", needs=[text], ago=48)
    batch.submit()
    return ballot
