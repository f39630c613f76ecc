"""The laws that all checks keep. Each function returns the ways in which they are broken, as sentences.

The laws never ask a check whether an edited file is valid. They compare what it says with what it says about honest
files, and with what the other check says.
"""

import re
from collections import defaultdict
from functools import cache

from folkmoot_protocol.ids import format_operation_id

from .honest_files import list_honest_files
from .reports import ask_command, ask_library

_TEXTS = frozenset({"title", "text"})
_PAGE_CAVEATS = {
    r"because they are not in the file": "absent",
    r"^That (the only counting computer was|all counting computers were) honest": "sole",
    r"does not say whose they are": "unowned",
    r"these people had no vote": "ineligible",
    r"no valid choice": "unopened",
    r"of the keys belong to their voters": "ungranted",
    r"used several devices": "merged",
    r"could have made it up alone|^That the earlier history": "alone",
    r"members replaced the old ones": "ousted",
    r"may have cast it for someone else": "unbound",
    r"lots were drawn fairly": "lot",
    r"candidates' names": "names",
    r"wording of the proposal that was voted on": "wording",
    r"for this change to take effect": "weighty",
}
"""A caveat that only some files have, as the command words it -> the name of the page's sentence for it."""
PAGE_CAVEAT_NAMES = frozenset(_PAGE_CAVEATS.values())


@cache
def list_truths(is_sealed):
    """Map each subject to what the honest files claim about it."""
    truths = defaultdict(list)
    for honest in list_honest_files():
        verdict = ask_command(honest.data, honest.seal if is_sealed else "")
        found = ask_library(honest.data) | (verdict.claims if verdict else {})
        for subject, claims in found.items():
            truths[subject].append(claims)
    return dict(truths)


def prove_nothing_new(claims_by_subject, *, is_sealed):
    """A report states only what one honest file proves about each subject, with that file's caveats."""
    faults = []
    for subject, claims in claims_by_subject.items():
        truths = list_truths(is_sealed).get(subject)
        if truths is not None:
            faults += min((_compare(claims, truth) for truth in truths), key=len)
        elif not subject.startswith("trace") or any(name == "said" for name, _ in claims.facts):
            # A stranger may prove what she likes about her own council, but not that another one counted it.
            faults.append(f"new subject: {subject}")
    return faults


def _compare(claims, truth):
    # A true title can be put back into a file that lacks it. Files that have one show whether it can be changed.
    absent = _TEXTS - {name for name, _ in truth.facts}
    restored = tuple(f"The {name} of the" for name, _ in claims.facts if name in absent)
    faults = [f"new fact: {name} = {value}" for name, value in claims.facts - truth.facts if name not in absent]
    faults += [f"lost caveat: {caveat}" for caveat in truth.caveats - claims.caveats if not caveat.startswith(restored)]
    if claims.signed > truth.signed:
        faults.append("more signers")
    return faults


def keep_to_the_seal(verdict, honest):
    """With the seal of an honest file typed, only files of its council are accepted."""
    return (
        [] if verdict.councils == {format_operation_id(honest.record["council"])} else ["another council has the seal"]
    )


def agree_with_command(answer, verdict):
    """The page accepts nothing that the command refuses, states the same facts, and has the file's own caveats."""
    if answer.error is not None:
        return [f"the page raises: {answer.error}"]
    if answer.facts is None:
        return []
    if verdict is None:
        return [] if _doubts_assembly(answer) else ["only the page accepts"]
    faults = []
    if sorted(answer.facts, key=_order) != sorted(verdict.shared, key=_order):
        faults.append(f"the checks differ: {answer.facts} and {verdict.shared}")
    for pattern, name in _PAGE_CAVEATS.items():
        is_due = any(re.search(pattern, caveat) for caveat in verdict.caveats)
        if is_due and name not in answer.said:
            faults.append(f"the page lacks a caveat: {name}")
    return faults


def _order(facts):
    return facts["record"] or ""


def _doubts_assembly(answer):
    """Return whether the page warns of an assembly's file, for which the command prints a report and then fails."""
    return answer.warns and "others" in answer.said
