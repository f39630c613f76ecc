"""The law for leading answers. It knows only the words on the pages, what members pressed, and what was counted."""

import re
from collections import Counter
from fractions import Fraction

from folkmoot_protocol.ids import format_operation_id
from tests.life.predictions.law import Fault
from tests.support.federations.lead_pages import open_cedar
from tests.support.federations.leads import Cedar

SIZE = 12
SILENT = SIZE - 2
"""The place of a member who never answers."""
_SENTENCE = re.compile(
    r"If at least (\d+) of us give the same answer by [^,]+, and they are (.+?) of those who take a side, "
    r"that is our vote in Valley\. Otherwise (we do not approve|.+? decides)\."
)
_LEADING = re.compile(r"“(\w+)” is leading, with (\d+) of the (\d+) who take a side")
_LED = re.compile(r"“(\w+)” led, with (\d+) of the (\d+) who took a side")
_AS_IF_DECIDED = re.compile(
    r"We (have )?answered|[Ww]e (have )?decided (this|“|how)|would answer \w+ differently|has answered: |[Ii]nstruct(ed|ion:| prevails)"
    r"|Something was decided|Our instruction|did not follow|voted before our|did not agree on an answer"
)
_AS_IF_WAITING = re.compile(
    r"advice|of the \d+ needed|\d+ of \d+ needed|becomes our vote once|Once \d+ agree|once \d+ agree"
)


def _meets(share, number, sides):
    if share == "more than half":
        return 2 * number > sides
    if share == "all":
        return number == sides
    kind, _, fraction = share.rpartition(" ")
    return number >= Fraction(fraction) * sides if kind == "at least" else number > Fraction(fraction) * sides


def _count_sides(pressed):
    return Counter(choice for choice in pressed.values() if choice != "abstain")


def _predict(page, pressed, otherwise):
    """Return the vote that a page makes its reader expect, although too few have answered for a decision."""
    if (sentence := _SENTENCE.search(page)) is None:
        return otherwise
    sides = _count_sides(pressed)
    best, number = max(sides.items(), key=lambda one: one[1], default=(None, 0))
    return best if number >= int(sentence[1]) and _meets(sentence[2], number, sides.total()) else otherwise


async def _read_pages(pages, motion):
    """Return what a member who answered, one who did not, and the delegate read."""
    question = pages.question.rpartition("/")[2]
    paths = [pages.question, "", "/decided", "/proposals", f"/m/{format_operation_id(motion)}"]
    paths += [f"/federation/{pages.valley}", f"/federation/{pages.valley}/delegate"]
    read = {(place, path): await pages.read(place, path) for place in (0, SILENT) for path in paths}
    for path in (f"//c/{pages.valley}/b/{question}", f"//c/{pages.valley}/question/{question}", f"//c/{pages.valley}"):
        read[SIZE - 1, path] = await pages.read(SIZE - 1, path, device=5)
    return read


def _judge_words(read, pressed, *, counts, leads, is_over):
    sides = _count_sides(pressed)
    for (place, path), page in read.items():
        for pattern in (_AS_IF_DECIDED, _AS_IF_WAITING) if counts else ():
            if found := pattern.search(page):
                yield Fault("no decision", path, page[max(0, found.start() - 150) : found.end() + 100])
        numbers = (_LED if is_over else _LEADING).findall(page)
        if any((answer.lower(), int(a), int(b)) != (leads, sides[leads], sides.total()) for answer, a, b in numbers):
            yield Fault("leading", path, str(numbers))
        if leads and not numbers and place != SIZE - 1 and path.startswith(("/question", "/m/")):
            yield Fault("leading", path, page)


async def check_leads(folder, answers, delegate="no", **terms):
    """Return the faults of one story.

    answers: what members press in turn, such as `0:yes 1:no 0:no`. delegate: her vote, before any of them.
    terms: those of `Cedar`.
    """
    cedar = Cedar(SIZE, **terms)
    otherwise = None if terms.get("is_approval") else delegate
    if otherwise is not None:
        cedar.delegate_votes(otherwise)
    pressed = {}
    motions = []
    async with open_cedar(folder, cedar) as pages:
        promise = await pages.read(0)
        for place, choice in (one.split(":") for one in answers.split()):
            motions += cedar.answer([int(place)], choice)
            pressed[place] = choice
            cedar.report()
        during = await _read_pages(pages, motions[0])
        counted = cedar.count()
        after = await _read_pages(pages, motions[0])
    counts = _SENTENCE.search(promise) is not None
    faults = []
    if _predict(promise, pressed, otherwise) != counted or counts == bool(
        re.search("advice|our delegate has no say", promise)
    ):
        faults.append(Fault("lead", pages.question, promise))
    if not re.search("What should we say there|Valley asks us", during[SILENT, ""]):
        faults.append(Fault("asked", "Now", during[SILENT, ""]))
    leads = _predict(promise, pressed, None)
    faults += _judge_words(during, pressed, counts=counts, leads=leads, is_over=False)
    faults += _judge_words(after, pressed, counts=counts, leads=leads, is_over=True)
    return faults
