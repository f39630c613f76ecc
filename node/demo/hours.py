"""Sample data for the demonstration council, Mill Street: hours of help between neighbours, for its time bank."""

from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import Final

from node.demo.people import Neighbour, OperationBatch
from protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT
from protocol.council.accounting.units import MINUTES
from protocol.council.operations.accounts import Entry, Sign

_HELPED: Final = (
    ("Grace", "Omar", "Grace", 90, "my tap", 150, None),
    ("Nina", "Ines", "Nina", 120, "Leo, while I was at the dentist", 120, None),
    ("Finn", "Finn", "Ana", 60, "bicycle", 100, "Ana"),
    ("Nina", "Nina", "Grace", 45, "shopping", 75, "Grace"),
    ("Jan", "Jan", "", 180, "The hall’s windows are clean", 30, "Sara"),
    ("Tom", "Tom", "Priya", 120, "shelves", 26, None),
    ("Nina", "Nina", "", 60, "snow", 6, None),  # of the others, any three are asked to confirm it
)
"""Entries: the author, who gave help, who received it (empty: all), minutes, subject, hours ago, who confirmed it."""


def record_demo_hours(there: OperationBatch, people: Mapping[str, Neighbour], who: Mapping[str, bytes]) -> None:
    """Add sample entries about neighbours helping each other to the demonstration's time bank.

    Two entries are left unconfirmed: Priya has yet to confirm one, and other members one that Nina recorded.

    there: the batch that collects the signed operations.
    people: the neighbours by name.
    who: their membership ids by name.
    """
    for wrote, gave, had, minutes, what, ago, confirmed in _HELPED:
        day = (datetime.now(UTC).astimezone() - timedelta(hours=ago)).date().isoformat()
        down = (MEMBER_ACCOUNT, who[had], -minutes) if had else (COMMON_ACCOUNT, b"", -minutes)
        body = Entry(day, MINUTES, sorted([(MEMBER_ACCOUNT, who[gave], minutes), down]), 0)
        entry = there.sign_operation(people[wrote], "book.entry", body.data(), what, ago=ago)
        if confirmed is not None:
            there.sign_operation(people[confirmed], "book.sign", Sign([entry]).data(), needs=[entry], ago=ago - 1)
