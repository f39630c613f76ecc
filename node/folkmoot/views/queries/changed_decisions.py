"""Find the later decisions by which a council changed or overturned earlier ones."""

from collections.abc import Callable
from typing import TypeAlias

from folkmoot.views.messages.federation.referrals import get_latest_entry, is_referred
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry

_Subject: TypeAlias = tuple[object, ...]


def list_later_changes(
    council: Council, is_known: Callable[[BranchEpoch, EpochEntry], bool]
) -> list[tuple[BranchEpoch, EpochEntry]]:
    """List the entries because of which some decisions no longer hold, each with its epoch, the latest first.

    A change that only waits for the member councils does not count, and neither does one that was undone.

    is_known: returns whether an entry is one of those decisions.
    """
    known: dict[_Subject, object] = {}
    changes: dict[_Subject, tuple[BranchEpoch, EpochEntry]] = {}
    for link in council.branch.links:
        for entry in link.effects:
            if is_known(link, entry):
                settings = _list_settings(get_latest_entry(council, entry)) | _list_settings(entry)
                known |= settings
                for subject in settings:
                    changes.pop(subject, None)
            elif not is_referred(entry):
                for subject, value in _list_settings(entry).items():
                    if known.get(subject, value) == value:
                        changes.pop(subject, None)
                    else:
                        changes[subject] = link, entry
    distinct = {id(entry): (link, entry) for link, entry in changes.values()}
    return sorted(distinct.values(), key=lambda change: -change[0].number)


def _list_settings(entry: EpochEntry) -> dict[_Subject, object]:
    """Return what an entry determines until another one changes it: a subject, such as an office -> its new value."""
    settings = _list_own_settings(entry)
    if "record" in entry and entry["kind"] != "lapse":
        settings["stands", entry["ballot"]] = True
    return settings


def _list_own_settings(entry: EpochEntry) -> dict[_Subject, object]:  # a table
    match entry["kind"]:
        case "adopt" | "in-force":
            return {("text", entry["proposal"]): entry["version"], ("stands", entry["version"]): True}
        case "charter":
            return {("charter",): entry["charter"], ("stands", entry["charter"]): True}
        case "referred":
            return {("stands", entry["subject"]): True}
        case "returned":
            return {("stands", entry["version"]): False}
        case "overrule":
            return {("stands", entry["decided"]): False}
        case "admit" | "remove":
            return {("member", entry["membership"]): entry["kind"]}
        case "seat":
            return {("member", entry["seat"]): "admit"}
        case "suspend":
            return {("suspended", entry["seat"]): entry["suspended"]}
        case "office":
            return {("office", entry["office"]): set(entry["members"])}
        case "shares":
            return {("shares", member): number for member, number in entry["shares"]}
        case "tellers":
            return {("tellers",): entry["tellers"]}
        case "form" | "reform":
            return {("committee", entry["committee"]): (entry["remit"], set(entry["members"]))}
        case "dissolve":
            return {("committee", entry["committee"]): None}
        case "join" | "part":
            return {("parent", entry["parent"]): entry["kind"]}
        case "mandate":
            people = [delegate["person"] for delegate in entry["delegates"]]
            return {("delegates", entry["parent"]): people} | {
                ("delegate", entry["parent"], one): True for one in people
            }
        case "recall":
            return {("delegate", entry["parent"], entry["person"]): False}
        case "instruct":
            return {("instruction", entry["parent"], entry.get("ballot")): (entry.get("split"), entry.get("allowed"))}
        case "hand-up":
            return {("matter", entry["parent"], entry["matter"]): entry["handed"]}
    return {}
