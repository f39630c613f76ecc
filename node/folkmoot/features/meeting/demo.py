"""Sample data for the demonstration council, Mill Street: a meeting in a few days."""

from collections.abc import Mapping
from datetime import datetime

from folkmoot.runtime.demo import hooks
from folkmoot.runtime.demo.mill_street import get_next_evening
from folkmoot.runtime.demo.people import Neighbour, OperationBatch


@hooks.add_demo_data.implement
def add_demo_data(batch: OperationBatch, people: Mapping[str, Neighbour]) -> None:
    """Call a meeting, to which Nina is coming, and put an item on its agenda."""
    meeting = {"at": get_next_evening(datetime.now().astimezone(), days=2), "title": 0}
    call = batch.sign_operation(people["Ana"], "meet.call", meeting, "In the hall. Bring a cup.", ago=26)
    batch.sign_operation(people["Nina"], "meet.say", {"on": call, "at": meeting["at"], "says": "yes"}, ago=25)
    batch.sign_operation(people["Yusuf"], "meet.point", {"title": 0}, "Who closes the yard at night?", ago=25)
