"""What the phones of the demonstration with a hosted group do with quick questions."""

import re
import secrets
import time
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Final

from folkmoot.runtime.demo import hooks
from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

_EVENINGS: Final = (2, 3, 5)
"""The evenings on which the group could meet, in days from now."""
_DAY_ANSWERS: Final = ("yes", "yes", "if need be", "no")


@hooks.act_in_demo_group.implement
def act_in_demo_group(phones: Sequence[HostedPhone]) -> str:
    """Ask when to meet, and let everyone answer."""
    days = [f"{datetime.now().astimezone() + timedelta(days=days):%Y-%m-%d} 19:00" for days in _EVENINGS]
    until = time.time_ns() // 1_000_000 + DAY_MS
    question = {"title": 0, "until": until, "answers": days, "days": True}
    question_id = phones[0].say("quick.ask", question, "When do we meet?")
    for index, phone in enumerate(phones):
        answers = [[day, "yes" if (index + day) % 3 else "if need be"] for day in range(len(days))]
        phone.say("quick.say", {"ask": question_id, "says": answers}, needs=[question_id])
    return "They vote on when to meet. All eight have answered."


@hooks.answer_as_demo_guest.implement
def answer_as_demo_guest(phone: HostedPhone, answered: set[str]) -> None:
    """Give a random answer to each open question whose id is not in `answered`, and add the id there."""
    question_ids = set(re.findall(r'/quick/([a-z0-9]+)"', phone.open_page(f"{phone.path}/quick")))
    for id in question_ids - answered:
        page = phone.open_page(f"{phone.path}/quick/{id}")
        offered = sorted({int(index) for index in re.findall(r'data-places="(\d+)" data-says="yes"', page)})
        if offered:
            # In a poll about days, people answer for each day. In other polls, they choose one answer.
            chosen = offered if "data-several" in page else [secrets.choice(offered)]
            answers = [[index, "yes" if len(chosen) == 1 else secrets.choice(_DAY_ANSWERS)] for index in chosen]
            question = parse_operation_id(id)
            phone.say("quick.say", {"ask": question, "says": answers}, needs=[question])
        answered.add(id)
