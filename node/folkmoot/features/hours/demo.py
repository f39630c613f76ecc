"""Sample data for the demonstration council, Mill Street: hours of help between neighbours, for its time bank."""

from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import Final

from folkmoot.runtime.demo import hooks
from folkmoot.runtime.demo.people import Neighbour, OperationBatch
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT
from folkmoot_protocol.council.operations.accounts import Entry, Sign
from folkmoot_protocol.council.units import MINUTES

_HELPED: Final = (
    ("Grace", "Omar", "Grace", 90, "my tap", 150, None),
    ("Nina", "Ines", "Nina", 120, "Leo, while I was at the dentist", 120, None),
    ("Finn", "Finn", "Ana", 60, "bicycle", 100, "Ana"),
    ("Nina", "Nina", "Grace", 45, "shopping", 75, "Grace"),
    ("Jan", "Jan", "", 180, "The hall’s windows are clean", 30, "Sara"),
    ("Tom", "Tom", "Priya", 120, "shelves", 26, None),
    ("Nina", "Nina", "", 60, "snow", 6, None),  # Any three other members are asked to confirm this one.
)
"""Entries: the author, who gave help, who received it (empty: all), minutes, subject, hours ago, who confirmed it."""


@hooks.add_demo_data.implement
def add_demo_data(batch: OperationBatch, people: Mapping[str, Neighbour]) -> None:
    """Add sample entries about neighbours helping each other to the demonstration's time bank.

    Two entries are left unconfirmed: Priya has yet to confirm one, and other members one that Nina recorded.

    batch: the batch that collects the signed operations.
    people: the neighbours by name.
    """
    memberships = batch.memberships()
    for author, giver, receiver, minutes, subject, ago, confirmer in _HELPED:
        day = (datetime.now(UTC).astimezone() - timedelta(hours=ago)).date().isoformat()
        debit = (MEMBER_ACCOUNT, memberships[receiver], -minutes) if receiver else (COMMON_ACCOUNT, b"", -minutes)
        body = Entry(day, MINUTES, sorted([(MEMBER_ACCOUNT, memberships[giver], minutes), debit]), 0)
        entry = batch.sign_operation(people[author], "book.entry", body.data(), subject, ago=ago)
        if confirmer is not None:
            batch.sign_operation(people[confirmer], "book.sign", Sign([entry]).data(), needs=[entry], ago=ago - 1)
