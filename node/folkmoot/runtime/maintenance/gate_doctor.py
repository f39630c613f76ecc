"""Checks for `moot doctor`: whether phones find the hall through its gate, and the state of a gate.

A gate is a public server through which phones reach halls, the web servers of groups.
"""

from collections.abc import Iterator

from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_ok_finding, build_problem_finding
from folkmoot.views.schemas.gate import GateAnswer, LookAnswer
from folkmoot.views.schemas.maintenance import Finding

_RETRY_NOTE = "This computer tries again automatically."


def examine_gate_connection(status: LookAnswer, ip: str = "") -> Iterator[Finding]:
    """Yield findings, with advice, on whether phones can reach this node's pages through their public gateway.

    status: the result of checking how phones reach the pages.
    ip: this computer's address in the local network, if it has one.
    """
    if not status.name:
        yield build_problem_finding("gate", status.trouble)
        return
    if not status.shares:
        yield build_note_finding(
            "meeting",
            f"The gate's version of Folkmoot is too old to share {status.name}, so that name only works while this computer is on.",
            "Ask its administrator to update it, or to invite a second home: moot gate invite NAME --meeting",
        )
    if status.meeting:
        yield _examine_meeting_point(status)
        return
    name = status.name
    qualifier = " from elsewhere" if status.led and status.indoors else ""
    if status.answers == "another":
        yield build_problem_finding(
            "gate",
            f"Another computer answers at {name}, and could read and change what phones send. It belongs to the owner of that name or to someone who has broken in there, or this computer's data was restored on it.",
            "Tell everyone not to open the pages. Then ask the gate's administrator. If they cannot explain it, use another gate.",
        )
    elif status.answers == "copy":
        yield build_problem_finding(
            "gate",
            f"Phones that open {name} are not passed on to this computer, but get an answer with this hall's own key. So another computer seems to have a copy of all data here.",
            "If there is one, switch off one of the two for good: with the same keys, they contradict each other. If this is the only one, leave it on, and ask the gate's administrator where the name leads.",
        )
    elif not status.near and status.line:
        yield build_problem_finding(
            "gate",
            f"The gate does not respond, so phones cannot open the pages{qualifier}.",
            f"Ask its administrator whether it is running. {_RETRY_NOTE}",
        )
    elif not status.near:
        yield build_problem_finding(
            "gate",
            f"This computer has no connection to others, so phones cannot open the pages{qualifier}.",
            f"Check whether the hall is connected to the internet. If it is, ask the gate's administrator whether the gate is running. {_RETRY_NOTE}",
        )
    elif status.state == "moved":
        yield build_problem_finding(
            "gate",
            f"The hall has a new computer at the gate, so phones that open {name} go there, and not here.",
            "If no one has moved the hall, ask the gate's administrator at once.",
        )
    elif status.state in ("ended", "none"):
        yield build_problem_finding(
            "gate",
            f"This hall can no longer use {name} at the gate, so phones cannot open the pages.",
            "Ask its administrator why. With a new invitation from them: moot gate use INVITATION",
        )
    elif status.answers == "nobody":
        yield build_problem_finding(
            "gate",
            f"The gate is running, but no one answers at {name}.",
            "Ask the gate's administrator whether that name still leads to the gate.",
        )
    elif status.answers == "hall":
        yield build_ok_finding(
            "gate", f"Phones reach the pages at https://{name} through the gate, which cannot read them."
        )
    if status.trouble:
        yield build_problem_finding(
            "gate",
            status.trouble,
            "This computer tries again every hour or two. If the problem lasts for a day, ask the gate's administrator.",
        )
    yield from _examine_indoor_phones(status, ip)


def _examine_meeting_point(status: LookAnswer) -> Finding:
    """Return a finding on whether other nodes can reach this one at a name that is only a meeting point."""
    consequence = f"so other computers cannot reach this one at {status.name}"
    if not status.near:
        return build_problem_finding(
            "meeting",
            f"The gate does not respond, {consequence}.",
            f"Check whether this computer is connected to the internet. If it is, ask the gate's administrator whether the gate is running. {_RETRY_NOTE}",
        )
    if status.state != "lent":
        return build_problem_finding(
            "meeting",
            f"The gate no longer lends its name to this computer, {consequence}.",
            "Ask its administrator why. With a new invitation from them: moot gate use INVITATION --meeting",
        )
    if status.answers != "hall":
        return build_problem_finding(
            "meeting",
            f"The gate is running, but a test connection to {status.name} did not arrive here.",
            "Ask the gate's administrator whether that name still leads to the gate.",
        )
    return build_ok_finding("meeting", f"Other computers can reach this one through the gate, at {status.name}.")


def _examine_indoor_phones(status: LookAnswer, ip: str) -> Iterator[Finding]:
    """Yield a finding about whether phones on the local Wi-Fi can open the group's pages while the internet is down.

    status: the result of checking how phones reach the pages.
    ip: this computer's address in the local network, or empty.
    """
    host = status.name.partition(":")[0]
    if status.led and status.indoors:
        yield build_ok_finding(
            "gate",
            f"Phones in the hall's own Wi-Fi can open the pages without the internet, because {host} leads to this computer there. When the internet is down, most phones disconnect from the Wi-Fi. People then have to switch off mobile data, and choose to stay if the phone asks.",
        )
    elif status.led:
        yield build_problem_finding(
            "gate",
            f"In the hall's own Wi-Fi, {host} leads to this computer, but phones cannot connect to it. {status.shut}".rstrip(),
            "Until that is fixed, remove the name from the router's settings. Phones then use the gate again.",
        )
    elif status.indoors and ip and status.state not in ("moved", "ended", "none"):
        yield build_note_finding(
            "gate",
            "When the internet is down, phones cannot open the pages in the hall's own Wi-Fi either.",
            f"If possible, set the router to resolve {host} to {ip}. Look for 'local DNS' or 'host names' in its settings.",
        )


def examine_gate(answer: GateAnswer) -> Iterator[Finding]:
    """Yield findings about this node's gateway, which relays phones to groups' web servers. Nothing if it runs none.

    They report its errors, how many web servers are connected, and how many councils it hosts.
    """
    if not answer.gate:
        return
    if answer.trouble:
        yield build_problem_finding("gate", answer.trouble)
        return
    if answer.host is not None:
        for problem in answer.host.problems:
            yield build_problem_finding("gate", problem)
        yield build_ok_finding("gate", f"This computer hosts councils: {len(answer.host.councils)}.")
    halls = [line for line in answer.names if line.state in ("here", "away")]
    connected = sum(line.state == "here" for line in halls)
    yield build_ok_finding(
        "gate", f"This computer is a gate. Halls that use it: {len(halls)}. Connected now: {connected}."
    )
